export type Counts = Readonly<Record<string, number>>;

/** What a server holds at the end of a round, with one idle player. */
export interface Rest {
	/** The most ended profiles that were reachable in this round, after garbage collection. */
	readonly ended: number;
	/** Requests a minute, by service. */
	readonly requests: Counts;
	/** Threads, connections and instances. */
	readonly engine: Counts;
	/** The entries of Baton's tables, by the site that has made them. */
	readonly entries: Counts;
}

/** What a whole run came to. */
export interface Life {
	readonly seconds: number;
	/** How often each action has succeeded. */
	readonly tally: Counts;
	/** The empty server's requests a minute, before the first round and after the last. */
	readonly first: Counts;
	readonly last: Counts;
	/** The ended profiles that the empty server can reach at the end. */
	readonly ended: number;
	/** The heap that Baton's tables and threads use at the end. */
	readonly heapKb: number;
}

export interface Report extends Life {
	readonly rests: ReadonlyArray<Rest>;
}
