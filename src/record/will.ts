import { TAILS } from "../util/timing";
import { RecordRules, refusalOf } from "./entry";
import { Claim, ownershipOf, proofOf } from "./ownership";
import { Decided, FENCED_SEQ, settleDecided, shapeOf } from "./shape";
import { packPending } from "./sharedPending";
import { countsFor, StoredTail, withTail } from "./tail";
import { StoredPointer, StoredRecord } from "./types";
import { isPointerTo } from "./write";

/** How a trade has ended for one record. */
export interface EndedTrade {
	readonly pointer: StoredPointer;
	/** Given if it is committed, and not settled for this record. */
	readonly entry?: { readonly Data: unknown; readonly Seen?: ReadonlyArray<string> };
}

/** What is known of the commit that a participant's record carries. */
export interface OldCommit {
	readonly decided?: ReadonlyArray<Decided>;
	readonly trade?: EndedTrade;
	readonly isJournalGone?: boolean;
}

/** Everything that the prepare of a will goes by. */
export interface WillRequest extends OldCommit, Pick<RecordRules, "problemOf"> {
	readonly id: string;
	readonly jobId: string;
	/** The participant's tail, with its bequest. */
	readonly tail: StoredTail;
	readonly claim: Claim;
	/** Whether the holder has provably stopped. Otherwise it is only silent, and its locks go by their age. */
	readonly isStopped: boolean;
}

export type WillDecision =
	| { readonly write: StoredRecord }
	/** `never`: the record cannot take its bequest. `held`: not yet. `lapsed`: the holder may be back. */
	| { readonly write?: undefined; readonly keep: "prepared" | "never" | "held" | "lapsed"; readonly isFinal?: true }
	/** This server's `check` or migrations reject the result. Another version of the game may accept it. */
	| { readonly write?: undefined; readonly keep: "refused"; readonly reason: string }
	/** The old commit has to be decided first. */
	| { readonly write?: undefined; readonly keep: "pending"; readonly id: string }
	| { readonly write?: undefined; readonly keep: "pointer"; readonly pointer: unknown };

const NEVER: WillDecision = { keep: "never", isFinal: true };

/**
 * Phase one of a will (rule E19): the record gets what a load would make of it without the will, and its bequest as
 * `Pending`. The lock stays, so that other takers find the will, but its number fences the holder off.
 *
 * Harmless when it crashes, runs again or lands late: it needs the holder's lock with a number that the will counts for,
 * and whoever meets the `Pending` asks a marker that is never removed.
 */
export function prepareWill(value: unknown, heldTime: number | undefined, request: WillRequest): WillDecision {
	const { id, jobId, tail, claim, trade, problemOf } = request;
	const shape = shapeOf(value);
	if (shape.kind !== "record") return NEVER;
	if (shape.record.Pending?.Id === id) return { keep: "prepared" };
	const record = settleDecided(shape.record, request.decided);
	const { Lock, Pending, Meta } = record;
	const bequest = tail.N;
	if (Lock?.JobId !== jobId || bequest === undefined || !countsFor(bequest, Lock)) return NEVER;
	if (claim.holds?.() === false) return { keep: "lapsed" };
	// It takes no lock that a load could not.
	const evidence = { silentToken: Lock.Token, stoppedProof: request.isStopped ? proofOf(Lock) : undefined };
	if (ownershipOf(Lock, heldTime, { ...claim, ...evidence }).verdict === "held") return { keep: "held" };
	if (Pending !== undefined) return { keep: "pending", id: Pending.Id };
	const pointer = Meta.PendingTransaction;
	if (pointer !== undefined && (trade === undefined || !isPointerTo(pointer, trade.pointer)))
		return request.isJournalGone === true ? NEVER : { keep: "pointer", pointer };
	const [newest, willed] = [withTail(record, Lock, tail), withTail(record, Lock, bequest)];
	// The patches no longer fit if somebody has edited the record under the lock.
	if (willed === record || (newest === record && countsFor(tail, Lock))) return NEVER;
	const before = pointer !== undefined ? afterTrade(newest, trade!) : newest;
	const reason = refusalOf(record, before, problemOf) ?? refusalOf(record, willed, problemOf);
	if (reason !== undefined) return { keep: "refused", reason };
	const parts = packPending({ migrations: willed.Meta.Migrations, names: bequest.Ids ?? [] });
	// Without `Expires`, a lockless fetch would abort a will that has to wait for more than a minute.
	const prepared = { Id: id, Data: willed.Data, JobId: jobId, Expires: TAILS.refused, ...parts };
	return { write: { ...before, Pending: prepared, Lock: { ...Lock, Seq: FENCED_SEQ } } };
}

function afterTrade(record: StoredRecord, { entry }: EndedTrade): StoredRecord {
	const { Data, Seen } = entry ?? { Data: record.Data, Seen: record.Meta.TransactionIds };
	return { ...record, Data, Meta: { ...record.Meta, PendingTransaction: undefined, TransactionIds: Seen } };
}
