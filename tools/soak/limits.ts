/** The most ended profiles that may be reachable. A drop-in remembers this many, to warn about late changes. */
export const MAX_ENDED = 20;

/**
 * How many more requests a minute a quiet server may send to a service than it did before. A job whose period does not
 * divide the time of a count can fall into it once more, and a sweep sometimes revisits a crashed server.
 */
export const SPARE_REQUESTS = 1;

/** How far a count may rise in half of a long run. A rare event can set an optional field, or log a new kind of warning. */
export const SPARE_ENTRIES = 2;

/** The most heap that Baton may use at the end, with full caches. It catches strings and closures, which have no count. */
export const MAX_HEAP_KB = 1024;

/** A cache may grow up to its limit, which applies to each site that begins with `site`. */
interface Cache {
	readonly site: string;
	readonly entries: number;
	readonly holds: string;
}

/**
 * The only tables that may grow after the first rounds. For those that Baton limits by age, `entries` is what this
 * game's busiest minutes put into them.
 */
export const CACHES: ReadonlyArray<Cache> = [
	{ site: "receipts: src/util/recentSet", entries: 500, holds: "the newest purchases of onGranted" },
	{ site: "warnings: src/util/recentSet", entries: 1050, holds: "1,000 topics of message_failed, and a few others" },
	{ site: "peerHeartbeats: src/util/recentSet", entries: 100, holds: "the newest servers that were proved crashed" },
	{ site: "src/driver/releaseRequests ended", entries: 500, holds: "the newest ended locks" },
	{ site: "src/data/check/nameSizes names", entries: 2000, holds: "1,000 field names for each of two drivers" },
	{ site: "src/handoff/publishPace times", entries: 1050, holds: "1,000 past publishes, and the last minute's" },
	{ site: "src/leaderboard/boardStore", entries: 800, holds: "100 places of two fields, for each of four lists" },
	{ site: "src/util/pace answers", entries: 96, holds: "eight latencies for each of up to twelve kinds of call" },
	{ site: "src/backend/cachedKeys", entries: 2000, holds: "seven fields for each key of the last 30 minutes" },
	{ site: "src/backend/readLimiter", entries: 320, holds: "four fields for each key of a rush, which retries read" },
	{ site: "src/wal/budget", entries: 100, holds: "the writes of one minute" },
	{ site: "src/dropIn/library", entries: 100, holds: "the errors of two minutes" },
];
