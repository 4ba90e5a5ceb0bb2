//!native
//!optimize 2
import {
	EMPTY,
	FieldPatches,
	Fields,
	FinePiece,
	isEmpty,
	isList,
	isOfFields,
	Kept,
	kindOf,
	List,
	Patch,
	piecesOf,
} from "../patchFormat";
import { CHECKSUMS, checksumOf, KnownChecksums, sumOfEntry } from "./checksum";

/**
 * What a patch assumes about its base (rule T2.5). The first number is a checksum of the fields that it replaces. Then
 * comes an entry for each part that refers to positions, in the order of {@link forEachPositional}:
 *
 * - for a string or buffer, its checksum;
 * - for a list, its length and the checksums of the elements in {@link touchedBy}.
 */
export type Fingerprint = ReadonlyArray<number>;

/** The most elements of one list whose checksums are stored. */
const MAX_TOUCHED = 32;

const NO_ELEMENTS: List = [];

/**
 * A shortcut for the loops that each log generation runs over a whole tail, in which most parts replace or remove a
 * value. False means that the part needs a closer look. The function is local, so Luau inlines it.
 */
const isReplacement = (patch: Patch): boolean =>
	rawequal(patch, EMPTY) ||
	type(patch) !== "table" ||
	(type((patch as List)[0]) === "table" && (patch as List)[1] === undefined);

/**
 * Returns the positions, in ascending order, of the elements that a list's patch changes, removes or repeats. `size` is
 * the length of its base. Undefined if there are more than `MAX_TOUCHED`. Pure.
 */
export function touchedBy(pieces: ReadonlyArray<FinePiece>, size: number): Array<number> | undefined {
	const touched = new Array<number>();
	const touch = (from: number, stop: number): boolean => {
		for (const at of $range(from, stop - 1))
			if (!touched.includes(at) && touched.push(at) > MAX_TOUCHED) return false;
		return true;
	};
	const kept = new Array<Kept>();
	for (const piece of pieces) {
		if (typeIs(piece, "number")) kept.push([piece, 1]);
		else if ("P" in piece) {
			if (!touch(piece.F, piece.F + piece.P.size())) return undefined;
		} else if (!("I" in piece)) kept.push(piece);
	}
	// Most patches keep the order, and sorting is the slowest step.
	if (kept.some((each, index) => index > 0 && each[0] < kept[index - 1][0])) kept.sort((a, b) => a[0] < b[0]);
	let cursor = 0;
	for (const [from, count] of kept) {
		// No piece keeps the elements between two ranges, and two pieces keep those where ranges overlap.
		if (!touch(cursor, from) || !touch(from, math.min(cursor, from + count))) return undefined;
		cursor = math.max(cursor, from + count);
	}
	if (!touch(cursor, size)) return undefined;
	table.sort(touched);
	return touched;
}

/**
 * Calls `visit` for each part of `patch` that refers to positions in a list, string or buffer, with that value of
 * `base`, if it has one. The order depends only on `patch`.
 */
export function forEachPositional(base: unknown, patch: Patch, visit: (value: unknown, part: Patch) => void): void {
	if (isOfFields(patch)) {
		let names: Array<string> | undefined;
		for (const [name, part] of patch as FieldPatches) if (isPositional(part)) (names ??= []).push(name);
		if (names === undefined) return;
		table.sort(names);
		for (const name of names) forEachPositional(fieldOf(base, name), (patch as FieldPatches).get(name)!, visit);
		return;
	}
	const pieces = piecesOf(patch);
	if (pieces !== undefined || kindOf(patch) === "B") visit(base, patch);
	if (pieces === undefined) return;
	for (const piece of pieces) {
		if (typeIs(piece, "number") || !("P" in piece)) continue;
		for (const index of $range(0, piece.P.size() - 1))
			forEachPositional(elementsOf(base)[piece.F + index], piece.P[index], visit);
	}
}

/** Returns true if `patch` or one of its parts refers to positions. Most do not, and need not be sorted. */
function isPositional(patch: Patch): boolean {
	if (!isOfFields(patch)) return piecesOf(patch) !== undefined || kindOf(patch) === "B";
	for (const [, part] of patch as FieldPatches) if (!isReplacement(part) && isPositional(part)) return true;
	return false;
}

function fieldOf(value: unknown, name: string): unknown {
	return typeIs(value, "table") ? (value as Fields).get(name) : undefined;
}

/** Returns `value` if it is a list, and otherwise an empty one. Pure. */
export function elementsOf(value: unknown): List {
	return isList(value) ? (value as List) : NO_ELEMENTS;
}

/** Returns one checksum of the values of `base` that `patch` replaces or removes, outside lists. */
export function replacedBy(base: unknown, patch: Patch, known: KnownChecksums): number {
	if (piecesOf(patch) !== undefined || kindOf(patch) === "B") return 0;
	if (!isOfFields(patch) || isEmpty(patch)) return checksumOf(base, known);
	let sum = 0;
	for (const [name, part] of patch as FieldPatches) {
		const value = fieldOf(base, name);
		const replaced = isReplacement(part) ? checksumOf(value, known) : replacedBy(value, part, known);
		sum += sumOfEntry(checksumOf(name, known), replaced);
	}
	return sum % CHECKSUMS;
}

/** Returns the {@link Fingerprint} of `base` for `patch`, which must have been made for that base alone. */
export function fingerprintOf(base: defined, patch: Patch, known: KnownChecksums): Fingerprint {
	const fingerprint = [replacedBy(base, patch, known)];
	forEachPositional(base, patch, (value, part) => {
		if (kindOf(part) === "B") return fingerprint.push(checksumOf(value, known));
		const list = elementsOf(value);
		fingerprint.push(list.size());
		for (const at of touchedBy(piecesOf(part)!, list.size()) ?? []) fingerprint.push(checksumOf(list[at], known));
	});
	return fingerprint;
}
