import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fromRoot } from "./root.ts";

/** The `@rbxts` packages that `src` imports, with the path of each one's only module. */
const MODULES = { services: "init.lua", t: "lib/ts.lua" };
export type Dependency = keyof typeof MODULES;
export const DEPENDENCIES = Object.keys(MODULES) as ReadonlyArray<Dependency>;

/** Returns a dependency's Luau source, headed by its version and license. */
export function dependencySource(name: Dependency): string {
	const read = (file: string): string => readFileSync(fromRoot("node_modules", "@rbxts", name, file), "utf8");
	const { version, license } = JSON.parse(read("package.json")) as { version: string; license: string };
	// @rbxts/services has no license file.
	const notice = name === "t" ? read("LICENSE") : `License: ${license}\n`;
	return `--[[\n@rbxts/${name} ${version}\n${notice}]]\n${read(MODULES[name])}`;
}

/**
 * Copies dependencies into `folder/node_modules`. The roblox-ts runtime looks for a package only in the ancestors of the
 * importing script, so Baton in ServerStorage would not find the game's own copies in ReplicatedStorage.
 */
export function bundleDependencies(folder: string, names = DEPENDENCIES): void {
	for (const name of names) {
		const target = join(folder, "node_modules", "@rbxts", name, MODULES[name]);
		mkdirSync(dirname(target), { recursive: true });
		writeFileSync(target, dependencySource(name));
	}
}
