import { CACHES, MAX_ENDED, MAX_HEAP_KB, SPARE_ENTRIES, SPARE_REQUESTS } from "./limits.ts";
import type { Counts, Report } from "./report.ts";

/** The rounds in which anything may grow. */
const FIRST_ROUNDS = 4;
/** With fewer rounds than these, a count that merely varies would too often look like growth. */
const ROUNDS_TO_SEE = { steady: 5, slow: 16 };

/** Returns true if a count rises in every round, or stays above the first rounds for the second half of a long run. */
export function grows(values: ReadonlyArray<number>): boolean {
	const isSteady = values.slice(1).every((value, round) => value > values[round]!);
	const rise = Math.min(...values.slice(values.length / 2)) - Math.max(...values.slice(0, FIRST_ROUNDS));
	const isAbove = rise > SPARE_ENTRIES;
	return (values.length >= ROUNDS_TO_SEE.steady && isSteady) || (values.length >= ROUNDS_TO_SEE.slow && isAbove);
}

/** Returns each name with its count in every round. */
function seriesOf(rounds: ReadonlyArray<Counts>): Array<[name: string, values: Array<number>]> {
	const names = [...new Set(rounds.flatMap((counts) => Object.keys(counts)))].sort();
	return names.map((name) => [name, rounds.map((counts) => counts[name] ?? 0)]);
}

function* unplayed({ tally, rests }: Report): Generator<string> {
	// A single round only measures the heap, and is too short to draw every errand.
	if (rests.length === 1) return;
	const missing = Object.keys(tally).filter((what) => tally[what] === 0);
	if (missing.length > 0) yield `The run had no ${missing.sort().join(", no ")}.`;
}

function* endedProfiles({ rests, ended }: Report): Generator<string> {
	const counts = rests.map((rest) => rest.ended);
	if (Math.max(...counts) > MAX_ENDED)
		yield `More than ${MAX_ENDED} ended profiles are reachable: ${counts.join(", ")}.`;
	if (ended > MAX_ENDED) yield `The empty server can reach ${ended} ended profiles, which is more than ${MAX_ENDED}.`;
}

function* requests({ rests, first, last }: Report): Generator<string> {
	for (const [service, [before, after]] of seriesOf([first, last])) {
		if (after! > before! + SPARE_REQUESTS)
			yield `The empty server sends ${after} ${service} requests a minute, where it sent ${before}.`;
	}
	for (const [service, values] of seriesOf(rests.map((rest) => rest.requests))) {
		if (Math.max(...values) > Math.min(...values) + SPARE_REQUESTS)
			yield `With one idle player, the ${service} requests a minute differ between rounds: ${values.join(", ")}.`;
	}
}

function* growth({ rests, heapKb }: Report): Generator<string> {
	if (heapKb > MAX_HEAP_KB) yield `Baton uses ${heapKb} KB at the end, which is more than ${MAX_HEAP_KB}.`;
	for (const [what, values] of seriesOf(rests.map(({ engine }) => engine)))
		if (grows(values)) yield `The server's ${what} grow: ${values.join(", ")}.`;
	for (const [site, values] of seriesOf(rests.map(({ entries }) => entries))) {
		const cache = CACHES.find((each) => site.startsWith(each.site));
		if (cache === undefined && grows(values)) yield `The entries of "${site}" grow: ${values.join(", ")}.`;
		if (cache !== undefined && Math.max(...values) > cache.entries)
			yield `The entries of "${site}" exceed ${cache.entries} (${cache.holds}): ${values.join(", ")}.`;
	}
}

/**
 * Returns a sentence for each rule that a run has broken. Lists of numbers have one for each round.
 *
 * A run fails if a count rises in every round, or stays three or more above the first four rounds for the whole second
 * half. It also fails if a feature never succeeded. `limits.ts` has the other limits, and lists the caches that may
 * grow. What grows within one session and is freed with it, such as the ids of delivered messages, is not counted.
 */
export function problemsOf(report: Report): Array<string> {
	return [unplayed, endedProfiles, requests, growth].flatMap((rule) => [...rule(report)]);
}
