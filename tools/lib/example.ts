import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { runLuauProgram } from "../host/runProgram.ts";
import { makeGame, type Packed, runKit, whilePacked } from "./packedGame.ts";
import { compilePackage } from "./compile.ts";
import { StepFailure } from "./failure.ts";
import { checkReplicated } from "./replicated.ts";
import { step } from "./report.ts";
import { fromRoot } from "./root.ts";

/** The example game's place: the one for a run on real Roblox. */
export const EXAMPLE_PLACE = fromRoot("build", "example.rbxlx");

/** Builds {@link EXAMPLE_PLACE}. */
export async function makeExamplePlace(): Promise<string> {
	await step("compile the package", compilePackage);
	await step("build the example's place", (progress) =>
		whilePacked(async (packed) => {
			const { place } = await makeGame(packed, ["example"], progress);
			mkdirSync(dirname(EXAMPLE_PLACE), { recursive: true });
			copyFileSync(place, EXAMPLE_PLACE);
		}),
	);
	return EXAMPLE_PLACE;
}

/**
 * Classic mistakes, each a module that takes the place of the example's own. The search begins with a seed that found it at
 * once when this was written; whatever changes the timing of a call may make it another one.
 */
const PITFALLS = [
	{ module: "exchange", seed: 9, breaks: "each item is in one place" },
	{ module: "purchases", seed: 24, breaks: "no coin is made or lost" },
	{ module: "chaos", seed: 5, breaks: "no coin is made or lost" },
];
/** How many games a search may take at most: less than a minute. */
const MOST_GAMES = 300;
/** How many games the example as it is has to pass. */
const SOUND_GAMES = 6;

/** Runs the example's own specs in it, with the packed package and the packed kit, and plays it through random faults. */
export async function checkExample(packed: Packed, testPlace: string, progress: (text: string) => void): Promise<void> {
	const sources = PITFALLS.map(({ module }): [string, string] => {
		const text = readFileSync(fromRoot("test", "pitfalls", `${module}.ts`), "utf8");
		return [`server/${module}Pitfall.ts`, text];
	});
	const { game, place } = await makeGame(packed, ["example"], progress, Object.fromEntries(sources));
	progress("client");
	checkReplicated(place);
	await runLuauProgram({ places: [testPlace, place], program: "exampleClient" });
	progress("specs");
	const kit = (...args: ReadonlyArray<string>) => runKit(game, ...args);
	const specs = await kit("test");
	if (specs.code !== 0) throw new StepFailure("specs of the example have failed", specs.output);
	progress("chaos");
	const sound = await kit("chaos", "--games", String(SOUND_GAMES), "--whole");
	if (sound.code !== 0) throw new StepFailure("the example breaks a rule", sound.output);
	for (const { module, seed, breaks } of PITFALLS) {
		const compiled = join(game, "out", "server");
		const own = readFileSync(join(compiled, `${module}.luau`));
		copyFileSync(join(compiled, `${module}Pitfall.luau`), join(compiled, `${module}.luau`));
		const { code, output } = await kit("chaos", "--first", String(seed), "--games", String(MOST_GAMES), "--whole");
		writeFileSync(join(compiled, `${module}.luau`), own);
		if (code !== 1 || !output.includes(`Broken: ${breaks}`))
			throw new StepFailure(`the mistake in test/pitfalls/${module}.ts should be found`, output);
	}
}
