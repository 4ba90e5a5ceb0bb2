import { randomInt } from "node:crypto";
import { mkdirSync } from "node:fs";
import { compilePackage } from "../lib/compile.ts";
import { StepFailure, textOf } from "../lib/failure.ts";
import { note, print, step } from "../lib/report.ts";
import { makeTestPlace } from "../lib/testPlace.ts";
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
import { makeModel } from "../release/model.ts";

const USAGE = `npm run test:planted                  plants bugs in test/economy and test/farm, one at a time, and searches ${GAMES_PER_BUG} chaos games
                                      for each; then plays ${CORRECT_GAMES} games without a bug
npm run test:planted -- --game farm   plays only that game
npm run test:planted -- --first <n>   sets the first seed, which is otherwise random
npm run test:planted -- <text>        plays only the bugs whose name contains the text
npm run test:planted -- --plain       plays only the bugs, without slowCalls and exploiters`;

const REQUIRED_SHARE = 5 / 6;

const { values, positionals } = readArguments(USAGE, process.argv.slice(2), {
	first: { type: "string", default: String(randomInt(1, 1e6)) },
	game: { type: "string" },
	plain: { type: "boolean", default: false },
});

try {
	const { first, plain } = values;
	if (!/^[1-9]\d*$/.test(first)) throw new StepFailure(`--first takes a whole number of 1 or more, not "${first}".`);
	const filter = positionals.join(" ");
	const games = Object.keys(PLANTED).filter((game) => game === (values.game ?? game) && hasBug(game, filter));
	if (games.length === 0) throw new StepFailure("No planted bug has that game and name. See tools/planted.");
	await makeTestPlace();
	await step("compile the package", compilePackage);
	mkdirSync(FOLDER, { recursive: true });
	const model = await makeModel(FOLDER);
	print(`Seeds from ${first}. The games are in build/planted.`);
	const missed = new Array<string>();
	for (const game of games) {
		print(`\ntest/${game}:\n`);
		const measurement = { game, model, firstSeed: Number(first), isPlain: plain, print };
		const share = await findBugs(filter, measurement);
		if (plain || filter !== "") continue;
		await checkCorrectGame(measurement);
		if (share < REQUIRED_SHARE) missed.push(game);
	}
	if (missed.length > 0)
		throw new StepFailure(`Chaos found fewer than five in six of the bugs of the ${missed.join(" and the ")}.`);
} catch (error) {
	note(textOf(error));
	process.exitCode = 1;
}
