/** Converts a number to a JSON key as Roblox does: truncated, or the minimum 64-bit integer if out of range. */
export function wholeKey(key: number): string {
	const [whole] = math.modf(key);
	return math.abs(whole) < 2 ** 63 ? string.format("%d", whole) : "-9223372036854775808";
}
