import { runBuiltKit, writeGame } from "../../../../tools/lib/kitGames.ts";
import type { Finished } from "../../../../tools/lib/process.ts";
import { tempFolder } from "../../support/tempFolder.ts";
import { builtModel } from "../builds.ts";

const model = await builtModel(tempFolder());

/** Writes a game whose scripts lie beside Baton, and returns its folder. */
export function gameOnBaton(files: Readonly<Record<string, string>>, folder = tempFolder()): string {
	const project = { $className: "DataModel", ServerScriptService: { $path: "src", Baton: { $path: model } } };
	return writeGame(folder, { "default.project.json": project, ...files });
}

/** Searches four games on Baton, without shortening a trace. */
export function searchFiles(files: Readonly<Record<string, string>>, ...flags: Array<string>): Promise<Finished> {
	return runBuiltKit("chaos", gameOnBaton(files), "--games", "4", "--whole", ...flags);
}
