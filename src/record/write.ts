import { LockHolder } from "../errors";
import { withoutMessages } from "./inbox/inbox";
import { Decided, FENCED_SEQ, settleDecided, shapeOf } from "./shape";
import { hasId, withId } from "./transactionIds";
import { StoredLock, StoredMeta, StoredPending, StoredPointer, StoredRecord } from "./types";

/** One write of one session, whatever it changes. */
export interface WriteRequest extends WriteId {
	/** Unix seconds by this server's wall clock. */
	readonly time: number;
	/** Whether this server provably beats; undefined where it does not beat at all. */
	readonly presence?: boolean;
	/** Whether the write gives up the lock. */
	readonly releases?: boolean;
}

/** Why a write under a session lock changes nothing, although its lock is there. */
export type Refusal =
	/** The record has it already. */
	| "mine"
	/** Another trade or transaction is on the record, undecided. */
	| "unresolved"
	/** Recovery has ruled the trade's prepare out: the journal's decision was made without it. */
	| "refused"
	/** The record has seen a trade of this id committed. */
	| "duplicate"
	/** The game has changed its tables since the data were taken. */
	| "behind";

/** What a write does to the record that it may change. Pure. */
export type Body = (record: StoredRecord) => StoredRecord | Refusal;

/** Why a write left the record as it is. */
export type Kept =
	/** `seq` is the number of the lock's last write, which may be an earlier one than this. */
	| { readonly keep: Refusal; readonly seq?: number }
	/** A later write of this session has landed. */
	| { readonly keep: "superseded" }
	/** The lock is no longer this session's. `record` is what is stored, where that is a record. */
	| { readonly keep: "lost"; readonly why: LostReason; readonly holder?: LockHolder; readonly record?: StoredRecord };

/** Why, and to whom, a lock was lost. */
export type Lost = Pick<Extract<Kept, { readonly keep: "lost" }>, "why" | "holder">;

export type WriteDecision = { readonly write: StoredRecord } | ({ readonly write?: undefined } & Kept);

/**
 * The one way in which a record is changed under its session lock: the fence first, then what `body` makes of the
 * record, then the lock with the write's number, or no lock and the stamp of the release. All that `body` does not
 * change stays as stored.
 *
 * Harmless when it crashes, runs again or lands late: it changes only a record under its own token and turn and with a
 * lower number, or under the lock that it adopts, which is then gone. So it lands once, never over a later write of the
 * session, and never in another session.
 */
export function writeUnderLock(value: unknown, request: WriteRequest, body: Body): WriteDecision {
	const { token, turn, seq, time, presence, releases, adopts } = request;
	const standing = standingOf(value, request);
	switch (standing.kind) {
		case "lost":
			return { keep: "lost", why: standing.why, holder: standing.holder, record: standing.record };
		case "released":
			return releases === true ? { keep: "mine" } : { keep: "lost", why: "unlocked", record: standing.record };
		case "superseded":
			return { keep: "superseded" };
		case "mine":
			// A release leaves no lock, so the number was used by another write.
			return releases === true ? { keep: "superseded" } : { keep: "mine", seq };
		case "accept":
		case "adopt": {
			const changed = body(standing.record);
			const storedSeq = standing.kind === "accept" ? standing.lock.Seq : undefined;
			if (typeIs(changed, "string")) return { keep: changed, seq: storedSeq };
			const held =
				standing.kind === "accept" ? standing.lock : { JobId: adopts!.jobId, Token: token, Turn: turn };
			return {
				write: {
					...changed,
					Lock: releases === true ? undefined : { ...held, Seq: seq, Time: time, Presence: presence },
					// An adoption raises the turn. So no earlier write or adoption can land after it.
					Meta: stamped(changed.Meta, turn, releases === true ? token : undefined),
				},
			};
		}
	}
}

/** Most writes find both there already. */
function stamped(meta: StoredMeta, Turn: number, ReleasedToken: string | undefined): StoredMeta {
	const isThere = meta.Turn === Turn && meta.ReleasedToken === ReleasedToken;
	return isThere ? meta : { ...meta, Turn, ReleasedToken };
}

/** A session's lock as its server knows it. */
export interface KnownLock {
	readonly token: string;
	/** The lock's turn, as acquired. */
	readonly turn: number;
	/** Number of the last write under it that was answered; left out where none was. */
	readonly answered?: number;
}

/** Names one write of one session. */
export interface WriteId extends KnownLock {
	/** One higher than that of this session's last attempt, answered or not. */
	readonly seq: number;
	/** Set until the first write under an adopted token is answered. */
	readonly adopts?: Adoption;
	/** The transactions of this profile that are decided and that its record may still carry as `Pending`. */
	readonly decided?: ReadonlyArray<Decided>;
}

