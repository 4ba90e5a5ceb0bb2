/**
 * Who waits for a request of a store. That alone decides when the request counts as unanswered:
 *
 * - `tails`: a generation, and so every save of the server.
 * - `player`: a player who joins. Another try commonly helps more than waiting on.
 * - `patient`: a load or save of a game that is used to waiting for any answer, however slow.
 * - `save`: somebody who waits for a save. The next try overtakes it, and counts if either lands.
 * - `closing`: the same on a server that closes, and has no time to see whether the store is still slow.
 * - `caller`: a call of the game, or a step of one.
 * - `nobody`: it runs in the background, or is not repeated.
 * - `forever`: somebody who can neither repeat it nor call it failed.
 */
export type Waiting = "tails" | "player" | "patient" | "save" | "closing" | "caller" | "nobody" | "forever";

/** In seconds. `growth` is the factor for each timeout in a row. */
const TIMEOUTS: Record<Waiting, { readonly least: number; readonly max: number; readonly growth?: number }> = {
	tails: { least: 2, max: 7 },
	// Ten times what Roblox commonly takes, and a third of a join's wait.
	player: { least: 5, max: 30, growth: 2 },
	patient: { least: 20, max: 30, growth: 2 },
	save: { least: 5, max: 30, growth: 1.25 },
	closing: { least: 5, max: 30, growth: 1.25 },
	caller: { least: 10, max: 30 },
	nobody: { least: 30, max: 30 },
	forever: { least: math.huge, max: math.huge },
};

/** What is known of the tries before, as an `Operation` has it. */
export interface Tries {
	/** How many have timed out. */
	readonly timeouts: number;
	/** Seconds until their deadline. */
	left?(): number;
}

/** The timeout of a request in seconds, if its service has needed `latency` of late. Pure. */
export function timeoutOf(waiting: Waiting, latency = 0, tries?: Tries): number {
	const { least, max, growth = 1 } = TIMEOUTS[waiting];
	const grown = tries !== undefined ? math.min(least * growth ** tries.timeouts, tries.left?.() ?? math.huge) : 0;
	return math.min(math.max(least, grown, waiting === "closing" ? 0 : latency), max);
}
