/** Returns the same text for equal values, whatever the order of their keys. */
export function canonical(value: unknown): string {
	if (typeIs(value, "buffer")) return `buffer(${buffer.tostring(value)})`;
	if (typeIs(value, "string")) return `"${value}"`;
	if (!typeIs(value, "table")) return value !== value ? "nan" : tostring(value);
	const fields = [...(value as Map<defined, unknown>)].map(([key, child]) => `${canonical(key)}=${canonical(child)}`);
	return `{${fields.sort().join(",")}}`;
}

/** Values that Roblox accepts, though it changes some of them. */
export const ODD: ReadonlyArray<() => unknown> = [
	() => 0 / 0,
	() => [math.huge, -math.huge],
	() => new Map([[1001, { level: 1 }]]),
	// Luau finds the same length for this array after a load. The originals truncate other arrays at their gap.
	() => ["a", "b", undefined, "d"],
	() =>
		new Map<defined, unknown>([
			[1, "a"],
			["dropped", true],
		]),
	() => setmetatable({ kept: 1 }, {}),
	() => buffer.fromstring("bytes"),
	() => "\x01Baton:nan",
	() => ["\x01Baton:gap'", "\x01Baton:gap"],
	() => undefined,
];

/**
 * Arrays of fractions that take 0.7 MB, though that many numbers could take 4.4 MB; strings of 1.5 and 3.9 MB; and a
 * string that no record can hold.
 */
export const LARGE: ReadonlyArray<() => defined> = [
	() => table.create(185_000, 0.5),
	() => table.create(185_000, 0.5),
	() => "x".rep(1_500_000),
	() => "x".rep(3_900_000),
	() => "x".rep(4_300_000),
];

/** Returns the size of these values from {@link LARGE} as JSON. */
export function largeBytes(values: ReadonlyArray<defined>): number {
	const bytesOf = (value: defined): number =>
		typeIs(value, "string") ? value.size() : (value as Array<number>).size() * "0.5,".size();
	return values.reduce<number>((sum, value) => sum + bytesOf(value), 0);
}

/** "Zoé" cut in the middle of a character, as by a length limit. Roblox rejects invalid UTF-8. */
export const BROKEN_TEXT = "Zoé".sub(1, 3);
