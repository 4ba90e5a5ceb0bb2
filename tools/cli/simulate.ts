import { mkdirSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import type { OrdersReport, SeedReport } from "../host/protocol.ts";
import { requireLastRelease } from "../lib/releases.ts";
import { print, step } from "../lib/report.ts";
import { makeTestPlace } from "../lib/testPlace.ts";
import { readArguments, runCommand, UsageError } from "../lib/usage.ts";
import { placeOfCommit } from "../simulate/commitPlace.ts";
import { compareTraces } from "../simulate/compare.ts";
import { search } from "../simulate/play.ts";
import { playOrders, type OrdersOptions } from "../simulate/playOrders.ts";
import { failureText, failureTextOf, neverReached, searchText } from "../simulate/show.ts";
import { orderFailureText, ordersText } from "../simulate/showOrders.ts";
import { generateSearchPage, SEARCH_PAGE } from "../simulate/tables.ts";

const DEFAULT_GAMES = [
	"main",
	"impatient",
	"crash",
	"strained",
	"everyday",
	"economy",
	"mixed",
	"islands",
	"drill",
	"outage",
	"cheater",
	"load",
];
const GAMES = [...DEFAULT_GAMES, "differential"];
/** The seeds of `--compare`. Half of them play the larger main game, which begins at seed 1000000. */
const COMPARED = { first: 999_900, count: 200 };

const USAGE = `npm run simulate                    plays random games on the emulated cloud for 60 s, on every core
npm run simulate -- --seconds <s>   for so long; --first <n>: from this seed on
npm run simulate -- --count <n>     so many seeds, or fewer if --seconds are over first
npm run simulate -- --seed <n>      plays one seed; --trace prints every call of its main game, or of --game
npm run simulate -- --keep <folder> writes the report and the whole trace of each failing seed there
npm run simulate -- --game <name>   plays only one game of each seed: ${GAMES.join(", ")}
                                    differential, the originals against the drop-in, is played only when named
npm run simulate -- --fleet         plays servers on ProfileStore, ProfileService and Baton together, then a rollback
npm run simulate -- --lifetimes     plays a game's whole life: deployments, restores and months without players
npm run simulate -- --compare <commit>
                                    compares the trace hashes of ${COMPARED.count} seeds with those of that commit;
                                    takes --first, --count, --seed, --game and --fleet
npm run simulate -- --write         updates the table of scenarios in docs/internals/search.md
npm run simulate -- --small [case]  plays small cases in every order of arrive, apply and respond that differs from the
                                    plain one in at most 2 decisions; --depth <n>: in so many
npm run simulate -- --small <case> --order <order>
                                    plays one order of it, as a failure prints it, or "plain"; --trace as above`;

/** A search of so many games has to come by every rare state. */
const LONG_SEARCH = 3000;

/** Returns the arguments, with their numbers parsed. Throws if they do not fit together. */
function checkedArguments() {
	const { values, positionals } = readArguments(USAGE, {
		seconds: { type: "string" },
		count: { type: "string" },
		first: { type: "string" },
		compare: { type: "string" },
		write: { type: "boolean" },
		seed: { type: "string" },
		game: { type: "string" },
		keep: { type: "string" },
		fleet: { type: "boolean" },
		lifetimes: { type: "boolean" },
		small: { type: "boolean" },
		depth: { type: "string", default: "2" },
		order: { type: "string" },
		trace: { type: "boolean" },
	});
	const defaults = values.compare !== undefined ? COMPARED : { first: 1, count: Number.MAX_SAFE_INTEGER };
	const numbers = {
		seconds: Number(values.seconds ?? (values.count === undefined ? 60 : Number.MAX_SAFE_INTEGER)),
		count: Number(values.count ?? defaults.count),
		first: Number(values.first ?? defaults.first),
		seed: Number(values.seed ?? 1),
		depth: Number(values.depth),
	};
	for (const [name, value] of Object.entries(numbers)) {
		const isSeed = name === "seed" || name === "first";
		const isGood =
			(name === "seconds" ? Number.isFinite(value) : Number.isSafeInteger(value)) && (isSeed || value >= 0);
		const wanted = `a ${name === "seconds" ? "" : "whole "}number${isSeed ? "" : " from 0"}`;
		if (!isGood || values[name as keyof typeof numbers]?.trim() === "")
			throw new UsageError(`--${name} takes ${wanted}`);
	}
	if (values.game !== undefined && values.fleet === true)
		throw new UsageError("--fleet is a game of its own, and takes no --game");
	const other = (["game", "fleet", "compare", "small"] as const).find((name) => values[name] !== undefined);
	if (values.lifetimes === true && other !== undefined)
		throw new UsageError(`--lifetimes is a search of its own, and takes no --${other}`);
	if (values.game !== undefined && !GAMES.includes(values.game))
		throw new UsageError(`--game takes one of ${GAMES.join(", ")}`);
	if (values.compare !== undefined) {
		const unused = (["seconds", "small", "keep", "trace"] as const).find((name) => values[name] !== undefined);
		if (unused !== undefined) throw new UsageError(`--compare takes no --${unused}`);
		if (numbers.count === 0) throw new UsageError("--compare needs at least one seed");
	}
	const [only, ...others] = positionals;
	if (only !== undefined && (values.small !== true || others.length > 0))
		throw new UsageError(`"${others[0] ?? only}" is one argument too many`);
	if (values.order !== undefined && only === undefined) throw new UsageError("--order is of one small case");
	return { ...values, ...numbers, only, isSingle: values.seed !== undefined };
}

async function playSmall(
	place: string,
	options: Pick<OrdersOptions, "depth" | "only" | "order" | "trace">,
): Promise<boolean> {
	const reports: Array<OrdersReport> = [];
	await step("orders", (progress) =>
		playOrders(place, {
			...options,
			workers: options.order !== undefined ? 1 : availableParallelism(),
			onReport: (report) => {
				reports.push(report);
				progress(`${reports.reduce((all, { orders }) => all + orders, 0)} orders`);
				if (report.failure !== undefined) print(orderFailureText(report));
			},
			onLog: print,
		}),
	);
	const hasFailed = reports.some(({ failure }) => failure !== undefined);
	if (options.order === undefined) print(ordersText(reports, options.depth));
	else if (!hasFailed) print(`order ${options.order} of ${options.only} keeps every rule`);
	return !hasFailed;
}

async function main(): Promise<boolean> {
	const { seconds, count, first, seed, isSingle, trace, keep, ...modes } = checkedArguments();
	const { small, fleet, lifetimes, game, compare, write, ...orders } = modes;
	if (write === true) {
		writeFileSync(SEARCH_PAGE, await generateSearchPage());
		print(`Updated ${SEARCH_PAGE}`);
		return true;
	}
	if (compare !== undefined) {
		return compareTraces({
			before: await placeOfCommit(compare),
			after: await makeTestPlace(),
			seeds: isSingle ? [seed] : Array.from({ length: count }, (_, index) => first + index),
			games: fleet === true ? ["fleet"] : game !== undefined ? [game] : DEFAULT_GAMES,
		});
	}
	if (lifetimes === true) await requireLastRelease("--lifetimes");
	const place = await makeTestPlace();
	// A seed by itself leaves some games out, so a failure's command has to select its game.
	const isSide = game !== undefined && game !== "main";
	const flags =
		lifetimes === true ? "--lifetimes" : fleet === true ? "--fleet" : isSide ? `--game ${game}` : undefined;
	if (small === true) return playSmall(place, { ...orders, trace });
	const until = performance.now() + seconds * 1000;
	let next = isSingle ? seed : first;
	const reports: Array<SeedReport> = [];
	const rareStates = await step("simulate", (progress) =>
		search(place, {
			workers: isSingle ? 1 : availableParallelism(),
			next: () => {
				const isOver = isSingle ? next > seed : performance.now() >= until || next - first >= count;
				return isOver ? undefined : next++;
			},
			shrinkSeconds: 60,
			hash: isSingle,
			fleet,
			game: lifetimes === true ? "lifetimes" : game,
			trace,
			onReport: (report) => {
				reports.push(report);
				progress(`${reports.length} seeds`);
				if (report.failure === undefined) return;
				const text = flags !== undefined ? failureTextOf(flags, report) : failureText(report);
				print(text);
				if (keep === undefined) return;
				mkdirSync(keep, { recursive: true });
				writeFileSync(join(keep, `seed-${report.seed}.txt`), `${text}\n\nIts whole trace:\n${report.trace}\n`);
			},
			onLog: print,
		}),
	);
	const hasFailed = reports.some(({ failure }) => failure !== undefined);
	if (isSingle) {
		if (!hasFailed) print(`seed ${seed} keeps every rule. Trace hash ${reports[0]?.hash}`);
		return !hasFailed;
	}
	print(searchText(reports, rareStates));
	const missed = reports.length >= LONG_SEARCH ? neverReached(reports, rareStates) : [];
	if (missed.length > 0) print(`Never reached: ${missed.join("; ")}`);
	return !hasFailed && missed.length === 0;
}

await runCommand(USAGE, main);
