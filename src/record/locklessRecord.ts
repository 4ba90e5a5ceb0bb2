import { DecidedTx, settleDecided, shapeOf } from "./shape";
import { hasId, withAllIds } from "./transactionIds";
import { StoredLock, StoredPending, StoredRecord } from "./types";
import { DataPart } from "./write";

/** Identifies a transaction's lock on a lockless key. */
export interface TxLock {
	readonly token: string;
	/** The record's count of lock acquisitions (`Lock.Turn`) when this lock was taken. */
	readonly turn: number;
}

/** The result of a transaction's write to a lockless key. */
export type LocklessDecision =
	| { readonly write: StoredRecord }
	/** An earlier try of this write was already stored, which counts as success. */
	| { readonly write?: undefined; readonly keep: "mine" }
	/** The transaction no longer holds the lock. `holder` is the current lock, if any. */
	| { readonly write?: undefined; readonly keep: "lost"; readonly holder?: StoredLock };

/** Returns the record if the transaction still holds its lock, and the `lost` decision otherwise. */
function underOurs(value: unknown, { token, turn }: TxLock): { readonly record: StoredRecord } | LocklessDecision {
	const shape = shapeOf(value);
	if (shape.kind !== "record") return { keep: "lost" };
	const { record } = shape;
	const { Lock } = record;
	if (Lock?.Token === token && Lock.Turn === turn) return { record };
	return { keep: "lost", holder: Lock };
}

/**
 * Removes the lock and stores its token in `ReleasedToken`, so that late writes and a late acquire find it released.
 */
function unlocked(record: StoredRecord, token: string): StoredRecord {
	return { ...record, Lock: undefined, Meta: { ...record.Meta, ReleasedToken: token } };
}

/**
 * Phase one of a transaction on a lockless key: stores the new data as `Pending` and releases the lock, in one write.
 *
 * Safe to repeat or apply late: it needs the lock that it releases, and readers apply `Pending` only if the transaction
 * committed.
 */
export function prepareLockless(
	value: unknown,
	request: TxLock & { readonly pending: StoredPending },
): LocklessDecision {
	const { pending, token } = request;
	const shape = shapeOf(value);
	if (shape.kind === "record" && shape.record.Pending?.Id === pending.Id) return { keep: "mine" };
	const ours = underOurs(value, request);
	if ("keep" in ours || "write" in ours) return ours;
	return { write: { ...unlocked(ours.record, token), Pending: pending } };
}

/**
 * Commits a transaction that changes only this key, in a single write. It stores the data and releases the lock. It
 * also stores the transaction's id, by which a retry recognizes the write.
 *
 * Safe to repeat or apply late: it needs the lock that it releases.
 */
export function writeAloneLockless(
	value: unknown,
	request: TxLock & { readonly id: string; readonly names?: ReadonlyArray<string>; readonly part: DataPart },
): LocklessDecision {
	const { id, names = [], part, token } = request;
	const shape = shapeOf(value);
	if (shape.kind === "record" && hasId(shape.record, id)) return { keep: "mine" };
	const ours = underOurs(value, request);
	if ("keep" in ours || "write" in ours) return ours;
	const record = unlocked(ours.record, token);
	const TransactionIds = withAllIds(record.Meta.TransactionIds, [id, ...names]);
	return {
		write: { ...record, Data: part.data, Meta: { ...record.Meta, Migrations: part.migrations, TransactionIds } },
	};
}

/**
 * Releases the lock of a key that the transaction has read but not changed. Success proves that the transaction held
 * the lock until now, so the data that it read is still current.
 *
 * Safe to repeat or apply late: it needs the lock that it releases, and a second run finds it in `ReleasedToken`.
 */
export function confirmLockless(value: unknown, lock: TxLock): LocklessDecision {
	const shape = shapeOf(value);
	const record = shape.kind === "record" ? shape.record : undefined;
	const { ReleasedToken, Turn } = record?.Meta ?? {};
	if (record !== undefined && record.Lock === undefined && ReleasedToken === lock.token && Turn === lock.turn)
		return { keep: "mine" };
	const ours = underOurs(value, lock);
	if ("keep" in ours || "write" in ours) return ours;
	return { write: unlocked(ours.record, lock.token) };
}

/**
 * The result of {@link endLockless}. In both cases, the record no longer has the transaction's lock or prepared data.
 */
export type EndDecision = { readonly write: StoredRecord } | { readonly write?: undefined; readonly keep: "done" };

/**
 * Removes a transaction's lock from a lockless key, and its `Pending` if it was `aborted`. If the record is unlocked,
 * it stores the token in `ReleasedToken`, so that a late acquire writes nothing. The data stays unchanged.
 *
 * Safe to repeat or apply late: it touches only what has this transaction's token or id.
 */
export function endLockless(
	value: unknown,
	{ token, aborted }: { readonly token: string; readonly aborted?: DecidedTx },
): EndDecision {
	const shape = shapeOf(value);
	if (shape.kind !== "record") return { keep: "done" };
	const record = settleDecided(shape.record, aborted !== undefined ? [aborted] : []);
	const isOurs = record.Lock?.Token === token;
	if (isOurs || (record.Lock === undefined && record.Meta.ReleasedToken !== token && record.Pending === undefined)) {
		return { write: unlocked(record, token) };
	}
	return record === shape.record ? { keep: "done" } : { write: record };
}
