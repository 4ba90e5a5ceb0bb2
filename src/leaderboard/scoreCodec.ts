/** The largest score. The next power of ten overflows to infinity. */
const MAX_SCORE = 1e308;

/**
 * Maps whole numbers from 0 up into the limited range of an ordered data store, in order. Up to `exact` a number stands
 * for itself. A larger one is stored above `exact` as its decimal exponent, followed by its first `digits` digits.
 */
export interface Scale {
	readonly exact: number;
	readonly digits: number;
	/** The distance between two stored values above `exact`. */
	readonly step: number;
}

/** The scales for the two signs. Stored values depend on them, so they never change. */
export interface ScoreCodec {
	readonly positive: Scale;
	readonly negative: Scale;
}

/** The stored value of a whole score. Pure. */
export function encodeScore(codec: ScoreCodec, score: number): number {
	const { exact, digits, step } = score < 0 ? codec.negative : codec.positive;
	const size = math.min(math.abs(score), MAX_SCORE);
	if (size <= exact) return score;
	const [first, rest, exponent] = string.format(`%.${digits - 1}e`, size).match("^(%d)%.(%d+)e%+(%d+)$");
	return math.sign(score) * (exact + step * tonumber(`${exponent}${first}${rest}`)!);
}

/** The score of a stored value. Pure. */
export function decodeScore(codec: ScoreCodec, value: number): number {
	const { exact, digits, step } = value < 0 ? codec.negative : codec.positive;
	const code = (math.abs(value) - exact) / step;
	if (code <= 0) return value;
	const exponent = math.floor(code / 10 ** digits);
	const size = tonumber(string.format("%.0fe%d", code % 10 ** digits, exponent - digits + 1))!;
	return math.sign(value) * math.max(size, exact);
}
