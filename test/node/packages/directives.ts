import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** Returns the directives that Luau heeds: those above all code. */
function headerOf(source: string): ReadonlyArray<string> {
	const [comments] = /^(?:[ \t]*(?:--.*)?\r?\n)*/.exec(source)!;
	return comments.match(/^--![^\r\n]*/gm) ?? [];
}

/**
 * The directives of TypeScript modules, such as `//!native`, that are not in the header of their Luau modules. Each is a
 * sentence. Modules that `compiled` does not have are left out.
 */
export function lostDirectives(sources: string, compiled: string): ReadonlyArray<string> {
	return (readdirSync(sources, { recursive: true }) as Array<string>).flatMap((name) => {
		const module = join(compiled, name.replace(/\bindex\.ts$/, "init.ts").replace(/\.ts$/, ".luau"));
		if (!name.endsWith(".ts") || !existsSync(module)) return [];
		const header = headerOf(readFileSync(module, "utf8"));
		return (readFileSync(join(sources, name), "utf8").match(/^\/\/![^\r\n]*/gm) ?? [])
			.map((directive) => directive.replace("//", "--"))
			.filter((directive) => !header.includes(directive))
			.map((directive) => `${module} lacks ${directive} above its code`);
	});
}
