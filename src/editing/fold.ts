//!native
//!optimize 2
import { copyBuffer } from "../data/bytes";
import { sameData } from "../util/sameData";
import { LARGE_ENTRIES, LargeTables } from "./largeTables";

type Table = Map<defined, unknown>;

/** Maps each table of a draft to its frozen original, so that it is recognized even after it has moved. */
export type Sources = Map<object, object>;

/** Called with each new or changed string in a draft, and the table that contains it. */
export type OnText = (text: string, holder: object) => void;

/** Deeper than any data that can be stored. A cycle ends here. */
const DEPTH_LIMIT = 160;
const NONE: Table = table.freeze(new Map<defined, unknown>());

/** One step of the garbage collector covers about 1 KB of allocations. */
const CLONES_PER_GC_STEP = 4;
let clones = 0;

const lengthOf = (list: object): number => (list as ReadonlyArray<defined>).size();

/** A writable deep copy of `data`, noted in `sources`. Does not yield. */
export function draftOf(data: object, sources: Sources): object {
	const draft = table.clone(data as Table);
	sources.set(draft, data);
	// `table.clone` never steps the garbage collector, so a loop of edits would fill the memory. A new table does.
	if (++clones % CLONES_PER_GC_STEP === 0) table.create(0);
	for (const [key, child] of draft) {
		const kind = type(child);
		if (kind === "table") draft.set(key, draftOf(child as object, sources));
		else if (kind === "buffer") draft.set(key, copyBuffer(child as buffer));
	}
	return draft;
}

/** Like `draftOf`, but copies only the root and the existing tables along the path `keys`. */
export function draftAlong(data: object, keys: ReadonlyArray<defined>, sources: Sources): object {
	const draft = table.clone(data as Table);
	sources.set(draft, data);
	let parent = draft;
	for (const key of keys) {
		const child = parent.get(key);
		if (!typeIs(child, "table")) break;
		const copy = table.clone(child as Table);
		sources.set(copy, child);
		parent.set(key, copy);
		parent = copy;
	}
	return draft;
}

/**
 * Converts a draft to data that shares every unchanged table with `base`, or returns `base` if nothing differs. The
 * result has none of the draft's writable tables or buffers, so freezing it does not affect the game. Updates
 * `sources`, so that the draft can be folded again. Does not yield.
 *
 * Nothing is validated: unstorable values stay in the result, and a draft with a cycle is returned as it is.
 */
export function fold(draft: object, base: object | undefined, sources: Sources): object {
	const [data, folded] = tryFold(draft, base, sources);
	for (const [value, made] of folded) sources.set(value, made);
	return data;
}

/**
 * Like `fold`, but returns the new entries for `sources` instead of adding them. With `large`, it notes or skims the
 * large tables below the root.
 */
export function tryFold(
	draft: object,
	base: object | undefined,
	sources: Sources,
	onText?: OnText,
	large?: LargeTables,
): LuaTuple<[data: object, folded: Sources]> {
	const folded: Sources = new Map();
	const made = foldTable(draft as Table, (base ?? NONE) as Table, sources, folded, 0, onText, large);
	return $tuple(made ?? draft, folded);
}

/** `folded` memoizes changed tables, since one with many references could make the walk exponential. */
function foldTable(
	draft: Table,
	old: Table,
	sources: Sources,
	folded: Sources,
	depth: number,
	onText: OnText | undefined,
	large: LargeTables | undefined,
): object | undefined {
	if (getmetatable(draft) !== undefined) return draft;
	if (depth > DEPTH_LIMIT) return undefined;
	const value = large !== undefined ? large.skim(draft) : draft;
	if (value !== draft && value === old) return old;
	let result: Table | undefined;
	let oldChildren: Set<unknown> | undefined;
	let hasCopies = false;
	let size = 0;
	let addedKeys = 0;
	const length = lengthOf(old);
	const removed = length - lengthOf(value);
	for (const [key, child] of value) {
		size += 1;
		const was = old.get(key);
		// Nearly all entries are unchanged. `rawequal` is faster than ===, which checks metatables.
		if (rawequal(child, was)) continue;
		if (was === undefined) addedKeys += 1;
		let made = child;
		const source = sources.get(child as object);
		if (source !== undefined && isShallowCopy(child as Table, source as Table)) {
			made = source;
		} else if (removed !== 0 && typeIs(key, "number") && rawequal(child, old.get(key + removed))) {
			// The element was only shifted by an insertion or removal, so keep it.
		} else if (typeIs(child, "table")) {
			const hasMoved =
				source === undefined && table.isfrozen(child) && (oldChildren ??= childrenOf(old)).has(child);
			if (!hasMoved) {
				const like = source ?? (typeIs(was, "table") ? was : NONE);
				made =
					folded.get(child) ??
					foldTable(child as Table, like as Table, sources, folded, depth + 1, onText, large);
				if (made === undefined) return undefined;
			}
		} else if (typeIs(child, "buffer")) {
			made = sameData(child, was) ? was : copyBuffer(child);
		} else if (onText !== undefined && typeIs(child, "string")) {
			onText(child, value);
		}
		if (made !== child) hasCopies = true;
		if (made === was) continue;
		result ??= table.clone(old);
		result.set(key, made);
	}

	if (size - addedKeys < (length > 0 ? length : old.size())) {
		// Delete removed keys. There may be none, since the length of a stored array includes its gaps.
		for (const [key] of old) if (value.get(key) === undefined) (result ??= table.clone(old)).delete(key);
	}
	let made: object = old;
	if (result !== undefined || old === NONE) {
		made = !hasCopies && table.isfrozen(value) ? value : (result ?? {});
		folded.set(draft, made);
	}
	if (large !== undefined && size >= LARGE_ENTRIES && depth > 0) large.note(draft, size, made);
	return made;
}

/** A fast check for the most common table in a draft: an unchanged dictionary with a few plain fields. */
function isShallowCopy(copy: Table, source: Table): boolean {
	// Skip arrays: a long one that differs near its end would be walked twice.
	if (source.has(1)) return false;
	let count = 0;
	for (const [key, child] of copy) {
		if (child !== source.get(key)) return false;
		count += 1;
	}
	return count === source.size() && getmetatable(copy) === undefined;
}

function childrenOf(parent: Table): Set<unknown> {
	const children = new Set<unknown>();
	for (const [, child] of parent) if (child === child) children.add(child);
	return children;
}
