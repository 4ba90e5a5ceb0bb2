//!native
//!optimize 2
import {
	escapeNumber,
	escapeText,
	GAP,
	isUtf8,
	MAX_DEPTH,
	stepTo,
	tooDeep,
	unescapeOdd,
	unstorable,
} from "../frontEnd/entry";
import { copyOf } from "./copy";

declare const rawlen: (value: object) => number;

type Table = Map<defined, unknown>;

/** Hears of a value that is not stored as it is. `isRefused`: Roblox would have failed the whole save. */
export type Report = (path: string, problem: string, isRefused: boolean) => void;

export interface NormalizeOptions {
	readonly root: string;
	readonly report: Report;
	/** Tables that are not looked into. */
	readonly trusted?: ReadonlyMap<object, unknown>;
	/** Hears of each table that had to be copied. */
	readonly onCopied?: (original: object, copy: object) => void;
}

interface Walk extends NormalizeOptions {
	readonly path: Array<defined>;
	readonly open: Set<object>;
}

/**
 * A game's table as Roblox would store it, with the markers of `oddValues`. A field that cannot be stored keeps its value
 * in `last`; such an element becomes false. Shares every table that is fine, and changes none. Does not yield.
 */
export function normalize(value: object, last: unknown, options: NormalizeOptions): object {
	return normalTable(value as Table, last, { ...options, path: [], open: new Set() });
}

/** A deep copy of a profile's data that Roblox accepts, without markers. Does not yield. */
export function storedCopy(data: object, report: Report): object {
	return unescapeOdd(copyOf(normalize(data, undefined, { root: "Data", report }))) as object;
}

function tell({ root, path, report }: Walk, problem: string, isRefused: boolean): undefined {
	report(root + path.map((key) => stepTo(key)).join(""), problem, isRefused);
	return undefined;
}

/** Undefined if the value cannot be stored. */
function normalChild(key: defined, value: unknown, last: unknown, walk: Walk): unknown {
	const kind = typeOf(value);
	if (kind === "number") return escapeNumber(value as number);
	if (kind === "string" && isUtf8(value as string)) return escapeText(value as string);
	if (kind === "boolean" || kind === "buffer") return value;
	const { path, open } = walk;
	path.push(key);
	let result: unknown;
	if (kind !== "table") tell(walk, unstorable(value), true);
	else if (open.has(value as Table)) tell(walk, "contains itself", true);
	// Meta tags lie two tables deeper in a session's data.
	else if (path.size() >= MAX_DEPTH - 2) tell(walk, tooDeep(), true);
	else result = normalTable(value as Table, last, walk);
	path.pop();
	return result;
}

function nameOf(key: defined, walk: Walk): string | undefined {
	if (typeIs(key, "string") && isUtf8(key)) return key;
	if (!typeIs(key, "number")) return tell(walk, "has a key that is neither a number nor a UTF-8 string", true);
	return string.format("%d", key);
}

function plainCopy(value: Table): Table {
	if (getmetatable(value) === undefined) return table.clone(value);
	const copy: Table = new Map();
	for (const [key, child] of pairs(value)) copy.set(key, child);
	return copy;
}

function normalTable(value: Table, last: unknown, walk: Walk): Table {
	const before = typeIs(last, "table") ? (last as Table) : undefined;
	const length = rawlen(value);
	let copy: Table | undefined;
	if (getmetatable(value) !== undefined) {
		tell(walk, "has a metatable, which is not stored", false);
		copy = plainCopy(value);
	}
	walk.open.add(value);
	const { trusted } = walk;
	let elements = 0;
	let hasNumberKeys = false;
	for (const [key, child] of pairs(value)) {
		let name: defined | undefined = key;
		if (length === 0) name = nameOf(key, walk);
		else if (typeIs(key, "number") && key >= 1 && key <= length && key % 1 === 0) elements += 1;
		else name = tell(walk, "is a list, so its other keys are not stored", false);
		if (name === key && trusted?.has(child as object) === true) continue;
		if (name !== key) (copy ??= plainCopy(value)).delete(key);
		if (name === undefined) continue;
		if (name !== key) hasNumberKeys = true;
		const was = before?.get(name);
		const normal = trusted?.has(child as object) === true ? child : normalChild(key, child, was, walk);
		const made = normal ?? (length > 0 ? false : was);
		if (name !== key || !rawequal(made, child)) (copy ??= plainCopy(value)).set(name, made);
	}
	walk.open.delete(value);
	if (hasNumberKeys) tell(walk, "has number keys, which load as strings", false);
	if (elements < length) {
		tell(walk, "is a list with gaps", false);
		copy ??= plainCopy(value);
		for (let index = 1; index <= length; index++) if (!copy.has(index)) copy.set(index, GAP);
	}
	if (copy !== undefined) walk.onCopied?.(value, copy);
	return copy ?? value;
}
