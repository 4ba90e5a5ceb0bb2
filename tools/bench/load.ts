import type { LoadJob } from "../../bench/load/plan.ts";
import { note, print, step } from "../lib/report.ts";
import { RESULTS_PAGE, writeOrCompare } from "./document.ts";
import { BROWNOUTS, type Column, CROWDS, type LoadTable, QUOTAS, WAITS } from "./loadTables.ts";
import { markdownTable } from "./show.ts";
import type { TradesOptions } from "./trades.ts";
import { playJobs } from "./workloads.ts";

/** Describes each figure of a column that misses its target. A figure that was not measured counts as a miss. */
export function missesOf({ title, atMost = {}, atLeast = {} }: Column, figures: Record<string, number>): Array<string> {
	return Object.keys({ ...atMost, ...atLeast }).flatMap((name) => {
		const value = figures[name] ?? NaN;
		if (value <= (atMost[name] ?? Infinity) && value >= (atLeast[name] ?? -Infinity)) return [];
		return `missed in "${title}": ${name} is ${value.toFixed(1)}, and its target is ${atMost[name] ?? atLeast[name]}`;
	});
}

/** Plays and prints one table. Returns its runs, and whether they met every target. */
export async function playTable<R>(
	place: string,
	{ name, isPublished, figures, columns }: LoadTable<R>,
	{ seed, workers, ...tables }: TradesOptions,
): Promise<{ runs: Array<object>; isMet: boolean }> {
	// Columns can share runs.
	const jobs = [...new Set(columns.flatMap((column) => column.jobs))];
	const seeded = jobs.map((job, index) => ({ ...job, seed: seed + index }));
	const runs: Array<R & LoadJob> = [];
	await step(`play the ${name}`, (progress) =>
		playJobs<LoadJob>(place, seeded, workers, (run) => {
			runs[run.seed - seed] = run as R & LoadJob;
			progress(`${runs.length}/${jobs.length}`);
		}),
	);
	const rows = Object.entries(figures);
	const measured = columns.map((column) => {
		const own = column.jobs.map((job) => runs[jobs.indexOf(job)]!);
		return Object.fromEntries(rows.map(([row, [, of]]) => [row, of(own)]));
	});
	const table = markdownTable([
		["Figure", ...columns.map(({ title }) => title)],
		...rows.map(([row, [title]]) => [title, ...measured.map((each) => String(Number(each[row]!.toFixed(1))))]),
	]);
	print(`${table}\n`);
	if (isPublished) writeOrCompare(RESULTS_PAGE, `the ${name} of --load`, table, tables);
	const misses = columns.flatMap((column, index) => missesOf(column, measured[index]!));
	for (const miss of misses) note(miss);
	return { runs, isMet: misses.length === 0 };
}

/** Plays busy and crowded servers, brownouts and both log stores. Returns whether Baton met every target. */
export async function benchLoad(place: string, options: TradesOptions): Promise<boolean> {
	const tables = [
		await playTable(place, WAITS, options),
		await playTable(place, CROWDS, options),
		await playTable(place, BROWNOUTS, options),
		await playTable(place, QUOTAS, options),
	];
	if (options.json === true) print(JSON.stringify(tables.flatMap(({ runs }) => runs)));
	return tables.every(({ isMet }) => isMet);
}
