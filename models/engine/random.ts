import type { Model, Result, State } from "./model.ts";
import { after } from "./search.ts";

const MAX_MOVES = 1000;

/** Returns a random integer from 0 to `bound - 1`. */
export type Random = (bound: number) => number;

export function randomOf(seed: number): Random {
	let state = Math.imul(seed + 1, 0x9e3779b1);
	return (bound) => {
		state = (Math.imul(state, 1103515245) + 12345) >>> 0;
		return Math.floor((state / 2 ** 32) * bound);
	};
}

/** Plays random games, for budgets that are too large to search. The seeds are always the same. */
export function walk<S extends State>(model: Model<S>, games: number): Result {
	for (let game = 0; game < games; game++) {
		const random = randomOf(game);
		const trace: Array<string> = [];
		for (let state = model.initial; trace.length < MAX_MOVES;) {
			const offers: Array<{ label: string; change: (next: S) => void }> = [];
			model.moves(state, (label, change) => offers.push({ label, change }));
			const offer = offers[random(offers.length)];
			if (offer === undefined) break;
			trace.push(offer.label);
			state = after(model, state, offer.change);
			if (state.violation !== undefined)
				return { count: game + 1, finding: { violation: state.violation, trace } };
		}
	}
	return { count: games };
}
