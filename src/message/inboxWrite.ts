import { Answer, RecordInfo } from "../backend/backend";
import { Store } from "../backend/store";
import { jsonBytes } from "../backend/throughput";
import { asTransform } from "../record/shape";
import { COPIES, secondsUntilWritable } from "../record/traffic";
import { StoredRecord } from "../record/types";
import { ok, Result } from "../result";
import { Operation } from "../util/threads/operation";

/** One attempt to change a record's inbox, regardless of who holds its lock. */
export interface InboxWrite<D> {
	readonly key: string;
	readonly decide: (value: unknown, heldTime: number | undefined, keyInfo?: RecordInfo) => D;
	/** The user to tag a new record with. An existing record keeps its user ids. */
	readonly userId?: number;
	/** True if a commit is waiting for this write, which gives it priority. */
	readonly isStep?: boolean;
	readonly operation?: Operation;
	/** Called for each transform run that returns a write. */
	readonly onProposed?: (decision: D) => void;
}

/** Updates an inbox once. Fails as throttled if it would use quota reserved for commits. Yields. Errors: `roblox`. */
export function writeInbox<D extends { readonly write?: StoredRecord }>(
	store: Store,
	{ key, decide, userId, isStep, operation, onProposed }: InboxWrite<D>,
): Result<D> {
	const { http, time } = store.platform;
	const bytesOf = store.traits.isDataStore ? (record: StoredRecord) => jsonBytes(http, record) : undefined;
	const update = (onValue: (value: unknown) => void): Result<Answer<D | undefined>> => {
		const now = store.now() ?? time();
		return store.update<D | undefined>(
			key,
			"caller",
			(value, info) => {
				onValue(value);
				const userIds = info === undefined && userId !== undefined ? [userId] : undefined;
				const change = asTransform(decide, userIds, bytesOf)(value, info);
				if (change.write === undefined) return change;
				if (secondsUntilWritable(change.write as StoredRecord, now, COPIES.spare) > 0)
					return { report: undefined };
				onProposed?.(change.report);
				return change;
			},
			operation,
		);
	};
	const answer = store.sparing(key, "caller", isStep === true ? "step" : "other", update);
	if (!answer.success) return answer;
	const { report } = answer.value;
	return report !== undefined ? ok(report) : store.throttled(key);
}
