//!native
//!optimize 2
import { leafBytes, stringBytes } from "./jsonBytes";
import { BRACKETS, COLON, COMMA } from "./sizeInfo";

type Fields = Map<defined, unknown>;

/** The length of a storable value's JSON text, as Roblox writes it. Does not yield. */
export type Measure = (value: unknown) => number;

/** Returns an upper bound on the size of the parts of `value` that differ from `old`. Stops counting above `max`. */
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
 * Tracks tighter sizes for values whose upper bound exceeds a limit. That bound counts 24 bytes for `0.5`, so it cannot
 * justify a rejection. Encoding is slow, so updates use the previous size plus their additions while that fits.
 */
export class TrueSizes {
	private readonly known = new WeakMap<object, number>();

	public constructor(public readonly measure: Measure) {}

	/** Returns the recorded upper bound on a value's size, if any. */
	public noted(value: unknown): number | undefined {
		return this.known.get(value as object);
	}

	public note(value: unknown, bytes: number): void {
		if (typeIs(value, "table")) this.known.set(value, bytes);
	}

	/**
	 * Returns an upper bound on a storable value's size if that is at most `max`, or undefined if it must be measured.
	 */
	public within(max: number, value: unknown, before: unknown): number | undefined {
		const was = this.noted(before);
		const bytes = this.noted(value) ?? (was !== undefined ? was + addedBytes(value, before, max - was) : math.huge);
		return bytes <= max ? bytes : undefined;
	}
}
