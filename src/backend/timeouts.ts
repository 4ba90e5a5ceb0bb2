/**
 * Who is waiting for a request, which determines its timeout:
 *
 * - `tails`: a write to the write-ahead log, which blocks every save on the server.
 * - `queuedTails`: the same while the request budget is used up, so that it first waits in Roblox's queue.
 * - `player`: a joining player. A retry usually helps more than a longer wait.
 * - `patient`: a load or save in a game that expects to wait for a response, however slow.
 * - `save`: a save. A retry runs alongside the slow request, and either can complete the save.
 * - `closing`: a save at shutdown. There is no time to allow for recent latency.
 * - `caller`: a call by the game, or one of its steps.
 * - `nobody`: a background request, or one that is not retried.
 * - `forever`: a caller that can neither retry nor report a failure.
 */
export type Waiting =
	"tails" | "queuedTails" | "player" | "patient" | "save" | "closing" | "caller" | "nobody" | "forever";

/** In seconds. `growth` is the factor for each timeout in a row. */
const TIMEOUTS: Record<Waiting, { readonly least: number; readonly max: number; readonly growth?: number }> = {
	tails: { least: 2, max: 7 },
	queuedTails: { least: 30, max: 30 },
	// Ten times what Roblox commonly takes, and a third of a join's wait.
	player: { least: 5, max: 30, growth: 2 },
	patient: { least: 20, max: 30, growth: 2 },
	save: { least: 5, max: 30, growth: 1.25 },
	closing: { least: 5, max: 30, growth: 1.25 },
	caller: { least: 10, max: 30 },
	nobody: { least: 30, max: 30 },
	forever: { least: math.huge, max: math.huge },
};

/** The part of an `Operation` that affects its next timeout. */
export interface Tries {
	/** The number of attempts that have timed out. */
	readonly timeouts: number;
	/** Returns the seconds until the operation's deadline. */
	left?(): number;
}

/** Returns a request's timeout in seconds, given the service's recent `latency`. Pure. */
export function timeoutOf(waiting: Waiting, latency = 0, tries?: Tries): number {
	const { least, max, growth = 1 } = TIMEOUTS[waiting];
	const grown = tries !== undefined ? math.min(least * growth ** tries.timeouts, tries.left?.() ?? math.huge) : 0;
	return math.min(math.max(least, grown, waiting === "closing" ? 0 : latency), max);
}
