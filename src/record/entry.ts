import { deepClone } from "../util/deepClone";
import {
	formatOf,
	FoundElsewhere,
	importedFrom,
	ImportLegacy,
	LegacyKeyInfo,
	LegacyRules,
} from "../legacy/importLegacy";
import { compareMigrations } from "../data/migrations";
import { Claim, Ownership, ownershipOf } from "./ownership";
import { Decided, FENCED_SEQ, settleDecided, shapeOf } from "./shape";
import { countsFor, StoredTail, withTail } from "./tail";
import { receiptId, withAllIds } from "./transactionIds";
import { StoredLock, StoredMeta, StoredPending, StoredRecord } from "./types";

/** Why a load of a record would not work. */
export interface LoadProblem {
	/** The reason, as a sentence. */
	readonly text: string;
	/** The game's `check` or `fill` threw or yielded, so it has said nothing about the data. It may pass them a moment later. */
	readonly isUnsure?: boolean;
}

/** What a driver makes of stored values. */
export interface RecordRules extends LegacyRules {
	/** Data of a record that does not exist yet, storable. Undefined if only others know them: then they make it. */
	readonly defaults: unknown;
	/** Names of this server's migrations, in order. */
	readonly migrations: ReadonlyArray<string>;
	/** Why no load of this record would work; undefined if it would. Leaves the record as it is. */
	readonly problemOf?: (record: StoredRecord) => LoadProblem | undefined;
}

/** A trade whose journal was read: the data that it gives this record, or undefined where the record's own count. */
export interface ReadTrade {
	readonly token: string;
	readonly data?: unknown;
}

/** What whoever enters a record knows. All of it is fixed before the store is asked, so a second run decides alike. */
export interface Knowledge {
	/** Who enters, and what it knows of time and life. Left out by readers: no lock keeps them out. */
	readonly claim?: Claim;
	/** Transactions whose markers were asked, and which the record may carry as `Pending`. */
	readonly decided?: ReadonlyArray<Decided>;
	/** For readers: the trade whose journal was read. */
	readonly trade?: ReadTrade;
	/**
	 * Token of a lock of this server that nothing here owns, as it was just seen. It is named so that an acquire that
	 * lands late cannot take the lock of a session that began after it was sent.
	 */
	readonly takeOrphan?: string;
	/** Token of a trade's pointer that an operator gives up, since its journal is lost. */
	readonly abandons?: string;
	/** What the lock's holder had not saved when it stopped. Whoever takes the lock stores it. */
	readonly tail?: StoredTail;
	/** Whether a tail that this server's check refuses keeps the lock in place, for a server that accepts it. */
	readonly sparesTail?: boolean;
	/** What the old library has left of the user elsewhere. A record that is made begins with it. */
	readonly elsewhere?: FoundElsewhere;
	/** What the store has handed over with the value, for `importLegacy`. */
	readonly keyInfo?: LegacyKeyInfo;
	/** The data are about to be replaced, so their migrations do not matter. */
	readonly anyFormat?: boolean;
}

/** A lock that was taken from its holder, and why it could be. */
export interface TakenLock {
	readonly lock: StoredLock;
	readonly verdict: "orphan" | "stale" | "stopped" | "givenUp";
	/** Why the holder's tail was left out. */
	readonly refusedTail?: string;
	/** The record as the holder's tail has left it, if one was applied. */
	readonly recovered?: StoredRecord;
	/** Whether another version of the game may accept that tail. */
	readonly isRefusedHere?: true;
}

/** The record may be used. */
export interface Entered {
	readonly keep?: undefined;
	/** As decided transactions leave it; a new one of turn 0 where none was stored. */
	readonly record: StoredRecord;
	/** What was stored: this record, nothing, or a value of another kind. */
	readonly from: "record" | "nothing" | "other";
	/** Whether something was settled in it that is yet to be written. */
	readonly isSettled: boolean;
	/** The lock that a write takes away. */
	readonly took?: TakenLock;
	/** The holder of the other library's lock that the value was under. That holder is dead by its age. */
	readonly tookLegacy?: string;
}

