import type { Finding, Model, Result, State } from "./model.ts";
import { copyOf, fingerprintOf } from "./values.ts";

/** A search fails beyond this many states, since its case is probably unbounded. */
const MAX_STATES = 3_000_000;

/** Returns the state after a move, with `violation` set if the move or that state breaks an invariant. */
export function after<S extends State>(model: Model<S>, state: S, change: (next: S) => void): S {
	const next = copyOf(state);
	change(next);
	model.tidy?.(next);
	const violation = next.violation ?? model.judge?.(next);
	return violation === undefined ? next : { ...next, violation };
}

/** Visits every reachable state, breadth first. So the first violation that it finds has a shortest trace. */
export function search<S extends State>(model: Model<S>): Result {
	// States are numbered in the order in which they are found, and kept only until they are visited.
	const numbers = new Map([[fingerprintOf(model.initial), 0]]);
	const waiting: Array<S | undefined> = [model.initial];
	const ways = [{ from: 0, label: "" }];
	const goals: Array<number> = [];
	const sureSources = new Map<number, Array<number>>();
	const traceTo = (number: number): Array<string> =>
		number === 0 ? [] : [...traceTo(ways[number]!.from), ways[number]!.label].filter((label) => label !== "");

	let finding: Finding | undefined;
	for (let from = 0; from < waiting.length && finding === undefined; from++) {
		const state = waiting[from]!;
		waiting[from] = undefined;
		if (model.goal?.isReached(state) === true) goals.push(from);
		model.moves(state, (label, change, chance) => {
			const next = after(model, state, change);
			if (next.violation !== undefined) {
				finding ??= { violation: next.violation, trace: [...traceTo(from), label] };
				return;
			}
			const fingerprint = fingerprintOf(next);
			let to = numbers.get(fingerprint);
			if (to === undefined) {
				numbers.set(fingerprint, (to = waiting.length));
				waiting.push(next);
				ways.push({ from, label });
			}
			if (chance !== "sure" || model.goal === undefined) return;
			if (!sureSources.has(to)) sureSources.set(to, []);
			sureSources.get(to)!.push(from);
		});
		if (waiting.length > MAX_STATES) finding ??= { violation: "the search has too many states", trace: [] };
	}

	if (finding === undefined && model.goal !== undefined) {
		const reaching = new Set(goals);
		// Iterating over a Set also visits the elements that the loop adds.
		for (const to of reaching) for (const from of sureSources.get(to) ?? []) reaching.add(from);
		const stuck = ways.findIndex((_, number) => !reaching.has(number));
		if (stuck >= 0) finding = { violation: model.goal.otherwise, trace: traceTo(stuck) };
	}
	return { count: waiting.length, finding };
}
