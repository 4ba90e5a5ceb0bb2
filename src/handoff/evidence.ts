import { StoredLock } from "../record/types";
import { FoundTails } from "../wal/generation";

/** The reason why this server may take another server's session lock. `recovery/takeover` acts on it. */
export interface Evidence {
	/**
	 * Why the lock may be taken:
	 *
	 * - `released`: the holder has released the lock in its write-ahead log, though not yet in the record (rule T4a.4).
	 * - `stopped`: the holder's missing heartbeats prove that it has stopped (rule T4.1).
	 * - `silent`: no heartbeat of the holder was found, so the lock may be taken if it has expired (rule 2.3).
	 * - `overdue`: the holder ignored a release request for longer than ProfileStore would wait. Only drop-ins use
	 *   this.
	 */
	readonly kind: "released" | "stopped" | "silent" | "overdue";
	/**
	 * With `stopped`: true if the evidence also counts as `silent`. A proof covers only one exact version of the lock,
	 * so this still allows taking an expired lock whose other fields differ from `lock`, if its token is the same.
	 */
	readonly isSilentToo?: boolean;
	/** The version of the lock that the evidence is about. */
	readonly lock: StoredLock;
	/** The holder's write-ahead log, with the unsaved changes to apply when the lock is taken. */
	readonly tails: FoundTails;
	/** Returns false once the holder may be back, and so may have newer changes. Does not yield. */
	readonly holds: () => boolean;
}
