//!native
//!optimize 2
import { Patch } from "../patchFormat";

/** A `FinePatch` (form 2) takes more work to find and to apply, so one is used only if it saves this many bytes. */
export const LEAST_GAIN = 128;
/** The approximate overhead of one piece in a list's patch. */
export const PIECE_BYTES = 16;

/** An estimate of a value's JSON size in bytes. Counting stops once it exceeds `limit`. Pure. */
export function weightOf(value: unknown, limit = math.huge): number {
	const kind = type(value);
	if (kind === "number") return (value as number) % 1 === 0 ? 3 : 12;
	if (kind === "string") return (value as string).size() + 2;
	if (kind === "buffer") return 35 + (buffer.len(value as buffer) * 4) / 3;
	if (kind !== "table") return 5;
	let weight = 1;
	for (const [key, child] of pairs(value as Map<defined, unknown>)) {
		weight += weightOf(child, limit - weight) + (type(key) === "string" ? (key as string).size() + 4 : 1);
		if (weight > limit) break;
	}
	return weight;
}

export function isHeavier(value: unknown, bytes: number): boolean {
	return weightOf(value, bytes) > bytes;
}

/** Chooses between two equivalent patches: `fine` only if it saves more than `LEAST_GAIN` bytes. Pure. */
export function lighterOf(coarse: Patch, fine: Patch): Patch {
	return isHeavier(coarse, weightOf(fine) + LEAST_GAIN) ? fine : coarse;
}