/** What stands in the way of a record; `record` is what is stored, where that is a record. */
export type Obstacle = { readonly record?: StoredRecord } & (
	| {
			/** Somebody else has it. */
			readonly keep: "held";
			readonly lock: StoredLock;
			/** The lock might be old enough, but this server has no store time to tell. */
			readonly needsStoreTime: boolean;
			/** The lock is old enough, but its holder's presence is to be read first. */
			readonly needsPresence: boolean;
	  }
	/** A server on another library has it open. `needsStoreTime` as above. */
	| { readonly keep: "legacy"; readonly holder: string; readonly needsStoreTime: boolean }
	/** Nothing is stored, and the old library may have left data elsewhere: look there, and try again with them. */
	| { readonly keep: "elsewhere" }
	/** It is under a lock of this server that nothing here owns: try again with `takeOrphan`. */
	| { readonly keep: "orphan"; readonly lock: StoredLock }
	/** This server refuses the tail that goes with the lock. */
	| { readonly keep: "tail"; readonly lock: StoredLock; readonly reason: string }
	/** A transaction is undecided, as far as this server knows. */
	| { readonly keep: "pending"; readonly pending: StoredPending; readonly updatedTime?: number }
	/** A trade has to be finished first. `pointer` is as stored and may be malformed. */
	| { readonly keep: "pointer"; readonly pointer: unknown }
	/** `orphan`: it is also under a lock of this server that nothing here owns. */
	| {
			readonly keep: "outdated" | "mismatch";
			readonly stored: ReadonlyArray<string>;
			readonly orphan?: StoredLock;
	  }
	| { readonly keep: "invalid"; readonly reason: string }
);

/** What the record says of the asker: `mine`, its lock is the asker's; `released`, the asker's token was released. */
export type Entry =
	Entered | Obstacle | { readonly keep: "mine"; readonly record: StoredRecord } | { readonly keep: "released" };

/** A record that is yet to be made, or is made of a value of another kind. */
function made(
	value: unknown,
	updatedTime: number | undefined,
	why: string | undefined,
	rules: RecordRules,
	{ claim, elsewhere, keyInfo }: Knowledge,
): Entry {
	const fresh = (
		data: unknown,
		keeps?: Readonly<Record<string, unknown>>,
		ids?: ReadonlyArray<string>,
	): StoredRecord =>
		keepingOut(
			{ Data: data, Meta: { Turn: 0, Migrations: rules.migrations, TransactionIds: ids } },
			rules.importLegacy,
			keeps,
		);
	if (why === undefined) {
		const format = formatOf(rules.importLegacy);
		if (format?.find !== undefined) {
			if (elsewhere === undefined) return { keep: "elsewhere" };
			const { value: found } = elsewhere;
			const reason = `it is what ${format.library} has saved`;
			// The game's function may change the value in place, and the store may run this again.
			if (found !== undefined) return made(deepClone(found), undefined, reason, rules, {});
		}
		return { record: fresh(rules.defaults), from: "nothing", isSettled: false };
	}
	const imported = importedFrom(value, why, rules, keyInfo);
	if (imported.data === undefined) return { keep: "invalid", reason: imported.reason };
	const { data, lock, keeps, purchaseIds = [] } = imported;
	const ids = purchaseIds.isEmpty() ? undefined : withAllIds(undefined, purchaseIds.map(receiptId));
	const entered: Entered = { record: fresh(data, keeps, ids), from: "other", isSettled: false };
	if (lock === undefined || claim === undefined) return entered;
	const { storeNow, hasStoreTime, anyLock } = claim;
	const age = storeNow !== undefined && updatedTime !== undefined ? storeNow - updatedTime : undefined;
	if ((age !== undefined && age > lock.deadAfterSeconds) || anyLock === true) {
		return { ...entered, tookLegacy: lock.holder };
	}
	return { keep: "legacy", holder: lock.holder, needsStoreTime: hasStoreTime && age === undefined };
}

/** A new record with the messages that have come before it. */
function withEarlyMessages(record: StoredRecord, placeholder: StoredMeta | undefined): StoredRecord {
	if (placeholder === undefined) return record;
	return { ...record, Meta: { ...record.Meta, Inbox: placeholder.Inbox, MessageIds: placeholder.MessageIds } };
}

