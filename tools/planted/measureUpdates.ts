import { cpSync, existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { compile } from "../lib/compile.ts";
import { StepFailure } from "../lib/failure.ts";
import { runBuiltKitIn, writeGame } from "../lib/kitGames.ts";
import { makeGame } from "../lib/packedGame.ts";
import type { Finished } from "../lib/process.ts";
import { writeTutorial } from "../lib/tutorials.ts";
import { buildTestKit, packKit } from "../release/kit.ts";
import { packBaton, tarballIn } from "../release/tarball.ts";
import { folderNameOf, FOLDER, type Measurement, projectOn } from "./measure.ts";
import { edited, plant, scriptsIn } from "./plant.ts";
import { CORRECT_UPDATES, MISTAKEN_UPDATES, SOCIAL, type Update, type Version } from "./updates.ts";

export const GAMES_PER_MISTAKE = 80;
export const GAMES_PER_CORRECT_UPDATE = 100;
const UPDATES = join(FOLDER, "updates");

type UpdateMeasurement = Pick<Measurement, "model" | "firstSeed" | "print">;

/** Returns the scripts of the game `social`, without an update's edits. */
export function socialScripts(): Record<string, string> {
	return edited({ ...plant([], "economy"), ...plant([], "social") }, SOCIAL);
}

let example: Promise<string> | undefined;

/** Installs the tarballs into a copy of the example, and returns its folder. */
async function installExample(): Promise<string> {
	await buildTestKit();
	await Promise.all([packBaton(FOLDER), packKit(FOLDER)]);
	const packed = { tarball: tarballIn(FOLDER, "baton"), kit: tarballIn(FOLDER, "baton-kit"), folder: FOLDER };
	rmSync(join(FOLDER, "example"), { recursive: true, force: true });
	return (await makeGame(packed, ["example"])).game;
}

/** Writes one version of a game into `folder`, and compiles it if it needs that. */
async function writeVersion({ game, edits }: Version, folder: string, model: string): Promise<void> {
	rmSync(folder, { recursive: true, force: true });
	if (game === "social") writeGame(folder, { ...projectOn(model), ...socialScripts() });
	else if (game === "example") cpSync(await (example ??= installExample()), folder, { recursive: true });
	else writeTutorial(game, "promised.luau", folder, model);
	writeGame(folder, edited(scriptsIn(folder, "src"), edits));
	if (!existsSync(join(folder, "out"))) return;
	rmSync(join(folder, "out"), { recursive: true });
	await compile("the example", ["-p", folder, "--rojo", join(folder, "default.project.json")]);
}

async function rehearse(
	name: string,
	update: Update,
	games: number,
	measurement: UpdateMeasurement,
): Promise<Finished> {
	const folder = join(UPDATES, folderNameOf(name));
	for (const version of ["live", "next"] as const)
		await writeVersion(update[version], join(folder, version), measurement.model);
	const flags = ["--first", String(measurement.firstSeed), "--games", String(games), "--whole"];
	if (update.closesFirst) flags.push("--close-first");
	return runBuiltKitIn(join(folder, "next"), ["chaos", "--live", "../live", ...flags]);
}

const named = (updates: Readonly<Record<string, Update>>, filter: string): Array<[string, Update]> =>
	Object.entries(updates).filter(([name]) => name.includes(filter));

/** Returns true if the name of a mistaken or correct update contains `filter`. */
export function hasUpdate(filter: string): boolean {
	return named({ ...MISTAKEN_UPDATES, ...CORRECT_UPDATES }, filter).length > 0;
}

/** Rehearses each mistaken update whose name contains `filter`, prints the results, and returns the share found. */
export async function findMistakes(filter: string, measurement: UpdateMeasurement): Promise<number> {
	const mistakes = named(MISTAKEN_UPDATES, filter);
	let found = 0;
	for (const [name, update] of mistakes) {
		const { code, output } = await rehearse(name, update, GAMES_PER_MISTAKE, measurement);
		// A failure counts only after the update, because a mistyped edit would stop the game at its start.
		const rule = /^Broken: (?!the module|the live|the game loads)(.*)[^]* joins server \w+-new/m.exec(output)?.[1];
		if (code !== 0 && rule === undefined) throw new StepFailure(`"${name}" does not run. Fix its edits.`, output);
		if (rule !== undefined) found += 1;
		const seed = /--seed (\d+)\s*$/.exec(output)?.[1];
		measurement.print(`${name}: ${rule === undefined ? "MISSED" : `seed ${seed} breaks "${rule}"`}`);
	}
	measurement.print(`\nFound ${found} of ${mistakes.length} mistakes, in at most ${GAMES_PER_MISTAKE} games each.\n`);
	return found / mistakes.length;
}

/** Rehearses each correct update whose name contains `filter`, and throws if one is accused. */
export async function checkCorrectUpdates(filter: string, measurement: UpdateMeasurement): Promise<void> {
	const accusations = new Array<string>();
	for (const [name, update] of named(CORRECT_UPDATES, filter)) {
		const { code, output } = await rehearse(name, update, GAMES_PER_CORRECT_UPDATE, measurement);
		if (code !== 0) accusations.push(`${name}:\n${output}`);
		measurement.print(`${name}: ${code === 0 ? output.split("\n")[0] : "ACCUSED"}`);
	}
	if (accusations.length > 0) throw new StepFailure("A correct update breaks a rule.", accusations.join("\n"));
}
