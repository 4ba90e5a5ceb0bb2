import { invariant } from "../util/diagnostics/invariant";
import { StoredRecord } from "./types";

function hasTwoCommits(record: StoredRecord | undefined): boolean {
	return record?.Pending !== undefined && record.Meta.PendingTransaction !== undefined;
}

/** Throws if writing `after` over `before` would break an invariant of records, so that nothing is written. Pure. */
export function checkWrite(before: StoredRecord | undefined, after: StoredRecord): void {
	const [was, lock] = [before?.Lock, after.Lock];
	invariant(!hasTwoCommits(after) || hasTwoCommits(before), "a record has one commit at most (rule 0.1)");
	invariant(after.Meta.Turn >= (before?.Meta.Turn ?? 0), "a record's turn never falls (rule 1.1)");
	if (lock === undefined || lock.Foreign === true || was === undefined || was.Foreign === true) return;
	if (lock.Token === was.Token) invariant(lock.Seq >= was.Seq, "a lock's sequence number never falls (rule 1.1)");
	else invariant(lock.Turn > was.Turn || lock.JobId === was.JobId, "another server's lock opens a turn (rule 1.1)");
}
