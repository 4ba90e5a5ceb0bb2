//!native
//!optimize 2
import { stringBytes } from "./jsonBytes";
import { BRACKETS, COLON, COMMA } from "./sizeInfo";
import { Measure } from "./trueSizes";

type Fields = ReadonlyMap<defined, unknown>;

const NONE: Fields = table.freeze(new Map<defined, unknown>());

/** Returns the JSON size of a value without its children. Every number and boolean counts as one byte. */
function ownBytes(value: unknown, measure: Measure): number {
	if (value === undefined) return 0;
	if (typeIs(value, "table")) return BRACKETS;
	if (typeIs(value, "string")) return stringBytes(value)!;
	// Roblox compresses buffers, so their length does not give their size.
	return typeIs(value, "buffer") ? measure([value]) : 1;
}

function keyBytes(key: defined): number {
	return COMMA + (typeIs(key, "string") ? stringBytes(key)! + COLON : 0);
}

/**
 * Returns the bytes by which the storable `value` is larger than `old`, or a negative number if it is smaller. A number
 * or boolean that replaces another adds nothing. Tables that the two share are skipped. Does not yield.
 */
export function growthOf(value: unknown, old: unknown, measure: Measure): number {
	if (rawequal(value, old)) return 0;
	const fields = typeIs(value, "table") ? (value as Fields) : NONE;
	const oldFields = typeIs(old, "table") ? (old as Fields) : NONE;
	let bytes = ownBytes(value, measure) - ownBytes(old, measure);
	for (const [key, child] of fields) {
		const was = oldFields.get(key);
		bytes += growthOf(child, was, measure) + (was === undefined ? keyBytes(key) : 0);
	}
	for (const [key, was] of oldFields)
		if (fields.get(key) === undefined) bytes += growthOf(undefined, was, measure) - keyBytes(key);
	return bytes;
}
