import { FENCED_SEQ } from "./shape";
import { StoredLock } from "./types";

/**
 * Identifies a lock that may be taken before it expires. Without `isGivenUp` or `isOverdue`, the reason is that its
 * server has stopped, and the other fields must still match the stored lock.
 */
export interface StoppedProof {
	readonly jobId: string;
	readonly token: string;
	readonly turn: number;
	readonly seq: number;
	readonly time: number;
	/**
	 * True if the holder's write-ahead log says that it has released the lock, although the record still has it. `seq`
	 * and `time` then need not match.
	 */
	readonly isGivenUp?: boolean;
	/**
	 * True if the holder has ignored a drop-in's load for ProfileStore's timeout, and no heartbeat shows that it is
	 * running (rule S27). `seq` and `time` then need not match.
	 */
	readonly isOverdue?: boolean;
}

/** Returns the fields that identify this exact version of a lock, for a proof that its holder has stopped. Pure. */
export function proofOf({ JobId, Token, Turn, Seq, Time }: StoredLock): StoppedProof {
	return { jobId: JobId, token: Token, turn: Turn, seq: Seq, time: Time };
}

/**
 * What a server knows about itself and the lock's holder when it tries to write a record. It is fixed before the
 * transform runs, except that `holds` can turn false.
 */
export interface Claim {
	/** The JobId of the asking server. */
	readonly jobId: string;
	/** The token of the lock that the caller holds or wants to take. */
	readonly token: string;
	/**
	 * The lock tokens that this server's other profiles, loads and transactions are using. A lock of this server with
	 * any other token was left by a failed load.
	 */
	readonly otherTokens?: ReadonlySet<string>;
	/**
	 * Unix seconds on the store's clock. Undefined if this server has not learned it yet, or the store has no clock.
	 */
	readonly storeNow?: number;
	/** Whether the store has a clock of its own. */
	readonly hasStoreTime: boolean;
	/** Unix seconds on this server's wall clock, which measures a lock's age if the store has no clock. */
	readonly wallNow: number;
	readonly ttlSeconds: number;
	readonly skewSeconds: number;
	/**
	 * If true, any other server's session lock may be taken immediately. Only Studio's own data uses this, because
	 * stopping a play test leaves its locks behind.
	 */
	readonly anyLock?: boolean;
	/** If true, the holder's heartbeat must be checked before an expired lock is taken. */
	readonly asksPresence?: boolean;
	/** The token of a lock whose holder was just checked and has no readable heartbeat. It may be taken if expired. */
	readonly silentToken?: string;
	/**
	 * Identifies a lock that may be taken before it expires. A proof that its holder has stopped counts only if the
	 * lock's `Presence` is true.
	 */
	readonly stoppedProof?: StoppedProof;
	/**
	 * Returns false once the holder may be alive after all, which voids `silentToken` and `stoppedProof`. The transform
	 * calls it on every run, because it can run late (rule 3.3).
	 */
	readonly holds?: () => boolean;
	/**
	 * The `Turn` of a transaction lock that this server has seen in the record for the lock's whole lifetime, so that
	 * it has expired. Its token would not identify it, because a delayed write can lock again with the same token.
	 */
	readonly expiredTxTurn?: number;
	/** The lifetime in seconds of a transaction lock that has no `Expires`. */
	readonly txTtlSeconds?: number;
}

/**
 * The state of a record's lock, from the caller's point of view:
 *
 * - `free`: there is no lock.
 * - `mine`: the lock has the caller's token.
 * - `orphan`: the lock names this server but belongs to no session here, such as one left by a failed load.
 * - `held`: the lock may not be taken. `needsStoreTime` means its age is unknown, and `needsPresence` that it has
 *   expired but its holder's heartbeat must be checked.
 * - `stale`: the lock has expired, or its holder has ignored a drop-in's load for ProfileStore's timeout.
 * - `stopped`: its holder has provably stopped.
 * - `givenUp`: its holder has released it in the write-ahead log, but not in the record.
 */
export type Ownership =
	| { readonly verdict: "free" }
	| { readonly verdict: "mine" | "orphan" | "stale" | "stopped" | "givenUp"; readonly lock: StoredLock }
	| {
			readonly verdict: "held";
			readonly lock: StoredLock;
			readonly needsStoreTime?: boolean;
			readonly needsPresence?: boolean;
	  };

