//!native
//!optimize 2
import { HEIGHTS, SizeInfo, MAX_DEPTH, SMALL_BYTES } from "./sizeInfo";

/** The most that JSON expands one byte of a string (\u0000). A *weight* is a size bound divided by this. */
export const MAX_ESCAPED = 6;
/** The weight between calls of `pause`: about a hundred small tables. */
const PAUSE_WEIGHT = 4000;
const SMALL_WEIGHT = SMALL_BYTES / MAX_ESCAPED;

/**
 * Freezes and measures a table for `Validator.receive`. Kept minimal, because every load runs it on all data. Throws on
 * anything unusual, which `Validator.validate` later explains.
 */
export function receiveTable(
	value: Map<string, unknown>,
	validated: WeakMap<object, SizeInfo>,
	pause: () => void,
	isField = false,
): LuaTuple<[weight: number, height: number, buffers: number]> {
	let weight = 1;
	let height = 0;
	let buffers = 0;
	let sincePause = 0;
	const isArray = (value as unknown as ReadonlyArray<defined>).size() > 0;
	for (const [key, child] of pairs(value)) {
		// Quotes, colon and comma included.
		weight += isArray ? 1 : key.size() + 1;
		const kind = type(child);
		if (kind === "string") {
			weight += (child as string).size();
		} else if (kind === "number") {
			const number = child as number;
			// `x - x` is 0 only for finite numbers.
			if (number - number !== 0) error("not finite");
			if (!isArray || number > 999 || number < 0 || number % 1 !== 0) weight += 4;
		} else if (kind === "table") {
			const [inner, levels, others] = receiveTable(child as Map<string, unknown>, validated, pause, !isArray);
			weight += inner;
			if (levels > height) height = levels;
			buffers += others;
			sincePause += inner;
			if (sincePause > PAUSE_WEIGHT) {
				sincePause = 0;
				pause();
			}
		} else if (kind === "buffer") {
			weight += math.ceil(buffer.len(child as buffer) / 4) + 7;
			buffers += 1;
		} else if (kind === "boolean") {
			weight += 1;
		} else {
			error("not stored");
		}
	}
	height += 1;
	if (height > MAX_DEPTH) error("too deep");
	table.freeze(value);
	// Do not cache small, flat dictionaries (see `Validator`). `sizeInfo` is inlined for speed.
	if (!isField || height > 1 || isArray || buffers > 0 || weight > SMALL_WEIGHT)
		validated.set(value, (weight * MAX_ESCAPED * 2 + (buffers > 0 ? 1 : 0)) * HEIGHTS + height);
	return $tuple(weight, height, buffers);
}
