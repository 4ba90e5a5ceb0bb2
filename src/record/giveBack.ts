import { AdmissionFacts, admissionOf, RecordRules } from "./admission";
import { shapeOf } from "./shape";
import { StoredRecord } from "./types";

/** The input of {@link giveBack}. */
export interface GiveBackRequest {
	/** The lock token of the failed load. */
	readonly token: string;
	/**
	 * Set if it is unknown whether the load's write was applied. If no record exists, one is created with these rules
	 * and with `token` as its `ReleasedToken`, so that the load's write changes nothing if it arrives later.
	 */
	readonly fresh?: RecordRules & Pick<AdmissionFacts, "elsewhere" | "keyInfo">;
}

/** The result of {@link giveBack}. `cleared` is true if the write removes a lock, and does not only store the token. */
export type GiveBackDecision =
	| { readonly write: StoredRecord; readonly cleared: boolean }
	| { readonly write?: undefined; readonly keep: "done" | "notThere" };

/**
 * Returns the record that the failed load would have created, with its lock already released. Undefined if it would
 * create none.
 */
function released(
	value: unknown,
	token: string,
	rules: RecordRules & Pick<AdmissionFacts, "elsewhere" | "keyInfo">,
): StoredRecord | undefined {
	// Use an identity that can take no lock, so that a value that the old library has locked stays unchanged.
	const nobody = { jobId: "", token: "", hasStoreTime: false, wallNow: 0, ttlSeconds: math.huge, skewSeconds: 0 };
	const admission = admissionOf(value, undefined, rules, {
		claim: nobody,
		elsewhere: rules.elsewhere,
		keyInfo: rules.keyInfo,
	});
	if (admission.keep !== undefined) return undefined;
	const { record } = admission;
	return { ...record, Meta: { ...record.Meta, Turn: 1, ReleasedToken: token } };
}

function withoutLock(record: StoredRecord, token: string): GiveBackDecision {
	const write: StoredRecord = { ...record, Lock: undefined, Meta: { ...record.Meta, ReleasedToken: token } };
	return { write, cleared: record.Lock !== undefined };
}

/**
 * Releases the lock of a failed load, identified by its token alone. If the record is unlocked, it still stores the
 * token in `ReleasedToken`, so that a delayed attempt to lock writes nothing. The data and any commit stay unchanged.
 *
 * Safe to repeat or apply late: no other load has this token, and a second run finds it released.
 */
export function giveBack(value: unknown, { token, fresh }: GiveBackRequest): GiveBackDecision {
	const shape = shapeOf(value);
	if (shape.kind !== "record") {
		const write = fresh !== undefined ? released(value, token, fresh) : undefined;
		return write !== undefined ? { write, cleared: false } : { keep: "notThere" };
	}
	const { Lock, Meta } = shape.record;
	if (Lock !== undefined && Lock.Token !== token) return { keep: "notThere" };
	if (Lock === undefined && Meta.ReleasedToken === token) return { keep: "done" };
	return withoutLock(shape.record, token);
}

/**
 * Releases the lock with `token`, which server `jobId` left behind after a failed load. Unlike {@link giveBack}, it
 * writes nothing if that lock is not there.
 *
 * Safe to repeat or apply late: no session has this token.
 */
export function clearLock(value: unknown, token: string, jobId: string): GiveBackDecision {
	const shape = shapeOf(value);
	if (shape.kind !== "record") return { keep: "notThere" };
	const { Lock } = shape.record;
	return Lock?.Token === token && Lock.JobId === jobId ? withoutLock(shape.record, token) : { keep: "notThere" };
}
