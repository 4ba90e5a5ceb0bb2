import { BatonError } from "../errors";
import { Result } from "../result";
import { Admission, AdmissionFacts, admissionOf, Admitted, RecordRules } from "./admission";
import { flushNumbersAfter, flushPositionOf } from "./flushNumbers";
import { DeliveryResult, withDelivered, withInbox } from "./inbox/inbox";
import { Claim } from "./ownership";
import { StoredLock, StoredRecord } from "./types";

/** One queued update of a lockless profile. */
export interface NumberedUpdate {
	/** The `stamp` of the first flush that included this update. Updates first sent together have the same number. */
	readonly number: number;
	/** Returns the validated and frozen data after this update, or an error. Pure. */
	readonly apply: (data: unknown) => Result<unknown>;
}

/** The input of {@link flush}. */
export interface FlushRequest extends AdmissionFacts, RecordRules {
	/** Identifies this server. `token` is the token for the lock that `lock` requests, or empty without `lock`. */
	readonly claim: Claim;
	/** Unix seconds by this server's wall clock. */
	readonly time: number;
	/** The key of this profile's entry in `Meta.Flushed`. Each opening of a lockless profile gets a new one. */
	readonly writer: string;
	/**
	 * This attempt's sequence number, higher than any that this writer has used, so that the record can skip updates
	 * that it already has.
	 */
	readonly stamp: number;
	/** All updates that are not acknowledged yet, oldest first. */
	readonly updates: ReadonlyArray<NumberedUpdate>;
	/** Returns a record's migrated and validated data, with its inbox messages applied. Pure. */
	readonly deliver: (record: StoredRecord) => Result<DeliveryResult>;
	/** If set, the write also takes a transaction lock. `expires` overrides its lifetime, in seconds. */
	readonly lock?: { readonly expires?: number };
	/**
	 * If true, removes `writer` from `Meta.Flushed`, because the profile is closing. All its flushes must be
	 * acknowledged, and it must send no more.
	 */
	readonly closes?: boolean;
}

/** An update that failed on the stored data. Only this update is dropped. */
export interface RefusedUpdate {
	/** Its index in `FlushRequest.updates`. */
	readonly index: number;
	readonly problem: BatonError;
}

/** The result of {@link flush} if it writes. */
export interface Flushed {
	readonly write: StoredRecord;
	/** The written data, validated and frozen. */
	readonly data: unknown;
	readonly refused: ReadonlyArray<RefusedUpdate>;
	/** The highest of this writer's sequence numbers that the record had applied before this write. */
	readonly before?: number;
	readonly admitted: Admitted;
}

/** The result of {@link flush} if it writes nothing. `record` is the stored record, if there is one. */
export type NotFlushed = { readonly write?: undefined; readonly record?: StoredRecord } & (
	| Exclude<Admission, Admitted | { readonly keep: "mine" }>
	/** The flush would change nothing: no new updates or messages, and no lock or `Pending` to add or remove. */
	| { readonly keep: "clean"; readonly data: unknown }
	/** An earlier attempt of this flush was already stored, so the caller holds the transaction lock. */
	| { readonly keep: "mine"; readonly data: unknown }
	/**
	 * `writer` is not in `Meta.Flushed`, and its first update's number is not above `Meta.FlushFloor` (`floor`), so it
	 * could be a late flush of a removed writer. Nothing was applied. Renumber the updates above `floor`.
	 */
	| { readonly keep: "renumber"; readonly floor: number }
	/** The stored data is invalid. */
	| { readonly keep: "refused"; readonly problem: BatonError }
);

export type FlushDecision = Flushed | NotFlushed;

/** Applies the updates with numbers higher than `above`, which the record does not include yet. */
function applied(data: unknown, above: number, updates: ReadonlyArray<NumberedUpdate>) {
	let current = data;
	let count = 0;
	const refused = new Array<RefusedUpdate>();
	updates.forEach((update, index) => {
		if (update.number <= above) return;
		count += 1;
		const outcome = update.apply(current);
		if (outcome.success) current = outcome.value;
		else refused.push({ index, problem: outcome.error });
	});
	return { data: current, count, refused };
}

function lockFor({ claim, time, lock }: FlushRequest, turn: number): StoredLock {
	const { jobId, token } = claim;
	return { JobId: jobId, Token: token, Turn: turn, Seq: 0, Time: time, Tx: true, Expires: lock?.expires };
}

/**
 * Applies a lockless profile's queued updates, applies or drops the `Pending` of a decided transaction, and removes a
 * lock that may be taken over. It can also lock the key for a transaction. That is the same write, so the transaction
 * reads exactly the data that it has locked.
 *
 * Safe to repeat or apply late: it never writes over a valid lock or an undecided commit, and it skips updates at or
 * below the writer's number in `Meta.Flushed` (rule 6.6). A transaction lock that arrives late is unused, and expires.
 */
export function flush(value: unknown, updatedTime: number | undefined, request: FlushRequest): FlushDecision {
	const admission = admissionOf(value, updatedTime, request, request);
	if (admission.keep === "mine") {
		const { record } = admission;
		// Do not apply inbox messages that arrived after the transaction took its lock, because they would change the
		// data that it has read.
		const own = request.deliver(withInbox(record, []));
		return own.success
			? { keep: "mine", data: own.value.data, record }
			: { keep: "refused", problem: own.error, record };
	}
	if (admission.keep !== undefined) return admission;
	const decision = onRecord(admission, request);
	if (decision.write !== undefined) return decision;
	return { ...decision, record: admission.from === "record" ? admission.record : undefined };
}

function onRecord(admitted: Admitted, request: FlushRequest): FlushDecision {
	const { claim, updates, writer, lock, migrations } = request;
	const { isSettled, took } = admitted;
	const { Meta: meta } = admitted.record;
	const position = flushPositionOf(meta, writer, updates[0]?.number);
	if ("floor" in position) return { keep: "renumber", floor: position.floor };
	const delivered = request.deliver(admitted.record);
	if (!delivered.success) return { keep: "refused", problem: delivered.error };
	const { data, taken } = delivered.value;
	const after = applied(data, position.above, updates);
	const before = meta.Flushed?.[writer];
	const closes = request.closes === true && before !== undefined;
	const isClean = after.count === 0 && taken.isEmpty();
	if (isClean && lock === undefined && !isSettled && took === undefined && !closes) return { keep: "clean", data };
	const turn = lock !== undefined ? meta.Turn + 1 : meta.Turn;
	const numbers = flushNumbersAfter(meta, {
		writer,
		stamp: after.count > 0 ? request.stamp : undefined,
		closes,
		now: claim.storeNow !== undefined ? claim.storeNow * 1000 : undefined,
	});
	const record = withDelivered(admitted.record, { data: after.data, taken });
	const written: StoredRecord = {
		...record,
		Lock: lock !== undefined ? lockFor(request, turn) : undefined,
		Meta: {
			...record.Meta,
			Turn: turn,
			Migrations: migrations,
			ReleasedToken: undefined,
			Flushed: numbers.Flushed,
			FlushFloor: numbers.FlushFloor,
		},
	};
	return { write: written, data: after.data, refused: after.refused, before, admitted };
}
