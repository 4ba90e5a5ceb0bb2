import { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, posix } from "node:path";
import { bundleDependencies } from "./dependencies.ts";

const IMPORT = /TS\.import\(script, script((?:\.Parent)*)((?:, "\w+")*)\)/g;

/** The compiled files that the client's entry loads, by their paths in `compiled`. */
function clientFiles(compiled: string): Array<string> {
	const fileOf = (module: string): string =>
		existsSync(join(compiled, `${module}.luau`)) ? `${module}.luau` : `${module}/init.luau`;
	const modules = new Set(["client"]);
	for (const module of modules) {
		for (const [, up, down] of readFileSync(join(compiled, fileOf(module)), "utf8").matchAll(IMPORT))
			modules.add(posix.join(module, up!.replaceAll(".Parent", "../"), ...(down!.match(/\w+/g) ?? [])));
	}
	return [...modules].map(fileOf);
}

/**
 * Makes `@rbxts/baton/client` in `folder`: a copy of the client's modules that needs nothing of `compiled`, so that a game
 * can keep that on the server.
 */
export function makeClientPart(compiled: string, folder: string): void {
	rmSync(folder, { recursive: true, force: true });
	for (const file of clientFiles(compiled)) cpSync(join(compiled, file), join(folder, file));
	bundleDependencies(folder, ["services"]);
	writeFileSync(join(folder, "init.luau"), 'return _G[script].import(script, script, "client")\n');
	writeFileSync(join(folder, "index.d.ts"), 'export * from "../out/client";\n');
}
