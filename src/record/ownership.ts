import { FENCED_SEQ } from "./shape";
import { StoredLock } from "./types";

/**
 * Names a lock that may be taken: its server has stopped, or has given the lock up through MemoryStore. If the server
 * has stopped, every field must still be the stored one.
 */
export interface StoppedProof {
	readonly jobId: string;
	readonly token: string;
	readonly turn: number;
	readonly seq: number;
	readonly time: number;
	/** Whether its server has given the lock up. Then `seq` and `time` may differ, and the lock needs no `Presence`. */
	readonly isGivenUp?: boolean;
	/** Whether it was asked for in vain by another library's protocol, and heartbeats tell nothing. The same fields may differ then. */
	readonly isOverdue?: boolean;
}

/** Returns a proof that names exactly this version of the lock. Pure. */
export function proofOf({ JobId, Token, Turn, Seq, Time }: StoredLock): StoppedProof {
	return { jobId: JobId, token: Token, turn: Turn, seq: Seq, time: Time };
}

/** What the asking server knows. All of it is fixed before the transform runs, but evidence can lapse. */
export interface Claim {
	/** The asking server. */
	readonly jobId: string;
	/** The token that the asker writes under. */
	readonly token: string;
	/** Tokens of this server's profiles, loads and transactions, other than the asker's. */
	readonly otherTokens?: ReadonlySet<string>;
	/** Unix seconds on the store's clock; undefined where this server has no figure yet, or the store no clock. */
	readonly storeNow?: number;
	/** Whether the store has a clock of its own. */
	readonly hasStoreTime: boolean;
	/** Unix seconds on this server's wall clock: what age goes by where the store has no clock. */
	readonly wallNow: number;
	readonly ttlSeconds: number;
	readonly skewSeconds: number;
	/** Whether any other server's session lock may be taken at once: only for Studio's data, whose servers end by hand. */
	readonly anyLock?: boolean;
	/** Whether this server can read the presence of a lock's holder, and does before it takes one by age. */
	readonly asksPresence?: boolean;
	/** Token of a lock whose holder was just asked for and does not beat, or cannot be told to. */
	readonly silentToken?: string;
	/** Proof that a lock's holder has stopped or has given it up. A stop counts only for a lock with `Presence`. */
	readonly stoppedProof?: StoppedProof;
	/** Whether those two still count (rule 3.3). Each run of a transform asks, since it may come long after it was sent. */
	readonly holds?: () => boolean;
	/**
	 * Turn of a transaction's lock that this server has seen for as long as such locks last. Not its token: a lock that
	 * was lost and is taken anew by a late try of the same acquisition has its whole time before it.
	 */
	readonly expiredTxTurn?: number;
	/** Seconds by store time after which a transaction's lock counts as expired, where it does not say itself. */
	readonly txTtlSeconds?: number;
}

/**
 * Who may write a record:
 *
 * - `free`: nobody holds it.
 * - `mine`: the asker's own token is in the lock.
 * - `orphan`: this server's JobId under a token that nothing here owns: an acquire of ours that landed late.
 * - `held`: somebody else's, and not to be taken. `needsStoreTime` says that its age could not be told, `needsPresence`
 *   that it is old enough, unless its holder still beats.
 * - `stale`: by age, or overdue by the original's rule; a transaction's lock when it has expired.
 * - `stopped`: its holder was proved to have stopped.
 * - `givenUp`: its holder has given it up through MemoryStore.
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

/** Seconds since the lock was last known to be alive, or undefined where this server cannot tell. */
function ageOf(lock: StoredLock, updatedTime: number | undefined, claim: Claim): number | undefined {
	if (!claim.hasStoreTime) return claim.wallNow - lock.Time;
	if (claim.storeNow === undefined || updatedTime === undefined) return undefined;
	return claim.storeNow - updatedTime;
}

/**
 * If a lock says that its holder beats, the beat tells more than the lock's age. The age counts only if nobody can read
 * the beat. So such a lock may be this many times as old, and its holder need not write it so often.
 */
const PRESENCE_FACTOR = 2.5;

/** A session lock is stale if its holder has not written for this many seconds: 240, or 600 if the holder beats. */
export function staleAfter({ Presence }: StoredLock, claim: Pick<Claim, "ttlSeconds" | "skewSeconds">): number {
	return (claim.ttlSeconds + claim.skewSeconds) * (Presence === true ? PRESENCE_FACTOR : 1);
}

/** What a proof says of this lock; undefined if the proof is about another lock. */
function provedBy(proof: StoppedProof | undefined, lock: StoredLock): "givenUp" | "stopped" | "stale" | undefined {
	const { JobId, Token, Turn, Seq, Time, Presence } = lock;
	if (proof === undefined || JobId !== proof.jobId || Token !== proof.token || Turn !== proof.turn) return undefined;
	if (proof.isGivenUp === true) return "givenUp";
	if (proof.isOverdue === true) return "stale";
	return Presence === true && (Seq === proof.seq || Seq === FENCED_SEQ) && Time === proof.time
		? "stopped"
		: undefined;
}

/** A transaction's lock is a lease of seconds: presence neither protects nor ends it. */
function txOwnership(lock: StoredLock, updatedTime: number | undefined, claim: Claim): Ownership {
	if (claim.expiredTxTurn === lock.Turn) return { verdict: "stale", lock };
	if (!claim.hasStoreTime) return { verdict: "held", lock };
	const age = ageOf(lock, updatedTime, claim);
	const ttl = lock.Expires ?? claim.txTtlSeconds;
	if (age === undefined) return { verdict: "held", lock, needsStoreTime: true };
	return ttl !== undefined && age > ttl ? { verdict: "stale", lock } : { verdict: "held", lock };
}

/**
 * The ownership rule: the one answer to "may this server write the record, and why", for every operation alike.
 * `updatedTime` is the record's last write in Unix seconds on the store's clock. Pure; does not yield.
 */
export function ownershipOf(lock: StoredLock | undefined, updatedTime: number | undefined, claim: Claim): Ownership {
	if (lock === undefined) return { verdict: "free" };
	if (lock.Foreign === true) return { verdict: claim.anyLock === true ? "stale" : "held", lock };
	if (lock.Token === claim.token) return { verdict: "mine", lock };
	const isOwned = claim.otherTokens?.has(lock.Token) === true;
	if (lock.JobId === claim.jobId && !isOwned) return { verdict: "orphan", lock };
	// A lease expires for its own server like for any other.
	if (lock.Tx === true) return txOwnership(lock, updatedTime, claim);
	if (isOwned) return { verdict: "held", lock };
	if (claim.anyLock === true) return { verdict: "stale", lock };
	const { stoppedProof, silentToken }: Partial<Claim> = claim.holds?.() === false ? {} : claim;
	const proved = provedBy(stoppedProof, lock);
	if (proved !== undefined) return { verdict: proved, lock };
	const age = ageOf(lock, updatedTime, claim);
	// Without the store's time nothing is taken by age: two servers' wall clocks are never compared.
	if (age === undefined) return { verdict: "held", lock, needsStoreTime: true };
	if (age <= staleAfter(lock, claim)) return { verdict: "held", lock };
	// A live holder whose saves stall keeps its lock, however old, also one that withdrew its flag meanwhile; one that
	// cannot be told about does not.
	if (claim.asksPresence === true && lock.Presence !== undefined && silentToken !== lock.Token) {
		return { verdict: "held", lock, needsPresence: true };
	}
	return { verdict: "stale", lock };
}
