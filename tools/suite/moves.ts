// `moves.json` lists the files and exports that have another name than in the last release, so that its tests can run
// unedited. All its keys are that release's paths and names.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fromRoot } from "../lib/root.ts";

type Names = Readonly<Record<string, string>>;

interface Moves {
	readonly folders: Names;
	/** Modules and pages, without the file extension. An entry here overrides that of its folder. */
	readonly modules: Names;
	/** The renamed exports of each module. */
	readonly exports: Readonly<Record<string, Names>>;
}

const MOVES = JSON.parse(readFileSync(fromRoot("tools", "suite", "moves.json"), "utf8")) as Moves;

/** Returns today's path of a released file, module or folder. */
export function pathNow(path: string): string {
	const module = path.replace(/\.(ts|js|md)$/, "");
	if (Object.hasOwn(MOVES.modules, module)) return MOVES.modules[module]! + path.slice(module.length);
	const folder = Object.keys(MOVES.folders).find((each) => `${path}/`.startsWith(`${each}/`));
	return folder === undefined ? path : MOVES.folders[folder]! + path.slice(folder.length);
}

/** Returns true if an export was renamed from `released` to `current`. */
export function isRenamed(released: string, current: string): boolean {
	return Object.values(MOVES.exports).some((names) => names[released] === current);
}

/** Adds the old paths and export names of the released TypeScript `files` to `compiled`, a copy of today's Luau. */
export function addOldNames(compiled: string, files: ReadonlyArray<string>): void {
	const luauOf = (module: string): string => join(compiled, `${module.replace(/\/index$/, "/init")}.luau`);
	for (const released of files.map((file) => file.replace(/\.ts$/, ""))) {
		const current = pathNow(released);
		if (!existsSync(luauOf(current))) continue;
		const aliases = Object.entries(MOVES.exports[released] ?? {}).map(([old, now]) => `all.${old} = all.${now}`);
		if (aliases.length > 0) {
			const source = readFileSync(luauOf(current), "utf8").replace(/^return /m, "local all = ");
			// A module that exports only types returns nil.
			writeFileSync(luauOf(current), `${source}if all then ${aliases.join(" ")} end\nreturn all\n`);
		}
		if (current === released) continue;
		const instance = current.replace(/\/index$/, "").replaceAll("/", ".");
		mkdirSync(dirname(luauOf(released)), { recursive: true });
		writeFileSync(luauOf(released), `return require(game:GetService("ServerScriptService").Baton.${instance})\n`);
	}
}

/**
 * Renames the top-level folders that a released helper links into its scratch project, as `compileSamples.ts` does.
 * Today's code could not import them otherwise. Pure.
 */
export function withCurrentLinks(code: string): string {
	return code.replace(/\["(\w+)", fromRoot\("\1"\)\]/g, (link, folder: string) =>
		link.replaceAll(folder, pathNow(folder)),
	);
}
