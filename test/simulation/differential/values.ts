/** The same text for equal values, whatever the order of their keys. */
export function canonical(value: unknown): string {
	if (typeIs(value, "buffer")) return `buffer(${buffer.tostring(value)})`;
	if (typeIs(value, "string")) return `"${value}"`;
	if (!typeIs(value, "table")) return value !== value ? "nan" : tostring(value);
	const fields = [...(value as Map<defined, unknown>)].map(([key, child]) => `${canonical(key)}=${canonical(child)}`);
	return `{${fields.sort().join(",")}}`;
}

/** Values that Roblox stores, though not all as they are. */
export const ODD: ReadonlyArray<() => unknown> = [
	() => 0 / 0,
	() => [math.huge, -math.huge],
	() => new Map([[1001, { level: 1 }]]),
	// A length that Luau finds again after a load: the originals cut other lists at their gap.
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

/** Fractions that take 0.7 MB but might take 4.4, texts of 1.5 and 3.9 MB, and one that no record can hold. */
export const LARGE: ReadonlyArray<() => defined> = [
	() => table.create(185_000, 0.5),
	() => table.create(185_000, 0.5),
	() => "x".rep(1_500_000),
	() => "x".rep(3_900_000),
	() => "x".rep(4_300_000),
];

/** The size of these values from {@link LARGE} as JSON. */
export function largeBytes(values: ReadonlyArray<defined>): number {
	const bytesOf = (value: defined): number =>
		typeIs(value, "string") ? value.size() : (value as Array<number>).size() * "0.5,".size();
	return values.reduce<number>((sum, value) => sum + bytesOf(value), 0);
}

/** What a length limit makes of "Zoé". Roblox refuses it. */
export const BROKEN_TEXT = "Zoé".sub(1, 3);
