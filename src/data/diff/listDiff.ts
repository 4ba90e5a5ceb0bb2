//!native
//!optimize 2
import { List, Piece } from "../patchFormat";
import { matchesOf } from "./byteDiff";
import { Match } from "./match";
import { PIECE_BYTES, weightOf } from "./weight";

/** Diffs of at least this many elements reuse {@link manyIndexes}. */
const MANY = 100;
/** A scratch map, empty between calls. Growing a new one would cause most of a long list's allocations. */
const manyIndexes = new Map<defined, number>();

/** Returns the length of the common run from `now[at]` and `base[from]`, ending before `now[stop]`. */
function commonElements(now: List, at: number, stop: number, base: List, from: number): number {
	const shift = from - at;
	for (const index of $range(at, stop - 1)) if (!rawequal(now[index], base[index + shift])) return index - at;
	return stop - at;
}

/** Returns the lengths of the prefix and the non-overlapping suffix that `now` shares with all `bases`. */
function commonEnds(now: List, bases: ReadonlyArray<List>): LuaTuple<[number, number]> {
	const size = now.size();
	let start = size;
	for (const base of bases) start = commonElements(now, 0, start, base, 0);
	let rest = size - start;
	for (const base of bases) {
		const baseSize = base.size();
		const max = math.min(rest, baseSize - start);
		rest = 0;
		while (rest < max && rawequal(now[size - 1 - rest], base[baseSize - 1 - rest])) rest += 1;
	}
	return $tuple(start, rest);
}

/** Returns pieces that turn any of `bases` into `now`, reusing only their common prefix and suffix. Pure. */
export function piecesByEnds(now: List, bases: ReadonlyArray<List>): Array<Piece> {
	const [start, rest] = commonEnds(now, bases);
	const pieces = new Array<Piece>();
	if (start > 0) pieces.push([0, start]);
	if (start + rest < now.size()) pieces.push({ I: now.move(start, now.size() - rest - 1, 0, []) });
	if (rest > 0) pieces.push([-rest, rest]);
	return pieces;
}

/** Aligns lists with repeated values, whose origin is ambiguous, by encoding each value as a byte and diffing those. */
function likelyMatches(now: List, base: List): Array<Match> {
	const codes = new Map<defined, number>();
	let count = 0;
	const encode = (list: List): string => {
		const bytes = buffer.create(list.size());
		for (const index of $range(0, list.size() - 1)) {
			const item = list[index];
			if (item !== item) continue;
			if (!codes.has(item)) codes.set(item, ++count % 256);
			buffer.writeu8(bytes, index, codes.get(item)!);
		}
		return buffer.tostring(bytes);
	};
	return matchesOf(encode(now), encode(base));
}

function isWorthKeeping(now: List, at: number, count: number): boolean {
	let weight = 0;
	for (const index of $range(at, at + count - 1)) {
		weight += type(now[index]) === "table" ? PIECE_BYTES : weightOf(now[index]) + 1;
		if (weight >= PIECE_BYTES) return true;
	}
	return false;
}

/** The elements of `now` that `base` has too. They are found by identity, wherever they have moved. Pure. */
export function identicalRuns(now: List, base: List): Array<Match> {
	const [start, rest] = commonEnds(now, [base]);
	const stop = now.size() - rest;
	const indexes = base.size() - rest - start >= MANY ? manyIndexes : new Map<defined, number>();
	let hasRepeats = false;
	for (const index of $range(start, base.size() - rest - 1)) {
		const item = base[index];
		if (indexes.has(item)) hasRepeats = true;
		// A record may hold NaN, which cannot be a key.
		else if (rawequal(item, item)) indexes.set(item, index);
	}
	const hints = hasRepeats ? likelyMatches(now, base) : [];
	const runs: Array<Match> = start > 0 ? [{ at: 0, from: 0, count: start }] : [];
	let [at, hint] = [start, 0];
	while (at < stop) {
		let from = indexes.get(now[at]);
		if (from === undefined) {
			at += 1;
			continue;
		}
		let count = commonElements(now, at, stop, base, from);
		if (hasRepeats) {
			while (hint + 1 < hints.size() && hints[hint + 1].at <= at) hint += 1;
			const hinted = hints.isEmpty() ? at : at + hints[hint].from - hints[hint].at;
			const hintedCount = commonElements(now, at, stop, base, hinted);
			if (hintedCount >= count) [from, count] = [hinted, hintedCount];
		}
		const isKept = isWorthKeeping(now, at, count);
		if (isKept) runs.push({ at, from, count });
		at += isKept ? count : 1;
	}
	indexes.clear();
	if (rest > 0) runs.push({ at: stop, from: base.size() - rest, count: rest });
	return runs;
}
