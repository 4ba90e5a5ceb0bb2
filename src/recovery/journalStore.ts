import { ReadRecord } from "../backend/backend";
import { Store } from "../backend/store";
import { ok, Result } from "../result";
import { retried } from "../util/operation";
import { quickFor } from "../util/retry";
import { JournalDecision } from "./journal";

/**
 * Changes a journal, which is kept in the profiles' own store. Tries until the store answers or `seconds` have passed.
 * Its writes carry both owners' ids. Yields.
 */
export function changeJournal(
	store: Store,
	key: string,
	seconds: number,
	decide: (value: unknown) => JournalDecision,
): Result<JournalDecision> {
	const answer = retried(store.platform, quickFor(seconds), () =>
		store.update<JournalDecision>(key, "caller", (value) => {
			const decision = decide(value);
			if (decision.write === undefined) return { report: decision };
			return { write: decision.write, userIds: decision.write.Meta.UserIds, metadata: {}, report: decision };
		}),
	);
	return answer.success ? ok(answer.value.report) : answer;
}

/** Removes a journal that nobody can need. Yields. */
export function removeJournal(store: Store, key: string): void {
	store.remove(key, "caller");
}

/** A record of the journal's store as it is stored now. Yields. */
export function readRecord(store: Store, key: string): Result<ReadRecord | undefined> {
	return store.read(key, "caller");
}