/** A record, and the lock that a write of it takes away; no lock where there is none, or it is the asker's. */
interface Taken {
	readonly record: StoredRecord;
	readonly took?: TakenLock;
}

/**
 * Why no load would work with `newest`, although one would with `record`. A check that has thrown or yielded refuses
 * nothing: the difference may be minutes of play. Pure.
 */
export function refusalOf(
	record: StoredRecord,
	newest: StoredRecord,
	problemOf: RecordRules["problemOf"],
): string | undefined {
	const problem = newest !== record ? problemOf?.(newest) : undefined;
	const isRefused = problem !== undefined && problem.isUnsure !== true && problemOf?.(record) === undefined;
	return isRefused ? problem.text : undefined;
}

/**
 * What a write by this ownership makes of the record: the tail goes with the lock. If no load would work because of the
 * tail, and only because of it, the tail is left out. Nobody was told that it was saved, and the player has to get in.
 * Pure.
 */
export function withTaken(
	record: StoredRecord,
	owner: Ownership,
	tail: StoredTail | undefined,
	problemOf: RecordRules["problemOf"],
): Taken {
	if (owner.verdict === "free" || owner.verdict === "mine" || owner.verdict === "held") return { record };
	const took: TakenLock = { lock: owner.lock, verdict: owner.verdict };
	const newest = withTail(record, owner.lock, tail);
	if (newest === record && countsFor(tail, owner.lock)) {
		return {
			record,
			took: { ...took, refusedTail: "the record was edited under the lock, and the changes no longer fit it" },
		};
	}
	const refusedTail = refusalOf(record, newest, problemOf);
	if (refusedTail !== undefined) return { record, took: { ...took, refusedTail, isRefusedHere: true } };
	const isRecovered = newest !== record || owner.lock.Seq === FENCED_SEQ;
	return { record: newest, took: isRecovered ? { ...took, recovered: newest } : took };
}

/** The record without the pointer of a trade that was read or is given up; undefined if another pointer is there. */
function withoutPointer(record: StoredRecord, { trade, abandons }: Knowledge): StoredRecord | undefined {
	const pointer = record.Meta.PendingTransaction as unknown;
	if (pointer === undefined) return record;
	const token = typeIs(pointer, "table") ? (pointer as { Token?: unknown }).Token : undefined;
	if (token === undefined || (token !== abandons && token !== trade?.token)) return undefined;
	const data = token === trade?.token ? trade.data : undefined;
	return { ...record, Data: data ?? record.Data, Meta: { ...record.Meta, PendingTransaction: undefined } };
}

/**
 * The entry rule: the one answer to "may this record be used, and if not, what stands in the way", for loads, flushes
 * and reads alike. `updatedTime` is the record's last write in Unix seconds on the store's clock. Pure; does not yield.
 */
