import { ReadRecord } from "../backend/backend";
import { Store } from "../backend/store";
import { ok, Result } from "../result";
import { retried } from "../util/threads/operation";
import { quickFor } from "../util/threads/retry";
import { COMMIT } from "../util/timing";
import { JournalDecision } from "./journal";

/** Makes one try to update a journal, which is stored beside the profiles and tagged with both user ids. Yields. */
export function tryJournal(
	store: Store,
	key: string,
	decide: (value: unknown) => JournalDecision,
): Result<JournalDecision> {
	const answer = store.update<JournalDecision>(key, "caller", (value) => {
		const decision = decide(value);
		if (decision.write === undefined) return { report: decision };
		return { write: decision.write, userIds: decision.write.Meta.UserIds, metadata: {}, report: decision };
	});
	return answer.success ? ok(answer.value.report) : answer;
}

/** Like {@link tryJournal}, but retries for `seconds`. Yields. */
export function changeJournal(
	store: Store,
	key: string,
	decide: (value: unknown) => JournalDecision,
	seconds = COMMIT.recovery,
): Result<JournalDecision> {
	return retried(store.platform, quickFor(seconds), () => tryJournal(store, key, decide));
}

/** Removes a journal. Call this only when no record can point to it any more. Yields. */
export function removeJournal(store: Store, key: string): void {
	store.remove(key, "caller");
}

/** Reads a journal or a participant's record. Yields. */
export function readRecord(store: Store, key: string): Result<ReadRecord | undefined> {
	return store.read(key, "caller");
}
