/** Requests of one kind of each service, as the emulated cloud's trace counts them. */
export interface Requests {
	/** `UpdateAsync` calls, whether they wrote or found nothing to write. */
	readonly updates: number;
	/** `SetAsync` calls of a data store. */
	readonly sets: number;
	/** `GetAsync` calls of a data store that were not answered from its cache. */
	readonly reads: number;
	readonly removes: number;
	readonly publishes: number;
	readonly subscribes: number;
	/** Calls of MemoryStore. */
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

/** One figure: of a row, for a library. */
export interface Cell {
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
	/** Microseconds of CPU, for each of the row's sizes or numbers of players. */
	readonly micros?: ReadonlyArray<number>;
	readonly crashes?: Crashes;
	readonly waits?: Spread;
	/** Stands in place of a figure: why there is none. */
	readonly text?: string;
}

/** A row of the cost table. */
export interface Row {
	readonly id: string;
	readonly part: "replay" | "requests" | "waits" | "crashes" | "shared" | "pets" | "busy" | "cpu";
	readonly title: string;
	/** What the figures of its cells are for, in their order. */
	readonly points?: ReadonlyArray<string>;
}

/** The rows, libraries and figures of one table. */
export interface Bench {
	readonly rows: ReadonlyArray<Row>;
	readonly libraries: ReadonlyArray<string>;
	readonly cells: ReadonlyArray<Cell>;
}
