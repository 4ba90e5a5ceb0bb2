//!native
//!optimize 2
import { HEIGHTS, SizeInfo, MAX_DEPTH, SMALL_BYTES } from "./sizeInfo";

/** The most bytes that JSON takes for one byte of a string: \u0000. Weights of received data are sizes divided by it. */
export const MAX_ESCAPED = 6;
/** A pause may come after received data of this weight: a hundred small tables. */
const PAUSE_WEIGHT = 4000;
const SMALL_WEIGHT = SMALL_BYTES / MAX_ESCAPED;

/**
 * The loop of `Validator.receive`. Every load runs it over all data, so it does no more than it must. Throws at
 * whatever it does not know: `Validator.validate` says what is wrong.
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
			// Neither NaN nor infinity is 0 then.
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
	// Most tables are plain ones, see `Validator`. The rest is what `sizeInfo` does, without the call.
	if (!isField || height > 1 || isArray || buffers > 0 || weight > SMALL_WEIGHT)
		validated.set(value, (weight * MAX_ESCAPED * 2 + (buffers > 0 ? 1 : 0)) * HEIGHTS + height);
	return $tuple(weight, height, buffers);
}