/** Returns the seconds since the holder's last write, or undefined if this server does not know the store's time. */
function ageOf(lock: StoredLock, updatedTime: number | undefined, claim: Claim): number | undefined {
	if (!claim.hasStoreTime) return claim.wallNow - lock.Time;
	if (claim.storeNow === undefined || updatedTime === undefined) return undefined;
	return claim.storeNow - updatedTime;
}

/**
 * A lock whose holder sends heartbeats lasts this many times longer. The heartbeat reveals a crash, so the holder can
 * renew the lock less often.
 */
const PRESENCE_FACTOR = 2.5;

/** Returns the age in seconds at which a session lock expires: by default 240, or 600 with `Presence`. */
export function staleAfter({ Presence }: StoredLock, claim: Pick<Claim, "ttlSeconds" | "skewSeconds">): number {
	return (claim.ttlSeconds + claim.skewSeconds) * (Presence === true ? PRESENCE_FACTOR : 1);
}

/**
 * Returns why `proof` allows taking `lock` (stopped, released or overdue), or undefined if the proof is about another
 * lock.
 */
function provedBy(proof: StoppedProof | undefined, lock: StoredLock): "givenUp" | "stopped" | "stale" | undefined {
	const { JobId, Token, Turn, Seq, Time, Presence } = lock;
	if (proof === undefined || JobId !== proof.jobId || Token !== proof.token || Turn !== proof.turn) return undefined;
	if (proof.isGivenUp === true) return "givenUp";
	if (proof.isOverdue === true) return "stale";
	return Presence === true && (Seq === proof.seq || Seq === FENCED_SEQ) && Time === proof.time
		? "stopped"
		: undefined;
}

/** A transaction's lock is a short lease, so only its age counts and heartbeats are ignored. */
function txOwnership(lock: StoredLock, updatedTime: number | undefined, claim: Claim): Ownership {
	if (claim.expiredTxTurn === lock.Turn) return { verdict: "stale", lock };
	if (!claim.hasStoreTime) return { verdict: "held", lock };
	const age = ageOf(lock, updatedTime, claim);
	const ttl = lock.Expires ?? claim.txTtlSeconds;
	if (age === undefined) return { verdict: "held", lock, needsStoreTime: true };
	return ttl !== undefined && age > ttl ? { verdict: "stale", lock } : { verdict: "held", lock };
}

/**
 * Decides whether the caller may write a record with this lock. Every operation uses this function (rule 2.1).
 * `updatedTime` is the holder's last write, in Unix seconds on the store's clock. Pure.
 */
export function ownershipOf(lock: StoredLock | undefined, updatedTime: number | undefined, claim: Claim): Ownership {
	if (lock === undefined) return { verdict: "free" };
	if (lock.Foreign === true) return { verdict: claim.anyLock === true ? "stale" : "held", lock };
	if (lock.Token === claim.token) return { verdict: "mine", lock };
	const isOwned = claim.otherTokens?.has(lock.Token) === true;
	if (lock.JobId === claim.jobId && !isOwned) return { verdict: "orphan", lock };
	// A transaction's lock expires for its own server too, so check this before `isOwned`.
	if (lock.Tx === true) return txOwnership(lock, updatedTime, claim);
	if (isOwned) return { verdict: "held", lock };
	if (claim.anyLock === true) return { verdict: "stale", lock };
	const { stoppedProof, silentToken }: Partial<Claim> = claim.holds?.() === false ? {} : claim;
	const proved = provedBy(stoppedProof, lock);
	if (proved !== undefined) return { verdict: proved, lock };
	const age = ageOf(lock, updatedTime, claim);
	// The store has a clock, but its time is not known yet. Do not fall back on wall clocks, which may differ between
	// servers.
	if (age === undefined) return { verdict: "held", lock, needsStoreTime: true };
	if (age <= staleAfter(lock, claim)) return { verdict: "held", lock };
	// A running holder keeps even an expired lock, since it may only be unable to save. So check its heartbeat first
	// (rule 2.3).
	if (claim.asksPresence === true && lock.Presence !== undefined && silentToken !== lock.Token) {
		return { verdict: "held", lock, needsPresence: true };
	}
	return { verdict: "stale", lock };
}
