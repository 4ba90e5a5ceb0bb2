import { randomInt } from "node:crypto";
import { mkdirSync } from "node:fs";
import { compilePackage } from "../lib/compile.ts";
import { StepFailure, textOf } from "../lib/failure.ts";
import { note, print, step } from "../lib/report.ts";
import { readArguments } from "../lib/usage.ts";
import {
	checkCorrectGame,
	CORRECT_GAMES,
	findBugs,
	FOLDER,
	GAMES_PER_BUG,
	hasBug,
	PLANTED,
} from "../planted/measure.ts";
import {
	checkCorrectUpdates,
	findMistakes,
	GAMES_PER_CORRECT_UPDATE,
	GAMES_PER_MISTAKE,
	hasUpdate,
} from "../planted/measureUpdates.ts";
import { makeModel } from "../release/model.ts";

const USAGE = `npm run test:planted                  plants bugs in test/economy, test/farm and test/mine, one at a time, and searches
                                      ${GAMES_PER_BUG} chaos games for each; then plays ${CORRECT_GAMES} games without a bug; then rehearses
                                      mistaken updates for ${GAMES_PER_MISTAKE} games each, and correct ones for ${GAMES_PER_CORRECT_UPDATE}
npm run test:planted -- --game farm   plays only that game, or with "updates" only the updates
npm run test:planted -- --first <n>   sets the first seed, which is otherwise random
npm run test:planted -- <text>        plays only the bugs and updates whose name contains the text
npm run test:planted -- --no-bounds   plays only the farm's bugs, with one rule against debt in place of its own`;

const REQUIRED_SHARE = 5 / 6;

const { values, positionals } = readArguments(USAGE, {
	first: { type: "string", default: String(randomInt(1, 1e6)) },
	game: { type: "string" },
	"no-bounds": { type: "boolean", default: false },
});

try {
	const { first, "no-bounds": lacksBounds, game: only = lacksBounds ? "farm" : undefined } = values;
	if (lacksBounds && only !== "farm") throw new StepFailure("--no-bounds applies only to the farm. Omit --game.");
	if (!/^[1-9]\d*$/.test(first)) throw new StepFailure(`--first takes a whole number of 1 or more, not "${first}".`);
	const filter = positionals.join(" ");
	const games = Object.keys(PLANTED).filter((game) => game === (only ?? game) && hasBug(game, filter));
	const playsUpdates = (only ?? "updates") === "updates" && hasUpdate(filter);
	if (games.length === 0 && !playsUpdates)
		throw new StepFailure("No planted bug has that game and name. See tools/planted.");
	await step("compile the package", compilePackage);
	mkdirSync(FOLDER, { recursive: true });
	const model = await makeModel(FOLDER);
	print(`Seeds from ${first}. The games are in build/planted.`);
	const missed = new Array<string>();
	for (const game of games) {
		print(`\ntest/${game}:\n`);
		const measurement = { game, model, firstSeed: Number(first), lacksBounds, print };
		const share = await findBugs(filter, measurement);
		if (lacksBounds || filter !== "") continue;
		await checkCorrectGame(measurement);
		if (share < REQUIRED_SHARE) missed.push(game);
	}
	if (playsUpdates) {
		print("\nUpdates:\n");
		const measurement = { model, firstSeed: Number(first), print };
		if ((await findMistakes(filter, measurement)) < REQUIRED_SHARE && filter === "") missed.push("updates");
		await checkCorrectUpdates(filter, measurement);
	}
	if (missed.length > 0)
		throw new StepFailure(`Chaos found fewer than five in six of the bugs of the ${missed.join(" and the ")}.`);
} catch (error) {
	note(textOf(error));
	process.exitCode = 1;
}
