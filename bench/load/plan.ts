// `tools/bench` imports this module in Node, so it has no imports and uses nothing of Luau.

/**
 * What the pairs of a crowd do. In a `plaza` they all trade. In a `market` a third trade, a third pay into a lockless
 * key, and a third pay by `ctx.send`. In a `drop-in market` all use `TradeAsync`, a third with `MessageAsync`.
 */
export type CrowdKind = "plaza" | "market" | "drop-in market";

/** One run of a crowded server, with healthy services. */
export interface CrowdCase {
	readonly crowd: CrowdKind;
	/** At least three more than the pairs have, as bystanders. */
	readonly players: number;
	readonly pairCount: number;
	readonly seconds: number;
	/** The CPU time of each `TradeAsync`, by which the server's clock advances. Default: 0. */
	readonly tradeSeconds?: number;
	/** A crash comes early if the server warns `commit_slow`: half a second later, when it does the most harm. */
	readonly event: "crash" | "shutdown";
	readonly logStore?: "dataStore";
}

/** Times are virtual seconds, and the longest of their kind. */
export interface CrowdResult {
	readonly commitsPerMinute: number;
	/** The commits of the slowest pair, as a share of those of the fastest. */
	readonly fairness: number;
	/** DataStore writes per player and minute. */
	readonly writes: number;
	readonly purchaseSeconds: number;
	readonly hopSeconds: number;
	readonly tradeSeconds: number;
	/** The commits, purchases and loads that failed before the event. */
	readonly failedCalls: number;
	readonly slowWarnings: number;
	readonly unprotectedSeconds: number;
	/** From the event until the server has ended. */
	readonly closingSeconds: number;
	readonly lostSeconds: number;
	/** The progress lost, minus the `unprotectedSeconds` of `health()` at the event. */
	readonly understatedSeconds: number;
	/** Whether the recovered data has half of a transfer, or half of a commit. */
	readonly splitsTransfer: boolean;
	readonly splitsCommit: boolean;
}

/** One run of a server whose players trade at a given mean rate, with healthy services. */
export interface WaitCase {
	readonly players: number;
	readonly callsPerMinute: number;
	/** The share of calls that pay by `ctx.send`. */
	readonly messageShare: number;
	readonly seconds: number;
}

export interface WaitResult extends Pick<CrowdResult, "failedCalls" | "slowWarnings"> {
	readonly calls: number;
	/** The calls that yielded before their function ran. */
	readonly waited: number;
}

/** One run of the pet game in a partial outage. */
export interface BrownoutCase {
	/** Slow calls take 10 to 60 s. */
	readonly brownout: "DataStores are slow" | "DataStores fail" | "DataStores lose responses" | "all services fail";
	/** The share of calls that are affected. */
	readonly share: number;
	readonly event: "crash" | "shutdown";
	/** From the event until the services work again. Default: after a closing server is gone. */
	readonly endSeconds?: number;
	readonly library: "DataDriver" | "Drop-in";
	readonly players: number;
	readonly logStore?: "dataStore";
}

/** Times are virtual seconds. */
export interface BrownoutResult {
	/** The pets that were duplicated or destroyed. */
	readonly dupes: number;
	readonly lostPurchases: number;
	readonly lockedOut: number;
	readonly lostSeconds: number;
	/** The progress lost, minus the `unprotectedSeconds` of `health()` at the event. */
	readonly understatedSeconds: number;
	/** How long each hop and purchase took that began in the brownout. An unfinished one counts until the event. */
	readonly hopSeconds: ReadonlyArray<number>;
	readonly purchaseSeconds: ReadonlyArray<number>;
	/** DataStore writes per player and minute during the brownout. */
	readonly writes: number;
	/** How often `health()` went from `"ok"` to `"failing"`. */
	readonly alerts: number;
	/** The seconds in which `health()` said `"ok"` although over 15 s of progress were unprotected. */
	readonly falseOkSeconds: number;
}

/** One run of the calm pet game with healthy services. */
export interface QuotaCase {
	readonly logStore: "memoryStore" | "dataStore";
	readonly library: "DataDriver" | "Drop-in";
	readonly players: number;
}

export interface QuotaResult {
	/** DataStore writes per player and minute. */
	readonly writes: number;
	/** The peak share of the MemoryStore space that these players add to the quota. */
	readonly memoryShare: number;
}

export type LoadCase = CrowdCase | WaitCase | BrownoutCase | QuotaCase;

/** One run of `npm run bench -- --load`. */
export interface LoadJob {
	readonly load: LoadCase;
	readonly speed: "near" | "live";
	readonly seed: number;
}