export function entryOf(value: unknown, updatedTime: number | undefined, rules: RecordRules, known: Knowledge): Entry {
	const { claim } = known;
	const shape = shapeOf(value);
	if (shape.kind === "other") return made(value, updatedTime, shape.reason, rules, known);
	if (shape.kind === "nothing") {
		const entry = made(undefined, updatedTime, undefined, rules, known);
		return entry.keep === undefined
			? { ...entry, record: withEarlyMessages(entry.record, shape.placeholder) }
			: entry;
	}
	const settled = settleDecided(shape.record, known.decided);
	// A record of before the driver knew of the other library is kept from that library from its next write on.
	const record = keepingOut(settled, rules.importLegacy);
	const { Lock } = record;
	const owner: Ownership =
		claim !== undefined && Lock !== undefined ? ownershipOf(Lock, updatedTime, claim) : { verdict: "free" };
	if (owner.verdict === "mine") return { keep: "mine", record };
	if (claim !== undefined && record.Meta.ReleasedToken === claim.token) return { keep: "released" };
	const { Migrations } = record.Meta;
	const { anyFormat = false } = known;
	const format = anyFormat ? "same" : compareMigrations(Migrations, rules.migrations);
	if (format === "outdated" || format === "mismatch") {
		const orphan = owner.verdict === "orphan" ? owner.lock : undefined;
		return { keep: format, stored: Migrations, orphan, record };
	}
	if (owner.verdict === "held") {
		const { lock, needsStoreTime = false, needsPresence = false } = owner;
		return { keep: "held", lock, needsStoreTime, needsPresence, record };
	}
	if (owner.verdict === "orphan" && owner.lock.Token !== known.takeOrphan) {
		return { keep: "orphan", lock: owner.lock, record };
	}
	if (record.Pending !== undefined) return { keep: "pending", pending: record.Pending, updatedTime, record };
	const free = withoutPointer(record, known);
	if (free === undefined) return { keep: "pointer", pointer: record.Meta.PendingTransaction, record };
	const { record: newest, took } = withTaken(free, owner, known.tail, rules.problemOf);
	if (took?.isRefusedHere === true && known.sparesTail === true && !anyFormat)
		return { keep: "tail", lock: took.lock, reason: took.refusedTail!, record };
	const { Migrations: names } = newest.Meta;
	const newestFormat = anyFormat || names === Migrations ? format : compareMigrations(names, rules.migrations);
	if (newestFormat === "outdated" || newestFormat === "mismatch")
		return { keep: newestFormat, stored: names, record };
	return { record: newest, from: "record", isSettled: settled !== shape.record, took };
}

/**
 * The record with what keeps servers on the old library away from it, where the driver has such a format and the record
 * does not carry it yet. `keeps` are fields that its old form had. Pure.
 */
export function keepingOut(
	record: StoredRecord,
	importLegacy: ImportLegacy<unknown> | undefined,
	keeps: Readonly<Record<string, unknown>> = {},
): StoredRecord {
	const { library, keepOut, find } = formatOf(importLegacy) ?? {};
	if (find !== undefined && record.Meta.ImportsMissing !== true) {
		return keepingOut({ ...record, Meta: { ...record.Meta, ImportsMissing: true } }, importLegacy, keeps);
	}
	if (keepOut === undefined || record.Meta.KeepsOut === library) return record;
	const { Lock, Pending, Meta } = record;
	// Set even if undefined: otherwise the old library's field of the same name would stay.
	return { ...keepOut, ...keeps, ...record, Lock, Pending, Meta: { ...Meta, KeepsOut: library } };
}

/** Everything an acquisition goes by. */
export interface AcquireRequest extends Knowledge, RecordRules {
	/** Who asks, under a token made for this acquisition alone. */
	readonly claim: Claim;
	/** Unix seconds by this server's wall clock. */
	readonly time: number;
	/** Whether this server provably beats; undefined where it does not beat at all. */
	readonly presence?: boolean;
}

/** The lock was written. */
export interface Acquired {
	readonly write: StoredRecord;
	readonly entered: Entered;
}

export type AcquireDecision = Acquired | ({ readonly write?: undefined } & Exclude<Entry, Entered>);

/** Under a fresh lock no write has been numbered yet. */
const FIRST_SEQ = 0;

/**
 * Takes the session lock of a record, or makes the record. Data and migrations of a record that is there stay as
 * stored: migrations run in memory, and the first save writes their result.
 *
 * Harmless when it crashes, runs again or lands late, since its token is used only once. A second run finds the token
 * in the lock and writes nothing. A run after the release finds it in `ReleasedToken`. A write that lands after its load has
 * failed opens a new turn, in which no older write can land. This server then clears the unused lock.
 */
export function acquire(value: unknown, updatedTime: number | undefined, request: AcquireRequest): AcquireDecision {
	const { claim, time, presence } = request;
	const entry = entryOf(value, updatedTime, request, request);
	if (entry.keep !== undefined) return entry;
	const { record } = entry;
	const turn = record.Meta.Turn + 1;
	const lock = { JobId: claim.jobId, Token: claim.token, Turn: turn, Seq: FIRST_SEQ, Time: time, Presence: presence };
	const meta = { ...record.Meta, Turn: turn, ReleasedToken: undefined };
	return { write: { ...record, Lock: lock, Meta: meta }, entered: entry };
}
