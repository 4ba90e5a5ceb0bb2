/** A session's data before and after some of the game's leave handlers. Unchanged data is the same table. */
export type LeaveChange = readonly [before: object, after: object];

/** What the game's leave handlers did in one resumption cycle. `S` identifies a session. */
export interface LeaveCycle<S> {
	/** The data of all the server's sessions, before and after the cycle. */
	readonly whole: ReadonlyMap<S, LeaveChange>;
	/** In order, each run of handlers, such as one player's `PlayerRemoving`, with the sessions that it was for. */
	readonly turns: ReadonlyArray<ReadonlyMap<S, LeaveChange>>;
	/** True if the game began a message or a commit. */
	readonly hasOutgoing: boolean;
}

/**
 * Returns true if a rewind may keep each session's changes from this cycle, whatever becomes of the others' (rule
 * T3.8). That is so if each turn has changed at most one profile, which was its own, and no message or commit began.
 * Any other change may be half of a transfer. Pure.
 */
export function isSeparable<S>({ whole, turns, hasOutgoing }: LeaveCycle<S>): boolean {
	if (hasOutgoing) return false;
	const current = new Map<S, object>();
	for (const [session, [before]] of whole) current.set(session, before);
	for (const turn of turns) {
		let changed = 0;
		for (const [session, [before, after]] of turn) {
			if (current.get(session) !== before) return false;
			current.set(session, after);
			if (after !== before) changed += 1;
		}
		if (changed > 1) return false;
	}
	for (const [session, [, after]] of whole) if (current.get(session) !== after) return false;
	return true;
}
