import type { SeedReport } from "../host/protocol.ts";

/** How the counts of the judge begin, as in `test/simulation/judge/judge.ts`. */
const EXEMPTED = "exempted: ";
const UNCHECKED = "unchecked: ";
const JUDGED = "edits judged";

/** A failing seed: what broke, what had to go wrong for it, and what happened. */
export function failureText(report: SeedReport): string {
	const { seed, failure = "", injections = [], injectionsBefore, games, hash } = report;
	const list = injections.length > 0 ? injections.join("\n") : "  nothing: what the players do is enough";
	const before =
		injectionsBefore !== undefined ? `, ${injections.length} of ${injectionsBefore}, found in ${games} games` : "";
	const title = `seed ${seed} breaks a rule. Trace hash ${hash}. Again: npm run simulate -- --seed ${seed}`;
	// Only the main game is shrunk.
	if (report.injections === undefined) return `${title} --trace\n${failure}`;
	return [title, `What has to go wrong${before}:`, list, "Its timeline then:", failure].join("\n");
}

/** The same for a search that these flags select. */
export function failureTextOf(flags: string, { seed, failure = "" }: SeedReport): string {
	return `seed ${seed} breaks a rule: ${failure}\nAgain: npm run simulate -- ${flags} --seed ${seed} --trace`;
}

/** What all games came to: how much was played, what went wrong in them, and which rare states they came by. */
export function searchText(reports: ReadonlyArray<SeedReport>, rareStates: ReadonlyArray<string>): string {
	const counts = countsOf(reports);
	const sum = (of: (report: SeedReport) => number): number => reports.reduce((total, each) => total + of(each), 0);
	const row = (what: string): string =>
		`${String(counts.get(what) ?? 0).padStart(8)}  ${what.replace(/^fault /, "")}`;
	const others = [...counts.keys()]
		.filter(
			(what) =>
				!rareStates.includes(what) &&
				!["fault ", EXEMPTED, UNCHECKED, JUDGED].some((start) => what.startsWith(start)),
		)
		.sort();
	const failed = reports.filter(({ failure }) => failure !== undefined).map(({ seed }) => seed);
	const faults = [...counts.keys()].filter((what) => what.startsWith("fault ")).sort();
	const section = (title: string, rows: ReadonlyArray<string>): Array<string> =>
		rows.length > 0 ? [title, ...rows.map(row)] : [];
	const hours = sum(({ serverSeconds }) => serverSeconds) / 3600;
	// The side games count neither.
	const played =
		hours > 0 ? `, ${hours.toFixed(1)} simulated server-hours, ${sum(({ writes }) => writes)} durable writes` : "";
	const judged = counts.has(JUDGED) ? ` (${counts.get(JUDGED)} edits were judged)` : "";
	return [
		...section("Faults that hit a call:", faults),
		...section("Whatever else happened:", others),
		...section("Rare states reached:", rareStates),
		...linesOf(counts, EXEMPTED, `Exemptions, by how many edits or calls needed each${judged}:`),
		...linesOf(counts, UNCHECKED, "Not checked:"),
		`${reports.length} seeds${played}; ${failed.length} failed${failed.length > 0 ? `: ${failed.join(", ")}` : ""}`,
	].join("\n");
}

/** The counts that begin with `start`, the largest first. */
function linesOf(counts: ReadonlyMap<string, number>, start: string, title: string): Array<string> {
	const rows = [...counts].filter(([what]) => what.startsWith(start)).sort((a, b) => b[1] - a[1]);
	if (rows.length === 0) return [];
	return [title, ...rows.map(([what, times]) => `${String(times).padStart(8)}  ${what.slice(start.length)}`)];
}

/** The rare states that no game came by. */
export function neverReached(
	reports: ReadonlyArray<SeedReport>,
	rareStates: ReadonlyArray<string>,
): ReadonlyArray<string> {
	const counts = countsOf(reports);
	return rareStates.filter((what) => (counts.get(what) ?? 0) === 0);
}

function countsOf(reports: ReadonlyArray<SeedReport>): Map<string, number> {
	const counts = new Map<string, number>();
	for (const report of reports) {
		for (const { what, times } of report.counts) counts.set(what, (counts.get(what) ?? 0) + times);
	}
	return counts;
}
