//!native
//!optimize 2
import { sameData } from "../../util/sameData";
import { List } from "../patchFormat";
import { Match } from "./match";
import { isHeavier, PIECE_BYTES } from "./weight";

type Table = ReadonlyMap<defined, defined>;

/** How many fields of an element are looked up. */
const MAX_LOOKUPS = 8;
/** After this many consecutive elements changed in place, the next is assumed to have changed in the same way. */
const STREAK = 4;

/** How many fields of `item` differ in `other`, counted up to `limit`. */
function distanceOf(item: Table, other: unknown, limit: number): number {
	if (type(other) !== "table") return limit;
	let distance = 0;
	for (const [key, value] of pairs(item)) {
		const old = (other as Table).get(key);
		if (rawequal(value, old) || sameData(value, old)) continue;
		distance += 1;
		if (distance >= limit) break;
	}
	return distance;
}

/** The fields of `item` that differ in `other`; undefined if most do. */
function changedFields(item: Table, other: unknown): Set<defined> | undefined {
	if (type(other) !== "table") return undefined;
	const keys = new Set<defined>();
	for (const [key, value] of pairs(item)) if (!sameData(value, (other as Table).get(key))) keys.add(key);
	return 2 * keys.size() <= item.size() ? keys : undefined;
}

function differsOnlyIn(keys: ReadonlySet<defined>, item: Table, other: unknown): boolean {
	if (type(other) !== "table") return false;
	for (const [key, value] of pairs(item)) if (value !== (other as Table).get(key) && !keys.has(key)) return false;
	return true;
}

/** The elements of `base` that no run keeps, by their index. */
function droppedBy(runs: ReadonlyArray<Match>, base: List): Map<number, defined> {
	const kept = [...runs, { from: base.size(), count: 0 }].sort((a, b) => a.from < b.from);
	const dropped = new Map<number, defined>();
	let done = 0;
	for (const { from, count } of kept) {
		for (const index of $range(done, from - 1)) dropped.set(index, base[index]);
		done = math.max(done, from + count);
	}
	return dropped;
}

/** Guesses which old element a new one was edited from. A wrong guess only makes the patch larger. */
class Origins {
	/** Indexes the dropped elements by field name, then by value. */
	private readonly byField = new Map<defined, Map<defined, number>>();
	/** The number of consecutive elements that changed in place. `usual` has their changed fields. */
	private streak = 0;
	private usual?: ReadonlySet<defined>;

	public constructor(private readonly dropped: ReadonlyMap<number, defined>) {}

	/** Returns the index of the dropped element most like `item`. `expected` follows the previous match's index. */
	public of(item: defined, expected: number): number | undefined {
		const { dropped } = this;
		const there = dropped.get(expected);
		let best = there !== undefined ? expected : undefined;
		if (type(item) !== "table") return isHeavier(item, PIECE_BYTES) ? best : undefined;
		// Where all elements change in the same fields, as timers do, searching gains nothing.
		if (this.usual !== undefined && differsOnlyIn(this.usual, item as Table, there)) return best;
		let least = distanceOf(item as Table, there, math.huge);
		for (const index of least > 0 ? this.candidates(item as Table, expected) : []) {
			const distance = distanceOf(item as Table, dropped.get(index), least);
			if (distance < least) [best, least] = [index, distance];
		}
		this.streak = best === expected && least > 0 ? this.streak + 1 : 0;
		this.usual = this.streak >= STREAK ? changedFields(item as Table, there) : undefined;
		return best;
	}

	/**
	 * Returns the neighbours of `expected`, and other elements that share a field value, such as an id, with `item`.
	 */
	private candidates(item: Table, expected: number): Array<number> {
		const there = this.dropped.get(expected);
		const found = [expected + 1, expected - 1];
		let lookups = 0;
		for (const [key, value] of pairs(item)) {
			if (type(value) === "table" || (typeIs(there, "table") && (there as Table).get(key) === value)) continue;
			const index = this.indexesBy(key)?.get(value);
			if (index !== undefined) found.push(index);
			if (++lookups === MAX_LOOKUPS) break;
		}
		return found;
	}

	private indexesBy(key: defined): Map<defined, number> | undefined {
		let indexes = this.byField.get(key);
		// Limit the indexes: each takes a pass over the list, and every element may have different field names.
		if (indexes !== undefined || this.byField.size() >= 2 * MAX_LOOKUPS) return indexes;
		indexes = new Map();
		for (const [index, element] of this.dropped) {
			const value = type(element) === "table" ? (element as Table).get(key) : undefined;
			if (value !== undefined && rawequal(value, value)) indexes.set(value, index);
		}
		this.byField.set(key, indexes);
		return indexes;
	}
}

/** Adds to the `runs` of identical elements a match for each element that seems to be a changed one of `base`. Pure. */
export function withOrigins(runs: ReadonlyArray<Match>, now: List, base: List): ReadonlyArray<Match> {
	const dropped = droppedBy(runs, base);
	if (dropped.isEmpty()) return runs;
	const origins = new Origins(dropped);
	const matches = new Array<Match>();
	let [done, expected] = [0, 0];
	for (const run of [...runs, { at: now.size(), from: 0, count: 0 }]) {
		for (const at of $range(done, run.at - 1)) {
			const from = origins.of(now[at], expected);
			if (from !== undefined) matches.push({ at, from, count: 1, before: base[from] });
			expected = (from ?? expected) + 1;
		}
		if (run.count > 0) matches.push(run);
		[done, expected] = [run.at + run.count, run.from + run.count];
	}
	return matches;
}
