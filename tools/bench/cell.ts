/** Requests by kind; numbers may be fractions, where they are per minute. */
export interface Requests {
	readonly updates: number;
	readonly sets: number;
	readonly reads: number;
	readonly removes: number;
	readonly publishes: number;
	readonly subscribes: number;
	readonly memory: number;
}

/** What half of many values stay within, and the highest of them: virtual seconds. */
export interface Spread {
	readonly median: number;
	readonly most: number;
}

/** Many crashes, each with one player, who is the first to join a server that has just started. */
export interface Crashes {
	readonly count: number;
	/** How many players were kicked at their first join. */
	readonly kicked: number;
	/** From the crash until the player is in, or kicked. */
	readonly waits: Spread;
	/** Play that did not come back. */
	readonly lost: Spread;
}

export interface BenchRow {
	readonly id: string;
	readonly part: "replay" | "requests" | "waits" | "crashes" | "shared" | "pets" | "busy" | "cpu";
	readonly title: string;
	/** What the figures of its cells are for, in their order. */
	readonly points?: ReadonlyArray<string>;
}

/** One figure: of a row, for a library. `text` stands in place of one. */
export interface BenchCell {
	readonly row: string;
	readonly library: string;
	/** Latency profile of a wait. */
	readonly profile?: string;
	readonly requests?: Requests;
	readonly outcome?: string;
	/** Virtual seconds. */
	readonly seconds?: number;
	/** The same as others have measured it on Roblox. */
	readonly onRoblox?: number;
	/** Microseconds of CPU, one for each of the row's points. */
	readonly micros?: ReadonlyArray<number>;
	readonly crashes?: Crashes;
	readonly waits?: Spread;
	readonly text?: string;
}

/** What the benchmark came to. */
export interface Bench {
	readonly rows: ReadonlyArray<BenchRow>;
	readonly libraries: ReadonlyArray<string>;
	readonly cells: ReadonlyArray<BenchCell>;
}
