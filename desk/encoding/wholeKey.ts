/** A number as a key of a JSON object: its fraction is cut off, and what no 64-bit integer holds is the least of them. */
export function wholeKey(key: number): string {
	const [whole] = math.modf(key);
	return math.abs(whole) < 2 ** 63 ? string.format("%d", whole) : "-9223372036854775808";
}
