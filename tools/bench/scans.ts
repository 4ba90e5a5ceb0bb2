import type { CommitCostFigures, ScanFigures } from "../../bench/workloads/figures.ts";
import { note, print, step } from "../lib/report.ts";
import { RESULTS_PAGE, writeOrCompare } from "./document.ts";
import { markdownTable } from "./show.ts";
import type { TradesOptions } from "./trades.ts";
import { type Judged, playJobs } from "./workloads.ts";

/** The servers of `bench/workloads/scans.ts`. */
const SERVERS = ["50 of pets", "30 of pets and rpg", "12 of tycoon", "50 of tycoon"];

type Result = { readonly scanned: string; readonly crashes: number; readonly seed: number } & ScanFigures & Judged;

type Cost = { readonly beside: string; readonly isPlaying: boolean; readonly seed: number } & CommitCostFigures &
	Judged;

/**
 * Times a last look and the frame of a trade's function on full servers, as multiples of a plain scan. A commit scans
 * all profiles, and compares their tables before and after its function. It copies them too, except for inventories of
 * flat items that equal the last snapshot, so nested items cost more than this. The figures are medians of 15 rounds,
 * and vary by up to 0.2 scans between runs. It uses one worker, since a second would disturb the timing.
 *
 * For the last column, one player starts 30 cancelled trades a second for a minute, on a clock that advances by the
 * measured time in each trade's scan. It shows the worst of 0, 1, 2 and 49 partners.
 */
async function timeCommits(place: string, seed: number): Promise<{ costs: Array<Cost>; costTable: string }> {
	const costs: Array<Cost> = [];
	const jobs = ["pets", "tycoon"].flatMap((beside) =>
		[false, true].map((isPlaying) => ({ beside, isPlaying, seed })),
	);
	await step("time trades on the drop-in", (progress) =>
		playJobs<Cost>(place, jobs, 1, (cost) => {
			costs.push(cost);
			progress(cost.beside);
			for (const miss of cost.misses) note(`missed by trades of ${cost.beside}: ${miss}`);
		}),
	);
	const costTable = markdownTable([
		[
			"Players",
			"Scan, ms",
			"Last look, scans",
			"Stored trade, scans",
			"Cancelled trade, scans",
			"A spammer's share of a core",
		],
		...costs.map(({ beside, isPlaying, scanSeconds, lookScans, committedScans, cancelledScans, spamShare }) => [
			`50 of ${beside}, ${isPlaying ? "playing" : "idle"}`,
			(1000 * scanSeconds).toFixed(0),
			lookScans.toFixed(2),
			committedScans.toFixed(2),
			cancelledScans.toFixed(2),
			`${(100 * spamShare).toFixed(0)} %`,
		]),
	]);
	return { costs, costTable };
}

/** Crashes large drop-in servers, times their trades, and prints the tables. Returns whether every goal was met. */
export async function benchScans(place: string, options: TradesOptions, crashes: number): Promise<boolean> {
	const { seed, workers, json } = options;
	const results: Array<Result> = [];
	const jobs = SERVERS.map((scanned) => ({ scanned, crashes, seed }));
	await step("crash servers on the drop-in", (progress) =>
		playJobs<Result>(place, jobs, workers, (result) => {
			results[SERVERS.indexOf(result.scanned)] = result;
			progress(result.scanned);
			for (const miss of result.misses) note(`missed by ${result.scanned}: ${miss}`);
		}),
	);
	const table = markdownTable([
		[
			"Players",
			"Longest frame, ms",
			"Last look, scans",
			"Lost, s",
			"Split currency",
			"Split item",
			"Split stack",
			"Split field",
		],
		...results.map(({ scanned, frameSeconds, lookScans, lostSeconds, tornCrashes }) => [
			scanned,
			(1000 * frameSeconds).toFixed(0),
			lookScans > 0 ? lookScans.toFixed(2) : "none",
			lostSeconds.toFixed(1),
			...(["currency", "item", "stack", "field"] as const).map((kind) => `${tornCrashes[kind]} of ${crashes}`),
		]),
	]);
	writeOrCompare(RESULTS_PAGE, "the servers of --scans", table, options);
	const { costs, costTable } = await timeCommits(place, seed);
	const all = [...results, ...costs];
	print(json === true ? JSON.stringify(all) : `${table}\n\n${costTable}\n`);
	return all.every(({ misses }) => misses.length === 0);
}