/**
 * The session goes on from an earlier one of this server under a fresh token, which its first write brings to the
 * record: that write may find the earlier session's lock, or its release, and nothing later.
 */
export interface Adoption {
	readonly jobId: string;
	/** The earlier session's lock, and those of adoptions since that were never answered. */
	readonly from: ReadonlyArray<KnownLock>;
}

/**
 * How a session's write stands to what is stored: `accept` it; `adopt`, accept it as the first one under the fresh
 * token of an adoption; `mine`, this very write has landed; `superseded`, a later write of the session has; `released`,
 * the session's release has; or the lock is `lost`: to `holder`, where somebody has it, or with the whole record
 * (`gone`), or under a value that is no record (`invalid`). `record` is as the decided transactions leave it: whatever
 * is written clears them.
 */
export type Standing =
	| { readonly kind: "accept" | "mine" | "superseded"; readonly record: StoredRecord; readonly lock: StoredLock }
	| { readonly kind: "adopt"; readonly record: StoredRecord }
	| { readonly kind: "released"; readonly record: StoredRecord }
	| {
			readonly kind: "lost";
			readonly why: LostReason;
			readonly holder?: LockHolder;
			readonly record?: StoredRecord;
	  };

/** Who or what took the lock away. `restored`: somebody has put an earlier version of the record back. */
export type LostReason = "taken" | "unlocked" | "gone" | "invalid" | "restored";

/** The lock's holder in the form of an error's details. */
export function holderOf(lock: StoredLock): LockHolder {
	return { jobId: lock.JobId, token: lock.Token, time: lock.Time };
}

/**
 * Whether the record is older than what the session has seen stored. While a record lives, its turn and the number of a
 * lock's last write only grow. So somebody outside of Baton has put an earlier version back. Pure.
 */
function isPutBack({ Lock, Meta }: StoredRecord, id: WriteId): boolean {
	const earlier = id.adopts?.from;
	// The first lock was taken for certain; whether an adoption has landed is not known yet.
	if (Meta.Turn < (earlier?.[0] ?? id).turn) return true;
	if (Lock === undefined) return false;
	return isOlder(Lock, id) || earlier?.some((known) => isOlder(Lock, known)) === true;
}

/** Whether a lock is a known one before its last answered write. */
function isOlder({ Token, Turn, Seq }: StoredLock, { token, turn, answered = 0 }: KnownLock): boolean {
	return Seq < answered && Token === token && Turn === turn;
}

/** Whether a session goes on from the lock of this token and turn. */
function isAdopted({ adopts }: WriteId, token: string | undefined, turn: number): boolean {
	if (adopts === undefined) return false;
	return adopts.from.some((earlier) => earlier.token === token && earlier.turn === turn);
}

/**
 * The fence of every write under a session lock: it takes place only where the stored lock has its token and turn and
 * a lower number, or has those of the session that it adopts. Nothing is written over an earlier version that somebody has
 * put back. Pure; does not yield.
 */
export function standingOf(value: unknown, id: WriteId): Standing {
	const shape = shapeOf(value);
	if (shape.kind === "nothing") return { kind: "lost", why: "gone" };
	if (shape.kind === "other") return { kind: "lost", why: "invalid" };
	const record = settleDecided(shape.record, id.decided);
	const lock = record.Lock;
	const { ReleasedToken, Turn } = record.Meta;
	if (isPutBack(record, id)) {
		// Nobody has had this record: it was made after the other one was removed, by a message for example.
		if (Turn === 0) return { kind: "lost", why: "gone", record };
		return { kind: "lost", why: "restored", holder: lock !== undefined ? holderOf(lock) : undefined, record };
	}
	if (lock === undefined) {
		if (ReleasedToken === id.token && Turn === id.turn) return { kind: "released", record };
		return isAdopted(id, ReleasedToken, Turn)
			? { kind: "adopt", record }
			: { kind: "lost", why: "unlocked", record };
	}
	// A fenced lock names the server that has lost it, and not the taker.
	if (lock.Seq === FENCED_SEQ) return { kind: "lost", why: "taken", record };
	if (isAdopted(id, lock.Token, lock.Turn)) return { kind: "adopt", record };
	if (lock.Token !== id.token || lock.Turn !== id.turn)
		return { kind: "lost", why: "taken", holder: holderOf(lock), record };
	if (lock.Seq === id.seq) return { kind: "mine", record, lock };
	if (lock.Seq > id.seq) return { kind: "superseded", record, lock };
	return { kind: "accept", record, lock };
}

