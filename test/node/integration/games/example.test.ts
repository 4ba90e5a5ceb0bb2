import assert from "node:assert/strict";
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { makeGame } from "../../../../tools/lib/packedGame.ts";
import { fromRoot } from "../../../../tools/lib/root.ts";
import { makeTestPlace } from "../../../../tools/lib/testPlace.ts";
import { checkReplicated } from "../../support/replicated.ts";
import { runKit } from "../../support/runKit.ts";
import { runTestProgram } from "../../support/testProgram.ts";
import { packedPackages } from "../builds.ts";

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

const sources = PITFALLS.map(({ module }): [string, string] => {
	const text = readFileSync(fromRoot("test", "exampleBugs", "server", `${module}.ts`), "utf8");
	return [`server/${module}Pitfall.ts`, text];
});
const { game, place } = await makeGame(await packedPackages(), ["example"], Object.fromEntries(sources));

test("the example's client works, and receives none of Baton's server code", async () => {
	checkReplicated(place);
	await runTestProgram({ places: [await makeTestPlace(), place], program: "exampleClient" });
});

test("the example passes its own specs", async () => {
	const { code, output } = await runKit(game, "test");
	assert.equal(code, 0, output);
});

test("the example keeps its rules under chaos", async () => {
	const { code, output } = await runKit(game, "chaos", "--games", String(SOUND_GAMES), "--whole");
	assert.equal(code, 0, output);
});

for (const { module, seed, breaks } of PITFALLS) {
	test(`chaos finds the mistake in test/exampleBugs/server/${module}.ts`, async () => {
		const compiled = join(game, "out", "server");
		const own = readFileSync(join(compiled, `${module}.luau`));
		copyFileSync(join(compiled, `${module}Pitfall.luau`), join(compiled, `${module}.luau`));
		const { code, output } = await runKit(
			game,
			"chaos",
			"--first",
			String(seed),
			"--games",
			String(MOST_GAMES),
			"--whole",
		);
		writeFileSync(join(compiled, `${module}.luau`), own);
		assert.ok(code === 1 && output.includes(`Broken: ${breaks}`), output);
	});
}
