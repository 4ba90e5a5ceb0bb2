/** The CPU seconds that two variants of an operation took, one right after the other. */
export type Round = readonly [base: number, other: number];

export interface Timed {
	readonly title: string;
	readonly rounds: ReadonlyArray<Round>;
}

/** An operation at two sizes. Its times are for one `unit`, such as a player. */
export interface Grown extends Timed {
	readonly unit: string;
	readonly sizes: readonly [usual: number, large: number];
}
