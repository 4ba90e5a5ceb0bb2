//!native
//!optimize 2
import { leafBytes, stringBytes } from "./jsonBytes";
import { BRACKETS, COLON, COMMA } from "./sizeInfo";

type Fields = Map<defined, unknown>;

/** The length of a storable value's JSON text, as Roblox writes it. Does not yield. */
export type Measure = (value: unknown) => number;

/** The bytes that `value` has in places where `old` has something else, at most. Gives up above `most`. */
function addedBytes(value: unknown, old: unknown, max: number): number {
	if (!typeIs(value, "table")) return leafBytes(value)!;
	const isAlike = typeIs(old, "table") && 1 in old === 1 in value;
	const before = isAlike ? (old as Fields) : undefined;
	let bytes = isAlike ? 0 : BRACKETS;
	for (const [key, child] of pairs(value as Fields)) {
		const was = before?.get(key);
		if (rawequal(was, child)) continue;
		bytes += addedBytes(child, was, max - bytes);
		if (was === undefined) bytes += COMMA + (typeIs(key, "string") ? stringBytes(key)! + COLON : 0);
		if (bytes > max) break;
	}
	return bytes;
}

/**
 * Sizes of values whose upper bound exceeds a limit. A bound counts 24 bytes for `0.5`, so it must not decide a refusal.
 * Encoding is slow, so changed data go by the size before and what was added, for as long as that fits.
 */
export class TrueSizes {
	private readonly known = new WeakMap<object, number>();

	public constructor(public readonly measure: Measure) {}

	/** A size that an admitted value does not exceed, if one was noted. */
	public noted(value: unknown): number | undefined {
		return this.known.get(value as object);
	}

	public note(value: unknown, bytes: number): void {
		if (typeIs(value, "table")) this.known.set(value, bytes);
	}

	/** A size of at most `most` that a storable value does not exceed; undefined if only measuring can tell. */
	public within(max: number, value: unknown, before: unknown): number | undefined {
		const was = this.noted(before);
		const bytes = this.noted(value) ?? (was !== undefined ? was + addedBytes(value, before, max - was) : math.huge);
		return bytes <= max ? bytes : undefined;
	}
}
