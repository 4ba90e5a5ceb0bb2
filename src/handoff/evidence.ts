import { StoredLock } from "../record/types";
import { FoundTails } from "../tails/generation";

/** The reason why this server may take another server's session lock. `recovery/takeover` acts on it. */
export interface Evidence {
	/**
	 * - `released`: the holder has logged the release of the lock (rule T4a.4).
	 * - `stopped`: the holder has provably stopped (rule T4.1).
	 * - `silent`: the holder has no heartbeat, so the lock may be taken if it has expired (rule 2.3).
	 * - `overdue`: the holder ignored a request for longer than ProfileStore would wait. Only drop-ins use this.
	 */
	readonly kind: "released" | "stopped" | "silent" | "overdue";
	/**
	 * With `stopped`: true if the lock may also be taken because it has expired, which matters if it was rewritten
	 * after the proof.
	 */
	readonly isSilentToo?: boolean;
	/** The version of the lock that the evidence is about. */
	readonly lock: StoredLock;
	/** The holder's write-ahead log, with the unsaved changes to apply when the lock is taken. */
	readonly tails: FoundTails;
	/** Returns false once the holder may be back, and so may have newer changes. Does not yield. */
	readonly holds: () => boolean;
}
