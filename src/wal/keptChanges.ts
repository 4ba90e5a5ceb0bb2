import { StoredRecord } from "../record/types";
import { FoundTails } from "./generation";
import { LeaveChange } from "./leaveCycle";
import { LeaveWatch, WatchedSession } from "./leaveWatch";

/** What {@link keptChangesOf} needs from a session. No method yields. */
export interface KeepingSession extends WatchedSession {
	/** Returns the session's player, or the session itself if none is known. */
	owner(): object;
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
 * Returns what the leave handlers of `session` have changed, unless one of the same player's profiles cannot keep its
 * changes. Two handlers may have moved an item between them (rule T3.8). Does not yield.
 */
export function keptChangesOf<S extends KeepingSession>(
	session: S,
	all: ReadonlyArray<S>,
	{ leaves, records }: Findings<S>,
	stored: FoundTails,
): KeptChanges | undefined {
	const left = leaves.kept.get(session);
	if (left === undefined) return undefined;
	const isOwn = (other: S): boolean => other.owner() === session.owner();
	if ([...leaves.refused, ...all.filter((other) => other.hasDelayedHandlers())].some(isOwn)) return undefined;
	const changed = [...leaves.kept].filter(([other]) => isOwn(other));
	const isPaired = changed.size() > 1;
	for (const [other, change] of isPaired ? changed : []) {
		const record = records.get(other);
		if (record === undefined || !other.canKeep(stored, change, record)) return undefined;
	}
	return { left, record: records.get(session), isPaired };
}
