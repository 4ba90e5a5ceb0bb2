import type { ScanFigures } from "../../bench/workloads/figures.js";
import { note, print, step } from "../lib/report.ts";
import { writeTableTo } from "./document.ts";
import { markdownTable } from "./show.ts";
import type { TradesOptions } from "./trades.ts";
import { type Judged, playJobs } from "./workloads.ts";

/** The servers of `bench/workloads/scans.ts`. */
const SERVERS = ["50 of pets", "30 of pets and rpg", "12 of tycoon", "50 of tycoon"];

type Result = { readonly scanned: string; readonly crashes: number; readonly seed: number } & ScanFigures & Judged;

/** Crashes large servers on the drop-in, and prints the table. Returns whether every goal was met. */
export async function benchScans(place: string, options: TradesOptions, crashes: number): Promise<boolean> {
	const { seed, workers, write, json } = options;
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
		["Players", "Longest frame, ms", "Lost, s", "Crashes with a split transfer"],
		...results.map(({ scanned, frameSeconds, lostSeconds, tornCrashes }) => [
			scanned,
			(1000 * frameSeconds).toFixed(0),
			lostSeconds.toFixed(1),
			`${tornCrashes} of ${crashes}`,
		]),
	]);
	if (write === true) writeTableTo("docs/internals/benchmarks.md", "the servers of --scans", table);
	print(json === true ? JSON.stringify(results) : `${table}\n`);
	return results.every(({ misses }) => misses.length === 0);
}
