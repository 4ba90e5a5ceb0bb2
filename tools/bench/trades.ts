import type { EndFigures, OutageFigures, TradeFigures } from "../../bench/workloads/figures.ts";
import { note, print, step } from "../lib/report.ts";
import { RESULTS_PAGE, type TableOptions, writeOrCompare } from "./document.ts";
import { markdownTable } from "./show.ts";
import { type Judged, playJobs } from "./workloads.ts";

/** The games of `bench/workloads/tradingServer.ts`. */
const GAMES = ["coins", "pets"];
const TRADES_PER_MINUTE = [0, 12, 60];
const SESSIONS = { savingSeconds: 600, shortSessions: 10 };
const ENDS = { game: "coins", ends: 50, tradesPerMinute: [2, 12, 30] };
const OUTAGE_MINUTES = [20, 40, 60];

interface Job {
	readonly game: string;
	readonly seed: number;
}

type TradeResult = Job & { readonly tradesPerMinute: number } & TradeFigures & Judged;
type OutageResult = Job & { readonly minutes: ReadonlyArray<number> } & OutageFigures & Judged;
type EndResult = Job & { readonly tradesPerMinute: number; readonly ends: number } & EndFigures & Judged;
type Result = TradeResult | EndResult | OutageResult;

export interface TradesOptions extends TableOptions {
	readonly seed: number;
	readonly workers: number;
	readonly json?: boolean;
}

function titleOf(result: Result): string {
	return `${result.game}, ${"grownKb" in result ? "outage" : `${result.tradesPerMinute} trades a minute`}`;
}

function tradesTable(results: ReadonlyArray<TradeResult>): string {
	return markdownTable([
		["20 players", "Lost, s", "Split transfers", "Save, p95, s", "Save, at most, s"],
		...results.map((result) => [
			titleOf(result),
			result.lostSeconds.toFixed(1),
			`${result.torn} of ${result.gifts}`,
			result.saveP95Seconds.toFixed(1),
			result.saveMaxSeconds.toFixed(1),
		]),
	]);
}

function endsTable(results: ReadonlyArray<EndResult>): string {
	return markdownTable([
		["20 players", "Ends in a stuck trade", "Lost, s", "Split transfers", "Wait, s"],
		...results.map((result) => [
			titleOf(result),
			`${result.stuck} of ${result.ends}`,
			result.lostSeconds.toFixed(1),
			`${result.torn} of ${result.gifts}`,
			result.waitSeconds.toFixed(1),
		]),
	]);
}

/**
 * DataStores fail for an hour in mid-trade, with 12 more trades attempted each minute. The trade must commit afterwards,
 * and the last period may use at most 10 % and 300 KB more memory than the one before. Each figure is the least of ten
 * samples of the whole VM after garbage collection, and varies by about 260 KB.
 */
function outageTable(results: ReadonlyArray<OutageResult>): string {
	return markdownTable([
		[
			"More heap than before the outage, KB",
			...OUTAGE_MINUTES.map((end, index) => `Minute ${OUTAGE_MINUTES[index - 1] ?? 0} to ${end}`),
		],
		...results.map(({ game, grownKb }) => [game, ...grownKb.map(String)]),
	]);
}

/** Plays busy servers with trades, and prints the tables. Returns whether every goal was met. */
export async function benchTrades(place: string, { seed, workers, json, ...tables }: TradesOptions): Promise<boolean> {
	const results: Array<Result> = [];
	await step("play servers with trades", async (progress) => {
		const onResult = (result: Result): void => {
			results.push(result);
			progress(titleOf(result));
			for (const miss of result.misses) note(`missed by ${titleOf(result)}: ${miss}`);
		};
		const jobs = GAMES.flatMap((game) =>
			TRADES_PER_MINUTE.map((tradesPerMinute) => ({ game, tradesPerMinute, seed, ...SESSIONS })),
		);
		const ends = ENDS.tradesPerMinute.map((tradesPerMinute) => ({ ...ENDS, tradesPerMinute, seed }));
		await playJobs(place, [...jobs, ...ends], workers, onResult);
		// A VM for each, so that the heap holds nothing of another job.
		for (const game of GAMES) await playJobs(place, [{ game, seed, minutes: OUTAGE_MINUTES }], 1, onResult);
	});
	results.sort((a, b) => titleOf(a).localeCompare(titleOf(b), "en", { numeric: true }));
	const servers = tradesTable(results.filter((result) => "saveP95Seconds" in result));
	const ends = endsTable(results.filter((result) => "ends" in result));
	const outage = outageTable(results.filter((result) => "grownKb" in result));
	writeOrCompare(RESULTS_PAGE, "the servers of --trades", servers, tables);
	print(json === true ? JSON.stringify(results) : `${servers}\n\n${ends}\n\n${outage}\n`);
	return results.every(({ misses }) => misses.length === 0);
}
