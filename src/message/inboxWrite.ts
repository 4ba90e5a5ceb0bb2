import { Answer, RecordInfo } from "../backend/backend";
import { Store } from "../backend/store";
import { jsonBytes } from "../backend/throughput";
import { asTransform } from "../record/shape";
import { COPIES, secondsUntilWritable } from "../record/traffic";
import { StoredRecord } from "../record/types";
import { ok, Result } from "../result";
import { Operation } from "../util/operation";

/** One try to change the inbox of a record that anybody may have. */
export interface InboxWrite<D> {
	readonly key: string;
	readonly decide: (value: unknown, heldTime: number | undefined, keyInfo?: RecordInfo) => D;
	/** Tags a record that the write makes. One that is there keeps its user ids. */
	readonly userId?: number;
	/** Whether a commit waits for it. */
	readonly isStep?: boolean;
	readonly operation?: Operation;
	/** Hears each decision that is handed to the store to be written. */
	readonly onProposed?: (decision: D) => void;
}

/** Makes the try. It counts as throttled if it would take quota that a commit needs. Yields. Errors: `roblox`. */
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
