import { MetricHandler } from "../../../src/util/metrics";

/** How many events on one server within five minutes raise an alert. */
const LIMITS: Readonly<Record<string, number>> = {
	"save.failing": 1,
	"edits.dropped": 1,
	"tails.uncovered": 1,
	"join.failed": 3,
	"lock.lost": 3,
};
/** Outcomes of a join that are not failures. */
const NORMAL_JOINS = new Set(["joined", "player_left", "profile_closed"]);

/** Calls `alert` when a limit is reached, once in five minutes for each. */
export function alerts(alert: (text: string) => void, clock: () => number): MetricHandler {
	const counts = new Map<string, { readonly since: number; count: number }>();
	return (metric, _value, { store, outcome }) => {
		const name = metric === "join.seconds" && !NORMAL_JOINS.has(outcome) ? "join.failed" : metric;
		const limit = LIMITS[name];
		if (limit === undefined) return;
		let seen = counts.get(name);
		if (seen === undefined || clock() - seen.since > 300) seen = { since: clock(), count: 0 };
		seen.count += 1;
		counts.set(name, seen);
		if (seen.count === limit) alert(`${name} in store ${store}: ${limit} times within five minutes`);
	};
}
