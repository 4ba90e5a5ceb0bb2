// `tools/bench` imports this module in Node, so it has no imports and uses nothing of Luau.

export type Trouble =
	| "none"
	| "MemoryStore down"
	| "MemoryStore hangs"
	| "MemoryStore full before the server starts"
	| "MemoryStore full later"
	| "MemoryStore half throttled"
	| "MemoryStore down from the crash on"
	| "DataStores down"
	| "DataStores down, and log writes land but time out"
	| "DataStores down on one server"
	| "MessagingService down";

/** In a `hop`, the old server does not notice for 60 s that the players have left. */
export type OutageEvent = "crash" | "shutdown" | "hop" | "leave";

/** Each player hatches no pets in `small`, one in 30 s in `calm`, and one a second in `busy`. */
export type PetPace = "small" | "calm" | "busy";

export type OutageLibrary = "DataDriver" | "Drop-in" | "ProfileStore";

/** What happens in one run. */
export interface OutageCase {
	readonly trouble: Trouble;
	readonly event: OutageEvent;
	/** From the start of the trouble to the event. */
	readonly troubleSeconds: number;
	readonly players: number;
	readonly pace: PetPace;
}

/** The results of a run, or the worst of several. Times are virtual seconds, for the worst-off player. */
export interface OutageResult {
	lostSeconds: number;
	/** The difference between the newest and the oldest data that came back. */
	apartSeconds: number;
	/** The progress lost, minus the `unprotectedSeconds` of this build's `health()` at the event. */
	understatedSeconds: number;
	duplicated: number;
	destroyed: number;
	lostPurchases: number;
	/** From the first rejoin, or from the end of a DataStore outage. */
	waitSeconds: number;
	kicks: number;
	/** Players who never got back in. */
	lockedOut: number;
	/** DataStore writes per player and minute, between the start of the trouble and the event. */
	writes: number;
}

/** One cell of the benchmark, at one pace. */
export interface OutageJob extends OutageCase {
	readonly library: OutageLibrary;
	readonly seed: number;
}
