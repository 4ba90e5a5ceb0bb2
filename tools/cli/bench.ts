import { cpus } from "node:os";
import { playBench, playBusy, playCpu, playCrashes, playReplay } from "../bench/play.ts";
import type { Bench } from "../../bench/cell.ts";
import { benchChaosMap } from "../bench/chaosMap.ts";
import { cpuFigures } from "../bench/cpuLimits.ts";
import { benchDesk } from "../bench/desk.ts";
import { RESULTS_PAGE, writeOrCompare, writeTableTo } from "../bench/document.ts";
import { benchEconomy } from "../bench/economy.ts";
import { benchGrowth } from "../bench/growth.ts";
import { type Limited, type Measured, missesOf } from "../bench/limits.ts";
import { benchRecordServer } from "../bench/recordServer.ts";
import { benchServerScale } from "../bench/serverScale.ts";
import { benchJson, benchMarkdown, benchTable, crashesText, markdownTable } from "../bench/show.ts";
import { benchTrades } from "../bench/trades.ts";
import { benchWorkloads, WORKLOADS_OPTIONS, WORKLOADS_USAGE } from "../bench/workloadsCommand.ts";
import { note, print, step } from "../lib/report.ts";
import { makeTestPlace } from "../lib/testPlace.ts";
import { readArguments, runCommand, UsageError } from "../lib/usage.ts";

const USAGE = `npm run bench              counts requests and waits on the emulated cloud, plays trades and escrows, then measures CPU
npm run bench -- --json    prints the figures as JSON, on the last line
npm run bench -- --write   writes the tables into the docs; without it, a stale table that is the same on every computer fails
npm run bench -- --replay  plays only the steps that were timed on Roblox: loads, saves and hops; takes --write
npm run bench -- --cpu     measures only CPU: the README's game, and single calls; fails beyond its limits; takes --write
npm run bench -- --growth  times operations at ten times their usual size, scans of unusual items, and edits beside the last release
npm run bench -- --map     times a chaos search without a map and with 5,000 instances
npm run bench -- --crashes 300   plays 300 crashes in each latency profile: who is kicked, the longest wait, the progress lost
${WORKLOADS_USAGE}
npm run bench -- --desk    counts the admin CLI's requests for 500 players, from a file and by the library
npm run bench -- --server-scale   times listing, erasing and pruning at 20,000 and 200,000 records
npm run bench -- --server  counts the requests a second that the record server handles; takes --write`;

const OPTIONS = {
	...WORKLOADS_OPTIONS,
	json: { type: "boolean" },
	write: { type: "boolean" },
	cpu: { type: "boolean" },
	growth: { type: "boolean" },
	map: { type: "boolean" },
	replay: { type: "boolean" },
	crashes: { type: "string" },
	server: { type: "boolean" },
	"server-scale": { type: "boolean" },
	desk: { type: "boolean" },
} as const;

function writeTable(what: string, table: string): void {
	writeTableTo(RESULTS_PAGE, what, table);
}

/** What CPU figures are of. */
function machine(): string {
	const model = cpus()[0]?.model ?? process.arch;
	return `One run, on ${model}, Node ${process.versions.node}:`;
}

/** Makes the command fail if a figure exceeds its limit. */
function checkLimits(figures: ReadonlyArray<Limited>): void {
	for (const miss of missesOf(figures)) {
		note(`missed: ${miss}`);
		process.exitCode = 1;
	}
}

/** Prints a table that varies between computers, and checks its limits. */
function report({ lines, figures }: Measured): void {
	print(`${markdownTable(lines)}\n`);
	checkLimits(figures);
}

async function measureCpu(place: string, write = false): Promise<ReadonlyArray<Bench>> {
	const busy = await step("measure the README's game", (onProgress) =>
		playBusy(place, { seed: 1, onProgress, onLog: note }),
	);
	const calls = await step("measure CPU", (onProgress) => playCpu(place, { seed: 1, onProgress, onLog: note }));
	if (write) {
		writeTable("the README's game", `${machine()}\n\n${benchMarkdown(busy)}`);
		writeTable("the CPU time", benchMarkdown(calls));
	}
	checkLimits(cpuFigures({ ...calls, cells: [...busy.cells, ...calls.cells] }));
	return [busy, calls];
}

/** Prints a table for each part, since the parts compare different libraries. */
function printTables(parts: ReadonlyArray<Bench>): void {
	for (const part of parts) print(benchTable(part, process.stdout.columns));
}

async function main(): Promise<void> {
	const given = readArguments(USAGE, OPTIONS, { allowPositionals: false }).values;
	const { json, write, crashes, server } = given;
	const count = Number(crashes ?? 1);
	if (!Number.isInteger(count) || count < 1) throw new UsageError("--crashes takes a whole number");
	if (Object.keys(WORKLOADS_OPTIONS).some((flag) => flag in given)) {
		if (!(await benchWorkloads(given))) process.exitCode = 1;
		return;
	}
	if (given["server-scale"] === true) return report(await step("measure large databases", benchServerScale));
	if (server === true) {
		const rates = await step("measure the record server", benchRecordServer);
		if (write === true) writeTable("the requests a second", `${machine()}\n\n${markdownTable(rates.lines)}`);
		return report(rates);
	}
	if (given.growth === true) return (await benchGrowth()).forEach(report);
	const place = await makeTestPlace();
	if (given.map === true) return report(await step("time chaos searches", benchChaosMap));
	if (given.desk === true) return report(await step("measure the admin CLI", benchDesk));
	if (crashes !== undefined) {
		const cells = await step("play crashes", (onProgress) =>
			playCrashes(place, count, { seed: 1, onProgress, onLog: note }),
		);
		print(crashesText(cells));
		return;
	}
	if (given.cpu === true) {
		printTables(await measureCpu(place, write));
		return;
	}
	const replay = await step("replay the steps that were timed on Roblox", (onProgress) =>
		playReplay(place, { seed: 1, onProgress, onLog: note }),
	);
	const tables = { write, compares: true };
	writeOrCompare(RESULTS_PAGE, "the replay", benchMarkdown(replay), tables);
	if (json !== true) print(benchTable(replay, process.stdout.columns));
	if (given.replay === true) {
		if (json === true) print(benchJson(replay));
		return;
	}
	const bench = await step("count requests and waits", (onProgress) =>
		playBench(place, { seed: 1, onProgress, onLog: note }),
	);
	writeOrCompare(RESULTS_PAGE, "the requests and waits", benchMarkdown(bench), tables);
	for (const benchGoals of [benchTrades, benchEconomy])
		if (!(await benchGoals(place, { seed: 1, workers: 2, json, ...tables }))) process.exitCode = 1;
	const cpu = await measureCpu(place, write);
	if (json === true) print(benchJson({ ...bench, cells: [bench, ...cpu, replay].flatMap(({ cells }) => cells) }));
	else printTables([bench, ...cpu]);
}

await runCommand(USAGE, async () => {
	await main();
	if (process.exitCode === 1) note('✖ The benchmark has failed. Look above for "missed" or "stale table".');
});
