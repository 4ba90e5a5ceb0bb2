import {
	asTransform,
	admissionOf,
	isShared,
	isUnresolved,
	Obstacle,
	ok,
	recordIn,
	Result,
	StoredRecord,
} from "../src/internal";
import { DeskStore } from "./deskStore";
import { reopenedPlaceholder } from "./globalUpdates";
import { takeOver } from "./takeOver";
import { Reopened } from "./types";
import { isUnmoved } from "./unmoved";

interface Decision {
	readonly write?: StoredRecord;
	readonly obstacle?: Obstacle;
}

/** Converts a key that has only admin messages to the other libraries' format, for their handlers. Yields. */
function reopenPlaceholder({ raw }: DeskStore, key: string): Result<Reopened> {
	// Kept across retries, since an attempt whose response was lost may have moved the messages.
	let movedMessages: number | undefined;
	const answer = raw.retried(() =>
		raw.update(key, "caller", (value, info) => {
			const write = reopenedPlaceholder(value);
			if (write === undefined) return { report: undefined };
			movedMessages = (value as StoredRecord).Meta.Inbox?.size() ?? 0;
			return { write, userIds: info!.userIds, metadata: info!.metadata, report: undefined };
		}),
	);
	return answer.success
		? ok({ key, state: movedMessages !== undefined ? "reopened" : "open", movedMessages })
		: answer;
}

/**
 * Finishes the trade or transaction that locks ProfileStore and ProfileService out of a shared record, as a load would,
 * and unlocks the record. With `toHandler`, also converts a key that has only messages; a driver without `shareWith`
 * then rejects it. Idempotent. Yields. Errors: `roblox`, and those of an unfinished trade or transaction.
 */
export function reopen(desk: DeskStore, key: string, toHandler: boolean): Result<Reopened> {
	const found = desk.store.readRetried(key);
	if (!found.success) return found;
	const stored = found.value?.value;
	if (toHandler && reopenedPlaceholder(stored) !== undefined) return reopenPlaceholder(desk, key);
	const first = recordIn(stored);
	if (first === undefined || !isShared(first) || isUnmoved(first)) return ok({ key, state: "unshared" });
	if (!isUnresolved(first)) return ok({ key, state: "open" });
	const time = desk.learnTime();
	if (!time.success) return time;
	const context = desk.context([]);
	return takeOver(desk, context, key).run<Reopened>((facts) => {
		const decide = (value: unknown, heldTime: number | undefined): Decision => {
			const record = recordIn(value);
			// Another session has already finished the commit, and must keep its lock.
			if (record?.Meta.Turn !== first.Meta.Turn || !isUnresolved(record)) return {};
			const entry = admissionOf(value, heldTime, context.gate.rules, { ...facts, anyFormat: true });
			if (entry.keep === "mine" || entry.keep === "released") error("Baton: the desk has no lock");
			if (entry.keep !== undefined) return { obstacle: entry };
			return {
				write: { ...entry.record, Lock: undefined, Meta: { ...entry.record.Meta, ReleasedToken: undefined } },
			};
		};
		const answer = desk.store.update(key, "caller", asTransform(decide));
		if (!answer.success) return answer;
		const { obstacle } = answer.value.report;
		return ok(obstacle !== undefined ? { obstacle } : { through: { key, state: "reopened" } });
	});
}
