import { LockHolder } from "../errors";
import { withoutMessages } from "./inbox/inbox";
import { DecidedTx, FENCED_SEQ, settleDecided, shapeOf } from "./shape";
import { hasId, withId } from "./transactionIds";
import { StoredLock, StoredMeta, StoredPending, StoredPointer, StoredRecord } from "./types";

/** The fields that every write of a session has, whatever it changes. */
export interface WriteRequest extends WriteId {
	/** Unix seconds by this server's wall clock. */
	readonly time: number;
	/** True if the lock should say that this server sends heartbeats. Undefined if it never does. */
	readonly presence?: boolean;
	/** True if the write releases the lock. */
	readonly releases?: boolean;
}

/** The reasons why a write changes nothing although the session still holds the lock. */
export type Refusal =
	/** The record already has this change. */
	| "mine"
	/** The record has another undecided trade or transaction. */
	| "unresolved"
	/** Recovery has already finished this trade, and has blocked its prepare with `Meta.RefusedTransaction`. */
	| "refused"
	/** A trade with this id was already committed on the record. */
	| "duplicate"
	/** The game has changed a drop-in profile's `Data` or other fields since this write's snapshot was taken. */
	| "behind";

/** The change that a write makes to the record, once its lock has been checked. Must be pure. */
export type RecordChange = (record: StoredRecord) => StoredRecord | Refusal;

/** Why a write left the record as it is. */
export type Kept =
	/** `seq` is the stored lock's sequence number, which may belong to an earlier write. */
	| { readonly keep: Refusal; readonly seq?: number }
	/** A later write of this session is already stored. */
	| { readonly keep: "superseded" }
	/** The session no longer holds the lock. `record` is the stored record, if there is one. */
	| { readonly keep: "lost"; readonly why: LostReason; readonly holder?: LockHolder; readonly record?: StoredRecord };

/** Why, and to whom, a lock was lost. */
export type LockLoss = Pick<Extract<Kept, { readonly keep: "lost" }>, "why" | "holder">;

export type WriteDecision = { readonly write: StoredRecord } | ({ readonly write?: undefined } & Kept);

/**
 * The transform for every write under a session lock. It checks the lock, applies `change`, and then either raises the
 * lock's sequence number or releases the lock.
 *
 * Safe to repeat or apply late: the stored lock must have this write's `Token` and `Turn` and a lower `Seq`, or be one
 * of the earlier locks in `adopts`. So it is applied once, never over a later write, and never in another session.
 */
export function writeUnderLock(value: unknown, request: WriteRequest, change: RecordChange): WriteDecision {
	const { token, turn, seq, time, presence, releases, adopts } = request;
	const status = writeStatusOf(value, request);
	switch (status.kind) {
		case "lost":
			return { keep: "lost", why: status.why, holder: status.holder, record: status.record };
		case "released":
			return releases === true ? { keep: "mine" } : { keep: "lost", why: "unlocked", record: status.record };
		case "superseded":
			return { keep: "superseded" };
		case "mine":
			// The lock has this write's `Seq`. A stored release would have removed the lock, so if this write is a
			// release, that `Seq` came from a different write.
			return releases === true ? { keep: "superseded" } : { keep: "mine", seq };
		case "accept":
		case "adopt": {
			const changed = change(status.record);
			const storedSeq = status.kind === "accept" ? status.lock.Seq : undefined;
			if (typeIs(changed, "string")) return { keep: changed, seq: storedSeq };
			const held = status.kind === "accept" ? status.lock : { JobId: adopts!.jobId, Token: token, Turn: turn };
			return {
				write: {
					...changed,
					Lock: releases === true ? undefined : { ...held, Seq: seq, Time: time, Presence: presence },
					// `turn` is higher than the stored `Turn` if the session resumes under a new token. Storing it
					// keeps delayed writes under the old lock from being applied.
					Meta: stamped(changed.Meta, turn, releases === true ? token : undefined),
				},
			};
		}
	}
}

/** Sets `Turn` and `ReleasedToken`. It avoids the copy if both already match, as they do for most writes. */
function stamped(meta: StoredMeta, Turn: number, ReleasedToken: string | undefined): StoredMeta {
	const isThere = meta.Turn === Turn && meta.ReleasedToken === ReleasedToken;
	return isThere ? meta : { ...meta, Turn, ReleasedToken };
}

/** A session's lock as its server knows it. */
export interface KnownLock {
	readonly token: string;
	/** The record's count of lock acquisitions (`Lock.Turn`) when this lock was taken. */
	readonly turn: number;
	/** The sequence number of the last acknowledged write, if there was one. */
	readonly answered?: number;
}

