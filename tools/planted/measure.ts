import { join } from "node:path";
import { StepFailure } from "../lib/failure.ts";
import { runBuiltKit, writeGame } from "../lib/kitGames.ts";
import { fromRoot } from "../lib/root.ts";
import { BUGS, type Bugs, type Edit } from "./bugs.ts";
import { FARM_BUGS } from "./farmBugs.ts";
import { MINE_BUGS } from "./mineBugs.ts";
import { plant } from "./plant.ts";

/** The bugs of each game, by its folder in `test`. */
export const PLANTED: Readonly<Record<string, Bugs>> = { economy: BUGS, farm: FARM_BUGS, mine: MINE_BUGS };
export const GAMES_PER_BUG = 40;
export const CORRECT_GAMES = 200;
/** Each game stays in a folder below this one, so that its seeds can be replayed. */
export const FOLDER = fromRoot("build", "planted");

/** Disables the farm's checks, and replaces its rules with one against debt. Luau keeps the later of two `rules` fields. */
const WITHOUT_BOUNDS: ReadonlyArray<Edit> = [
	["player:check(not plantedAt", "player:check(true or not plantedAt"],
	["player:check(not data", "player:check(true or not data"],
	[
		"dataOf = Farm.dataOf,",
		'dataOf = Farm.dataOf, rules = { ["nobody is in debt"] = forEveryone(function(data) return data.coins >= 0 end) },',
	],
];

export interface Measurement {
	/** A key of `PLANTED`. */
	readonly game: string;
	/** The path of `Baton.rbxm`. */
	readonly model: string;
	readonly firstSeed: number;
	/** Replaces the farm's rules with one against debt. */
	readonly lacksBounds: boolean;
	readonly print: (text: string) => void;
}

export const folderNameOf = (name: string): string => name.replaceAll(/\W+/g, "-");

/** Returns the Rojo project of a game whose scripts are in `src`, beside the model `Baton.rbxm`. */
export function projectOn(model: string): Record<string, object> {
	const service = { $path: "src", Baton: { $path: model } };
	return { "default.project.json": { $className: "DataModel", ServerScriptService: service } };
}

function search(name: string, edits: ReadonlyArray<Edit>, games: number, measurement: Measurement) {
	const { game, model, firstSeed, lacksBounds } = measurement;
	const folder = writeGame(join(FOLDER, game, folderNameOf(name)), {
		...projectOn(model),
		...plant([...edits, ...(lacksBounds ? WITHOUT_BOUNDS : [])], game),
	});
	return runBuiltKit("chaos", folder, "--first", String(firstSeed), "--games", String(games), "--whole");
}

/** Returns true if the game has a bug whose name contains `filter`. */
export function hasBug(game: string, filter: string): boolean {
	return Object.values(PLANTED[game]!).some((bugs) => Object.keys(bugs).some((name) => name.includes(filter)));
}

/** Searches for each bug whose name contains `filter`, prints the results, and returns the share that was found. */
export async function findBugs(filter: string, measurement: Measurement): Promise<number> {
	let [planted, found] = [0, 0];
	for (const [kind, bugs] of Object.entries(PLANTED[measurement.game]!)) {
		for (const [name, edits] of Object.entries(bugs).filter(([each]) => each.includes(filter))) {
			const { code, output } = await search(name, edits, GAMES_PER_BUG, measurement);
			// A script error does not count, because a mistyped edit would cause one too.
			const rule = /^Broken: (?!no script|the module|the game loads)(.*)/m.exec(output)?.[1];
			if (code !== 0 && rule === undefined)
				throw new StepFailure(`"${name}" does not run. Fix its edits.`, output);
			planted += 1;
			if (rule !== undefined) found += 1;
			const seed = /--seed (\d+)\s*$/.exec(output)?.[1];
			measurement.print(`${kind}: ${name}: ${rule === undefined ? "MISSED" : `seed ${seed} breaks "${rule}"`}`);
		}
	}
	measurement.print(`\nFound ${found} of ${planted} bugs, in at most ${GAMES_PER_BUG} games each.`);
	return found / planted;
}

/** Plays the game without a bug, and throws if it breaks a rule. */
export async function checkCorrectGame(measurement: Measurement): Promise<void> {
	const { code, output } = await search("correct", [], CORRECT_GAMES, measurement);
	if (code !== 0) throw new StepFailure("The correct game breaks a rule.", output);
	measurement.print(`\nThe correct game:\n${output.replace(/^Warned in [^]*/m, "").trim()}`);
}
