import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { type Finished, runNode } from "../../../tools/lib/process.ts";

/** Runs a command of the kit in a game, or in a folder below one that has the kit, as the game's author does. */
export function runKit(game: string, ...args: ReadonlyArray<string>): Promise<Finished> {
	const command = createRequire(join(game, "package.json")).resolve("@rbxts/baton-kit/package.json");
	return runNode([join(dirname(command), "out", "cli", "main.js"), ...args], { cwd: game });
}
