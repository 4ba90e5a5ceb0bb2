//!native
//!optimize 2
import { Patch } from "../patchFormat";

/** `count` bytes or elements at index `at` that come from index `from` of an older value. Sorted by `at` in lists. */
export interface Match {
	readonly at: number;
	readonly from: number;
	readonly count: number;
	/** For a single element, its previous patch. */
	readonly patch?: Patch;
	/** For a single element that has changed since `patch`, its previous value. */
	readonly before?: defined;
}

/** The index of the first match that ends after `at`. */
function firstAfter(matches: ReadonlyArray<Match>, at: number, guess: number): number {
	if (matches[guess]?.at === at) return guess;
	let [low, high] = [0, matches.size()];
	while (low < high) {
		const middle = (low + high).idiv(2);
		if (matches[middle].at + matches[middle].count > at) high = middle;
		else low = middle + 1;
	}
	return low;
}

/**
 * Given the `recent` matches of C in B and the `earlier` ones of B in A, returns those of C in A. Each log write then
 * only has to diff the changes since the last one. Pure.
 */
export function composeMatches(recent: ReadonlyArray<Match>, earlier: ReadonlyArray<Match>): Array<Match> {
	const matches = new Array<Match>();
	let index = 0;
	for (const { at, from, count, before } of recent) {
		index = firstAfter(earlier, from, index);
		while (index < earlier.size() && earlier[index].at < from + count) {
			const old = earlier[index];
			const start = old.at > from ? old.at : from;
			const stop = old.at + old.count < from + count ? old.at + old.count : from + count;
			matches.push({
				at: at + start - from,
				from: old.from + start - old.at,
				count: stop - start,
				patch: old.patch,
				before,
			});
			index += 1;
		}
	}
	return matches;
}
