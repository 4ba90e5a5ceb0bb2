import { existsSync, realpathSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { StepFailure } from "../host/failure.ts";
import { buildCompiledGame, type BuiltGame } from "./buildGame.ts";
import { findProject } from "./findProject.ts";
import { shown } from "./locate.ts";
import { isFolder, type Project, readProject } from "./project.ts";
import { isCompiled, isWithin, typeScriptOf } from "./typescript.ts";

const CHECK_OUT = "To check out the live version, run: git worktree add ../live <its tag or commit>";

/** Returns the project file that `--live` names. In a folder, that is the file with the name of the game's own. */
function liveProjectOf(named: string, own: string): string {
	if (!existsSync(named)) throw new StepFailure(`--live names ${named}, which does not exist. ${CHECK_OUT}`);
	const twin = join(named, basename(own));
	return findProject(process.cwd(), isFolder(named) && existsSync(twin) ? twin : named);
}

/** Returns what a project syncs, as one text that is equal for the same files. */
function syncedBy({ mounts }: Project): string {
	return JSON.stringify(mounts.flatMap(({ path }) => (existsSync(path) ? [realpathSync(path)] : [])).sort());
}

/** Throws unless the live version is installed and compiled. */
async function checkReady(project: Project): Promise<void> {
	const folder = shown(dirname(project.file)) || ".";
	const typeScript = await typeScriptOf(project);
	const missing = project.mounts.filter(({ path, isOptional }) => !isOptional && !existsSync(path));
	// The compiler writes `include` too.
	const isOutput = (path: string): boolean =>
		typeScript.some((game) => isWithin(path, game.compiled) || path === join(game.folder, "include"));
	const lacking = missing.find(({ path }) => !isOutput(path));
	if (lacking !== undefined)
		throw new StepFailure(
			`The live version lacks ${shown(lacking.path)}, which its project syncs. Install its packages in ${folder}, as with "npm install" or "wally install", or copy that file or folder there.`,
		);
	const unbuilt = typeScript.find((game) => missing.length > 0 || !isCompiled(game, project.file));
	if (unbuilt !== undefined)
		throw new StepFailure(
			`The live version is not compiled, or has changed since. In ${folder}, delete ${relative(unbuilt.folder, unbuilt.compiled)} if it is there, and run: npx rbxtsc`,
		);
}

/**
 * Builds the place of the version that `--live` names, and writes nothing into its folder. `own` is the game's project
 * file. A `savedPlace` in the game's folder is replaced by the live version's copy, if it has one.
 */
export async function buildLiveVersion(named: string, own: string, savedPlace?: string): Promise<BuiltGame> {
	const file = liveProjectOf(named, own);
	const project = readProject(file);
	if (syncedBy(project) === syncedBy(readProject(own)) && project.mounts.some(({ path }) => existsSync(path)))
		throw new StepFailure(`--live names ${named}, which is your game itself. ${CHECK_OUT}`);
	await checkReady(project);
	if (savedPlace === undefined || !isWithin(resolve(savedPlace), dirname(own)))
		return buildCompiledGame(file, savedPlace);
	const copy = join(dirname(file), relative(dirname(own), savedPlace));
	return buildCompiledGame(file, existsSync(copy) ? copy : savedPlace);
}
