import { availableParallelism } from "node:os";
import { note, print, step } from "../lib/report.ts";
import { makeTestPlace } from "../lib/testPlace.ts";
import { UsageError } from "../lib/usage.ts";
import { RESULTS_PAGE, writeOrCompare } from "./document.ts";
import { benchEconomy } from "./economy.ts";
import { benchLoad } from "./load.ts";
import { benchOutages } from "./outages.ts";
import { benchScans } from "./scans.ts";
import { churnTable, headlineTable, matrixTable, titleOf } from "./showWorkloads.ts";
import { benchTrades } from "./trades.ts";
import { CRASHES, crashJobs, LIBRARIES, playJobs, type Result, WORKLOADS } from "./workloads.ts";

export const WORKLOADS_USAGE = `npm run bench -- --workloads   crashes servers of real games, and fails if Baton misses a goal; takes --json and --write
    --workload pets,rpg   --players 1,12,50   --library Baton,Baton.ProfileService,ProfileStore   --crashes 20   --seed 1   --workers 2
npm run bench -- --churn 2000  runs so many servers in a row, and fails if what they leave behind grows
npm run bench -- --trades  plays only the busy servers with trades, and fails if Baton misses a goal; takes --json, --write, --seed, --workers
npm run bench -- --economy plays only the guild banks and limited drops, by escrow and by transaction; takes the same
npm run bench -- --load    plays crowded markets, partial outages and both values of logStore; takes the same
npm run bench -- --scans   crashes large servers on the drop-in, whose scans take time; takes the same, and --crashes
npm run bench -- --outages plays a pet game while one service is down, beside ProfileStore, and fails if Baton misses a target;
    takes the same as --scans, with --crashes as the runs of each case (2)`;

export const WORKLOADS_OPTIONS = {
	workloads: { type: "boolean" },
	trades: { type: "boolean" },
	economy: { type: "boolean" },
	scans: { type: "boolean" },
	outages: { type: "boolean" },
	load: { type: "boolean" },
	workload: { type: "string" },
	players: { type: "string" },
	library: { type: "string" },
	seed: { type: "string" },
	workers: { type: "string" },
	churn: { type: "string" },
} as const;

type Part = "workloads" | "trades" | "economy" | "scans" | "outages" | "load";

type Arguments = Partial<
	Record<Exclude<keyof typeof WORKLOADS_OPTIONS, Part> | "crashes", string> & Record<Part | "json" | "write", boolean>
>;

/** The arguments of the published runs, which are the defaults. */
const PUBLISHED = { seed: 1, crashes: { outages: 2, scans: 10, workloads: CRASHES } };

function whole(flag: string, text: string): number {
	if (!/^[1-9]\d*$/.test(text)) throw new UsageError(`--${flag} takes a whole number above 0, not "${text}"`);
	return Number(text);
}

function names(flag: string, text: string | undefined, known: ReadonlyArray<string>): Array<string> | undefined {
	const unknown = text?.split(",").find((name) => !known.includes(name));
	if (unknown !== undefined) throw new UsageError(`--${flag} has no "${unknown}": choose from ${known.join(", ")}`);
	return text?.split(",");
}

/** Runs the benchmarks of {@link WORKLOADS_USAGE}. Returns whether every goal was met. */
export async function benchWorkloads(given: Arguments): Promise<boolean> {
	const seed = whole("seed", given.seed ?? String(PUBLISHED.seed));
	const workers = whole("workers", given.workers ?? String(Math.min(2, availableParallelism())));
	const filter = {
		workloads: names("workload", given.workload, WORKLOADS),
		libraries: names("library", given.library, LIBRARIES),
		sizes: given.players?.split(",").map((size) => whole("players", size)),
		crashes: given.crashes === undefined ? undefined : whole("crashes", given.crashes),
	};
	const isWhole = Object.values(filter).every((value) => value === undefined);
	const usualCrashes = PUBLISHED.crashes[given.outages ? "outages" : given.scans ? "scans" : "workloads"];
	const crashes = filter.crashes ?? usualCrashes;
	const options = { ...given, seed, workers, compares: seed === PUBLISHED.seed && crashes === usualCrashes };
	if (given.load === true) {
		if (!Object.keys(given).every((flag) => ["load", "json", "write", "seed", "workers"].includes(flag)))
			throw new UsageError("--load takes only --json, --write, --seed and --workers");
		return benchLoad(await makeTestPlace(), options);
	}
	if (given.outages === true) {
		const { workload, library, players, workloads, trades, churn, economy, scans } = given;
		if ((workload ?? library ?? players ?? workloads ?? trades ?? churn ?? economy ?? scans) !== undefined)
			throw new UsageError("--outages takes only --crashes, --json, --write, --seed and --workers");
		return benchOutages(await makeTestPlace(), options, crashes);
	}
	if (given.economy === true) {
		if (!isWhole || (given.workloads ?? given.trades ?? given.scans ?? given.churn) !== undefined)
			throw new UsageError("--economy takes only --json, --write, --seed and --workers");
		return benchEconomy(await makeTestPlace(), options);
	}
	if (given.scans === true) {
		const { workload, library, players, workloads, trades, churn } = given;
		if ((workload ?? library ?? players ?? workloads ?? trades ?? churn) !== undefined)
			throw new UsageError("--scans takes only --crashes, --json, --write, --seed and --workers");
		return benchScans(await makeTestPlace(), options, crashes);
	}
	if (given.trades === true) {
		if (!isWhole || given.workloads === true || given.churn !== undefined)
			throw new UsageError("--trades takes only --json, --write, --seed and --workers");
		return benchTrades(await makeTestPlace(), options);
	}
	const jobs = [
		...(given.churn === undefined ? [] : [{ servers: whole("churn", given.churn), seed }]),
		...(given.churn === undefined || given.workloads === true ? crashJobs({ ...filter, seed }) : []),
	];
	const place = await makeTestPlace();
	const results: Array<Result> = [];
	await step("play the workloads", (progress) =>
		playJobs(place, jobs, workers, (result) => {
			results.push(result);
			progress(`${results.length}/${jobs.length} ${titleOf(result)}`);
			for (const miss of result.misses) note(`missed by ${titleOf(result)}: ${miss}`);
		}),
	);

	const show = (table: string, what: string, page?: string): void => {
		print(`${table}\n`);
		if (page !== undefined) writeOrCompare(page, what, table, options);
	};
	const games = results.filter((result) => "library" in result);
	for (const name of LIBRARIES) {
		const own = games.filter(({ library }) => library === name);
		// A part of the matrix must not replace the whole.
		const page = isWhole && name === "Baton" ? RESULTS_PAGE : undefined;
		if (own.length > 0) show(matrixTable(own), "the games of --workloads", page);
	}
	const headline = headlineTable(games);
	if (headline !== undefined) show(headline, "the pet game of --workloads", "README.md");
	const churn = results.find((result) => "servers" in result);
	if (churn !== undefined) print(`${churnTable(churn)}\n`);
	if (given.json === true) print(JSON.stringify(results));
	return results.every(({ misses }) => misses.length === 0);
}