/** Identifies one write of one session. */
export interface WriteId extends KnownLock {
	/** The write's sequence number, higher than that of any earlier attempt. */
	readonly seq: number;
	/**
	 * The session's previous locks, set from when it resumes under a new token until the first write with that token is
	 * acknowledged.
	 */
	readonly adopts?: Adoption;
	/**
	 * The outcomes of transactions whose prepared data may still be in the record, so that this write can apply or drop
	 * it.
	 */
	readonly decided?: ReadonlyArray<DecidedTx>;
}

/**
 * An *adoption* resumes a released session under a new lock token. Its first write accepts the earlier lock or its
 * release, but nothing later (rule 4.2).
 */
export interface Adoption {
	readonly jobId: string;
	/**
	 * The locks that the record may still have: the session's last confirmed lock, then those of earlier attempts to
	 * resume it that got no response.
	 */
	readonly from: ReadonlyArray<KnownLock>;
}

/**
 * How a session's write relates to the stored record. `record` has decided transactions already applied.
 *
 * - `accept`: the write may be applied.
 * - `adopt`: it may be applied as the first write of a session that resumes under a new token.
 * - `mine`, `superseded`, `released`: this write, a later one, or the session's release is already stored.
 * - `lost`: the session no longer holds the lock.
 */
export type WriteStatus =
	| { readonly kind: "accept" | "mine" | "superseded"; readonly record: StoredRecord; readonly lock: StoredLock }
	| { readonly kind: "adopt"; readonly record: StoredRecord }
	| { readonly kind: "released"; readonly record: StoredRecord }
	| {
			readonly kind: "lost";
			readonly why: LostReason;
			readonly holder?: LockHolder;
			readonly record?: StoredRecord;
	  };

/**
 * How a lock was lost. `gone` means the record was removed, and `restored` that an earlier version of it was put back.
 */
export type LostReason = "taken" | "unlocked" | "gone" | "invalid" | "restored";

/** Converts a lock to the `holder` field of an error. */
export function holderOf(lock: StoredLock): LockHolder {
	return { jobId: lock.JobId, token: lock.Token, time: lock.Time };
}

/**
 * Returns true if the record is older than a version that this session has seen. Turn and sequence number only grow, so
 * something outside Baton must have restored an earlier version (rule 11.1). Pure.
 */
function isPutBack({ Lock, Meta }: StoredRecord, id: WriteId): boolean {
	const earlier = id.adopts?.from;
	// If the session is resuming, compare with the `turn` of its last confirmed lock. The write that stores the new,
	// higher `turn` may not have been applied yet.
	if (Meta.Turn < (earlier?.[0] ?? id).turn) return true;
	if (Lock === undefined) return false;
	return isOlder(Lock, id) || earlier?.some((known) => isOlder(Lock, known)) === true;
}

/** Returns true if the stored lock is the known one, but from before its last acknowledged write. */
function isOlder({ Token, Turn, Seq }: StoredLock, { token, turn, answered = 0 }: KnownLock): boolean {
	return Seq < answered && Token === token && Turn === turn;
}

/** Returns true if this write resumes a session whose previous lock had this token and turn. */
function isAdopted({ adopts }: WriteId, token: string | undefined, turn: number): boolean {
	if (adopts === undefined) return false;
	return adopts.from.some((earlier) => earlier.token === token && earlier.turn === turn);
}

/**
 * The fencing check for every write under a session lock. Returns whether the write `id` may be applied to the stored
 * value. The stored lock must have the same `Token` and `Turn` and a lower sequence number, or be an earlier lock of
 * the same session that this write replaces (rule 1.1). Pure.
 */
export function writeStatusOf(value: unknown, id: WriteId): WriteStatus {
	const shape = shapeOf(value);
	if (shape.kind === "nothing") return { kind: "lost", why: "gone" };
	if (shape.kind === "other") return { kind: "lost", why: "invalid" };
	const record = settleDecided(shape.record, id.decided);
	const lock = record.Lock;
	const { ReleasedToken, Turn } = record.Meta;
	if (isPutBack(record, id)) {
		// Turn 0 means the record was removed and then recreated without a lock, for example by a message.
		if (Turn === 0) return { kind: "lost", why: "gone", record };
		return { kind: "lost", why: "restored", holder: lock !== undefined ? holderOf(lock) : undefined, record };
	}
	if (lock === undefined) {
		if (ReleasedToken === id.token && Turn === id.turn) return { kind: "released", record };
		return isAdopted(id, ReleasedToken, Turn)
			? { kind: "adopt", record }
			: { kind: "lost", why: "unlocked", record };
	}
	// Crash recovery has blocked this session's writes with `FENCED_SEQ`. The lock still has the old `JobId`, so there
	// is no new `holder` to report.
	if (lock.Seq === FENCED_SEQ) return { kind: "lost", why: "taken", record };
	if (isAdopted(id, lock.Token, lock.Turn)) return { kind: "adopt", record };
	if (lock.Token !== id.token || lock.Turn !== id.turn)
		return { kind: "lost", why: "taken", holder: holderOf(lock), record };
	if (lock.Seq === id.seq) return { kind: "mine", record, lock };
	if (lock.Seq > id.seq) return { kind: "superseded", record, lock };
	return { kind: "accept", record, lock };
}

