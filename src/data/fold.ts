//!native
//!optimize 2
import { sameData } from "../util/sameData";

type Table = Map<defined, unknown>;

/** For a writable table, the frozen one that it stands for. So a table is recognized wherever it has moved. */
export type Sources = Map<object, object>;

/** Hears of each string that a fold takes from a table of the draft. */
export type OnText = (text: string, holder: object) => void;

/** Deeper than any data that can be stored. A cycle ends here. */
const DEPTH_LIMIT = 160;
const NONE: Table = table.freeze(new Map<defined, unknown>());

/** A step pays for about 1 KB. */
const CLONES_PER_GC_STEP = 4;
let clones = 0;

const lengthOf = (list: object): number => (list as ReadonlyArray<defined>).size();
const copyOf = (bytes: buffer): buffer => buffer.fromstring(buffer.tostring(bytes));

/** A writable deep copy of `data`, noted in `sources`. Does not yield. */
export function draftOf(data: object, sources: Sources): object {
	const draft = table.clone(data as Table);
	sources.set(draft, data);
	// `table.clone` never steps the garbage collector, so a loop of edits would fill the memory. A new table does.
	if (++clones % CLONES_PER_GC_STEP === 0) table.create(0);
	for (const [key, child] of draft) {
		const kind = type(child);
		if (kind === "table") draft.set(key, draftOf(child as object, sources));
		else if (kind === "buffer") draft.set(key, copyOf(child as buffer));
	}
	return draft;
}

/** The same with copies of only the top table and those along `keys`, as far as they exist. */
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
 * Returns data that equal `draft` and share every unchanged table with `base`; `base` itself if nothing differs. They
 * hold no writable table or buffer of the draft, so freezing them freezes nothing of the game's. `sources` learns what
 * each table has become, so that a draft can be folded again and again. Does not yield.
 *
 * Nothing is validated: what cannot be stored stays in the result, and a draft with a cycle is returned as it is.
 */
export function fold(draft: object, base: object | undefined, sources: Sources): object {
	const [data, folded] = tryFold(draft, base, sources);
	for (const [value, made] of folded) sources.set(value, made);
	return data;
}

/** The same, but `sources` learns nothing: it returns what the changed tables have become. */
export function tryFold(
	draft: object,
	base: object | undefined,
	sources: Sources,
	onText?: OnText,
): LuaTuple<[data: object, folded: Sources]> {
	const folded: Sources = new Map();
	return $tuple(foldTable(draft as Table, (base ?? NONE) as Table, sources, folded, 0, onText) ?? draft, folded);
}

/** `folded` has the results for changed tables: one can be in so many places that the walk would never end. */
function foldTable(
	value: Table,
	old: Table,
	sources: Sources,
	folded: Sources,
	depth: number,
	onText: OnText | undefined,
): object | undefined {
	if (getmetatable(value) !== undefined) return value;
	if (depth > DEPTH_LIMIT) return undefined;
	let result: Table | undefined;
	let oldChildren: Set<unknown> | undefined;
	let hasCopies = false;
	let keptKeys = 0;
	const length = lengthOf(old);
	const removed = length - lengthOf(value);
	for (const [key, child] of value) {
		keptKeys += 1;
		const was = old.get(key);
		// Nearly all entries. Unlike ===, this does not look into the tables.
		if (rawequal(child, was)) continue;
		if (was === undefined) keptKeys -= 1;
		let made = child;
		const source = sources.get(child as object);
		if (source !== undefined && isShallowCopy(child as Table, source as Table)) {
			made = source;
		} else if (removed !== 0 && typeIs(key, "number") && rawequal(child, old.get(key + removed))) {
			// Only shifted.
		} else if (typeIs(child, "table")) {
			const hasMoved =
				source === undefined && table.isfrozen(child) && (oldChildren ??= childrenOf(old)).has(child);
			if (!hasMoved) {
				const like = source ?? (typeIs(was, "table") ? was : NONE);
				made =
					folded.get(child) ?? foldTable(child as Table, like as Table, sources, folded, depth + 1, onText);
				if (made === undefined) return undefined;
			}
		} else if (typeIs(child, "buffer")) {
			made = sameData(child, was) ? was : copyOf(child);
		} else if (onText !== undefined && typeIs(child, "string")) {
			onText(child, value);
		}
		if (made !== child) hasCopies = true;
		if (made === was) continue;
		result ??= table.clone(old);
		result.set(key, made);
	}

	if (keptKeys < (length > 0 ? length : old.size())) {
		// A stored list may have gaps, and then nothing need be missing.
		for (const [key] of old) if (value.get(key) === undefined) (result ??= table.clone(old)).delete(key);
	}
	if (result === undefined && old !== NONE) return old;
	const made = !hasCopies && table.isfrozen(value) ? value : (result ?? {});
	folded.set(value, made);
	return made;
}

/** Most tables of a draft are untouched and hold only a few plain fields. This tells so in a fraction of the time. */
function isShallowCopy(copy: Table, source: Table): boolean {
	// A long list that differs near its end would be walked twice.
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
