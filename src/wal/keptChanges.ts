import { StoredRecord } from "../record/types";
import { FoundTails } from "./generation";
import { LeaveChange } from "./leaveCycle";
import { LeaveWatch, WatchedSession } from "./leaveWatch";

/** What {@link keptChangesOf} needs from a session. No method yields. */
export interface KeepingSession extends WatchedSession {
	/** Returns true if a rewind would keep `left` and could log it, given the stored `record`. */
	canKeep(stored: FoundTails, left: LeaveChange, record: StoredRecord): boolean;
	/** Returns true if a commit still delays the session's `onReleasing` handlers. */
	hasDelayedHandlers(): boolean;
}

/** What the check after a freeze has found out about the server's sessions. */
export interface Findings<S extends KeepingSession> {
	readonly leaves: LeaveWatch<S>;
	/** The last record that was read for each session, if it still had the session's lock. */
	readonly records: Map<S, StoredRecord | undefined>;
}

/** What a rewind adds to one session's logged data. */
export interface KeptChanges {
	readonly left: LeaveChange;
	readonly record: StoredRecord | undefined;
	/** True if another profile of the same player keeps changes too. The log must then get both before either release. */
	readonly isPaired: boolean;
}

/**
 * Returns what the leave handlers of each `ending` session have changed. It omits a player if one of their profiles
 * cannot keep its changes, since two handlers may have moved an item between them (rule T3.8). `all` lists the server's
 * sessions. Does not yield.
 */
export function keptChangesOf<S extends KeepingSession>(
	ending: ReadonlyArray<S>,
	all: ReadonlyArray<S>,
	{ leaves, records }: Findings<S>,
	stored: FoundTails,
): ReadonlyMap<S, KeptChanges> {
	const byOwner = new Map(ending.map((session) => [leaves.ownerOf(session), new Map<S, LeaveChange>()]));
	for (const [session, left] of leaves.kept) byOwner.get(leaves.ownerOf(session))?.set(session, left);
	for (const session of leaves.refused) byOwner.delete(leaves.ownerOf(session));
	for (const session of all) if (session.hasDelayedHandlers()) byOwner.delete(leaves.ownerOf(session));

	const canKeep = ([session, left]: [S, LeaveChange]): boolean => {
		const record = records.get(session);
		return record !== undefined && session.canKeep(stored, left, record);
	};
	const kept = new Map<S, KeptChanges>();
	for (const [, changed] of byOwner) {
		const isPaired = changed.size() > 1;
		if (isPaired && ![...changed].every(canKeep)) continue;
		for (const [session, left] of changed) kept.set(session, { left, record: records.get(session), isPaired });
	}
	return kept;
}
