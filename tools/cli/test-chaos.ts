import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildTradeWindows, playTradeWindow } from "../docs/tradeWindows.ts";
import { compilePackage } from "../lib/compile.ts";
import { print, step } from "../lib/report.ts";
import { checkTutorials } from "../lib/tutorials.ts";
import { readArguments, runCommand, UsageError } from "../lib/usage.ts";
import { packBaton, tarballIn } from "../release/tarball.ts";

const USAGE = `npm run test:chaos                  plays ProfileStore's and ProfileService's tutorial games under the kit's chaos,
                                    200 games each on the original and on Baton
npm run test:chaos -- --games <n>   so many games
npm run test:chaos -- --compare     also prints the summaries of both, side by side
npm run test:chaos -- --window      plays the four versions of the example's trade window instead`;

const OPTIONS = {
	games: { type: "string", default: "200" },
	compare: { type: "boolean" },
	window: { type: "boolean" },
} as const;

async function checkWindows(games: number): Promise<void> {
	const folder = mkdtempSync(join(tmpdir(), "baton-windows-"));
	try {
		await packBaton(folder);
		const windows = await buildTradeWindows({ tarball: tarballIn(folder, "baton"), folder });
		for (const window of windows) print(await playTradeWindow(window, games));
	} finally {
		rmSync(folder, { recursive: true, force: true });
	}
}

await runCommand(USAGE, async () => {
	const { games, compare, window } = readArguments(USAGE, OPTIONS, { allowPositionals: false }).values;
	if (!/^[1-9]\d*$/.test(games)) throw new UsageError("--games takes a whole number, 1 or more");
	await step("compile the package", compilePackage);
	if (window === true) await checkWindows(Number(games));
	else await checkTutorials({ games: Number(games), compares: compare, onResult: print });
});
