import { ReadRecord } from "../backend/backend";
import { Store } from "../backend/store";
import { ok, Result } from "../result";
import { retried } from "../util/operation";
import { quickFor } from "../util/retry";
import { COMMIT } from "../util/timing";
import { JournalDecision } from "./journal";

/** One try to change a journal, which is kept in the profiles' own store. It carries both owners' ids. Yields. */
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

/** The same with retries for `seconds`. Yields. */
export function changeJournal(
	store: Store,
	key: string,
	decide: (value: unknown) => JournalDecision,
	seconds = COMMIT.recovery,
): Result<JournalDecision> {
	return retried(store.platform, quickFor(seconds), () => tryJournal(store, key, decide));
}

/** Removes a journal that nobody can need. Yields. */
export function removeJournal(store: Store, key: string): void {
	store.remove(key, "caller");
}

/** A record of the journal's store as it is stored now. Yields. */
export function readRecord(store: Store, key: string): Result<ReadRecord | undefined> {
	return store.read(key, "caller");
}