/** Returns true if the record has an undecided trade or transaction, which blocks every write of data. */
export function isUnresolved(record: StoredRecord): boolean {
	return record.Pending !== undefined || record.Meta.PendingTransaction !== undefined;
}

/** The data for a write, and the names of the migrations that it has been through. */
export interface DataPart {
	readonly data: object;
	readonly migrations: ReadonlyArray<string>;
	/** The ids of messages that the data includes, and that may still be in the record's inbox. */
	readonly messages?: ReadonlyArray<string>;
}

/** The record change for a lock renewal or release, which leaves the data as it is. */
export const lockOnly: RecordChange = (record) => record;

function withPart(record: StoredRecord, { data, migrations, messages }: DataPart): StoredRecord {
	const { Meta } = messages !== undefined ? withoutMessages(record, messages) : record;
	return { ...record, Data: data, Meta: { ...Meta, Migrations: migrations } };
}

/** Returns the record change for a save. It is rejected while the record has an undecided trade or transaction. */
export function saving(part: DataPart): RecordChange {
	return (record) => (isUnresolved(record) ? "unresolved" : withPart(record, part));
}

/**
 * Returns the record change for a transaction that affects only this record, and so commits in one write. It stores the
 * transaction's `id`, by which a retry recognizes the write, and the game's id `once`.
 */
export function savingOnce(id: string, part: DataPart, once = id): RecordChange {
	return (record) => {
		if (hasId(record, id)) return "mine";
		if (isUnresolved(record)) return "unresolved";
		const saved = withPart(record, part);
		const ids = withId(withId(record.Meta.TransactionIds, id), once);
		return { ...saved, Meta: { ...saved.Meta, TransactionIds: ids } };
	};
}

/**
 * Returns the record change for phase one of a transaction. It stores the session's current data, and the new data as
 * `Pending`. A later load applies that if the transaction committed, and aborts it if it is undecided.
 */
export function preparing(pending: StoredPending, part: DataPart): RecordChange {
	return (record) => {
		if (record.Pending?.Id === pending.Id) return "mine";
		if (isUnresolved(record)) return "unresolved";
		return { ...withPart(record, part), Pending: pending };
	};
}

/** Returns true if the record's stored reference to a trade's journal equals `pointer`. */
export function isPointerTo(stored: StoredPointer | undefined, pointer: StoredPointer): boolean {
	return typeIs(stored, "table") && stored.Key === pointer.Key && stored.Token === pointer.Token;
}

/**
 * Returns the record change that prepares a trade's participant (step 2). It stores the current data and a pointer to
 * the journal, which every later load checks first. It is rejected if `Meta.RefusedTransaction` names this trade, even
 * after the journal is gone.
 */
export function preparingTrade(id: string, pointer: StoredPointer, part: DataPart): RecordChange {
	return (record) => {
		if (isPointerTo(record.Meta.PendingTransaction, pointer)) return "mine";
		if (record.Meta.RefusedTransaction === pointer.Token) return "refused";
		if (hasId(record, id)) return "duplicate";
		if (isUnresolved(record)) return "unresolved";
		const saved = withPart(record, part);
		return { ...saved, Meta: { ...saved.Meta, PendingTransaction: pointer } };
	};
}

/** A participant's data and transaction ids after a committed trade. Undefined for an aborted trade. */
export type TradeOutcome = { readonly data: unknown; readonly ids: ReadonlyArray<string> } | undefined;

/**
 * Returns the record change that ends a trade for one participant (step 4): it applies the outcome and removes the
 * pointer to the journal.
 *
 * After an abort, a record without the pointer is written too, so that the higher `Seq` blocks a delayed prepare. That
 * `Seq` also invalidates the session's logged changes, so the write saves the `prepared` data (rule T2.2).
 */
export function settlingTrade(pointer: StoredPointer, outcome: TradeOutcome, prepared?: DataPart): RecordChange {
	return (record) => {
		const points = isPointerTo(record.Meta.PendingTransaction, pointer);
		if (isUnresolved(record) && !points) return "unresolved";
		// If the record has this trade's id, an earlier try was already applied.
		if (outcome !== undefined && !points && hasId(record, outcome.ids[outcome.ids.size() - 1])) return "mine";
		if (outcome === undefined && !points && prepared !== undefined) return withPart(record, prepared);
		const { ids, data } = outcome ?? { ids: record.Meta.TransactionIds, data: record.Data };
		return { ...record, Data: data, Meta: { ...record.Meta, PendingTransaction: undefined, TransactionIds: ids } };
	};
}