/** Whether the record carries a trade's or transaction's undecided outcome, which no write of data may pass over. */
export function isUnresolved(record: StoredRecord): boolean {
	return record.Pending !== undefined || record.Meta.PendingTransaction !== undefined;
}

/** The game's data with the names of the migrations that they have been through. */
export interface DataPart {
	readonly data: object;
	readonly migrations: ReadonlyArray<string>;
	/** Ids of the messages whose effect the data have and that may still wait in the record. */
	readonly messages?: ReadonlyArray<string>;
}

/** Changes the lock alone. */
export const lockOnly: Body = (record) => record;

function withPart(record: StoredRecord, { data, migrations, messages }: DataPart): StoredRecord {
	const { Meta } = messages !== undefined ? withoutMessages(record, messages) : record;
	return { ...record, Data: data, Meta: { ...Meta, Migrations: migrations } };
}

/** A save: the data. Refused while a trade or transaction is unresolved. */
export function saving(part: DataPart): Body {
	return (record) => (isUnresolved(record) ? "unresolved" : withPart(record, part));
}

/**
 * A transaction that changes this record alone, in one write without a marker: the data, and the transaction's id, by
 * which the write recognizes itself however late it is looked for. `once` is what the game calls the transaction.
 */
export function savingOnce(id: string, part: DataPart, once = id): Body {
	return (record) => {
		if (hasId(record, id)) return "mine";
		if (isUnresolved(record)) return "unresolved";
		const saved = withPart(record, part);
		const ids = withId(withId(record.Meta.TransactionIds, id), once);
		return { ...saved, Meta: { ...saved.Meta, TransactionIds: ids } };
	};
}

/**
 * Phase one of a transaction: the prepared outcome beside the session's current data. Whoever meets the `Pending` asks
 * the marker, which says `aborted` where nobody has committed.
 */
export function preparing(pending: StoredPending, part: DataPart): Body {
	return (record) => {
		if (record.Pending?.Id === pending.Id) return "mine";
		if (isUnresolved(record)) return "unresolved";
		return { ...withPart(record, part), Pending: pending };
	};
}

/** Whether a record's pointer is this one. */
export function isPointerTo(stored: StoredPointer | undefined, pointer: StoredPointer): boolean {
	return typeIs(stored, "table") && stored.Key === pointer.Key && stored.Token === pointer.Token;
}

/**
 * Writes 2 and 3 of a trade: stores the participant's current data and points the record at the journal. Whoever loads
 * the record asks the journal first. One that recovery has ruled out writes nothing, also when the journal is gone.
 */
export function preparingTrade(id: string, pointer: StoredPointer, part: DataPart): Body {
	return (record) => {
		if (isPointerTo(record.Meta.PendingTransaction, pointer)) return "mine";
		if (record.Meta.RefusedTransaction === pointer.Token) return "refused";
		if (hasId(record, id)) return "duplicate";
		if (isUnresolved(record)) return "unresolved";
		const saved = withPart(record, part);
		return { ...saved, Meta: { ...saved.Meta, PendingTransaction: pointer } };
	};
}

/** How a trade went for one participant: the data and ids that it gets, or undefined where the trade is off. */
export type TradeOutcome = { readonly data: unknown; readonly ids: ReadonlyArray<string> } | undefined;

/**
 * Writes 5 and 6 of a trade: ends it on a participant's record. On an abort the data stay as prepared. A record that
 * never got its pointer is written all the same: the higher number keeps a late prepare off. It also ends the range of the
 * tail, so it stores what was to be `prepared` (rule T2.2). The decision is durable before this is sent, so whoever comes
 * first writes the same outcome.
 */
export function settlingTrade(pointer: StoredPointer, outcome: TradeOutcome, prepared?: DataPart): Body {
	return (record) => {
		const points = isPointerTo(record.Meta.PendingTransaction, pointer);
		if (isUnresolved(record) && !points) return "unresolved";
		// The newest id is that of this trade, so an earlier try has landed.
		if (outcome !== undefined && !points && hasId(record, outcome.ids[outcome.ids.size() - 1])) return "mine";
		if (outcome === undefined && !points && prepared !== undefined) return withPart(record, prepared);
		const { ids, data } = outcome ?? { ids: record.Meta.TransactionIds, data: record.Data };
		return { ...record, Data: data, Meta: { ...record.Meta, PendingTransaction: undefined, TransactionIds: ids } };
	};
}
