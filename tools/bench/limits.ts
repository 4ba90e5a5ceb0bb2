/** A measured figure, and the highest value that is no regression. */
export interface Limited {
	readonly name: string;
	readonly value: number;
	readonly limit: number;
}

/** A benchmark's table, whose first line is its head, and the figures that decide whether it passes. */
export interface Measured {
	readonly lines: ReadonlyArray<ReadonlyArray<string>>;
	readonly figures: ReadonlyArray<Limited>;
}

/** Returns a sentence for each figure that exceeds its limit, or is NaN because it was not measured. */
export function missesOf(figures: ReadonlyArray<Limited>): Array<string> {
	return figures
		.filter(({ value, limit }) => !(value <= limit))
		.map(({ name, value, limit }) => `${name}: ${Number(value.toFixed(2))}, but the limit is ${limit}`);
}
