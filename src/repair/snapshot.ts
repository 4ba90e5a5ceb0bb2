import { RecordInfo } from "../backend/backend";
import { Store } from "../backend/store";
import { BatonError } from "../errors";
import { admissionOf, RecordRules } from "../record/admission";
import { isKept, withInbox } from "../record/inbox/inbox";
import { invalidRecord } from "../record/recordErrors";
import { settleDecided, shapeOf, TxOutcome } from "../record/shape";
import { StoredMessage, StoredPointer, StoredRecord } from "../record/types";
import { isBlank } from "../recovery/erasure";
import { entryOf, isJournal, Journal } from "../recovery/journal";
import { readRecord } from "../recovery/journalStore";
import { isOutcome, MarkerStore } from "../recovery/markerStore";
import { isPointer } from "../recovery/recovery";
import { err, ok, Result } from "../result";
import { pastValues, readAt } from "./history";

/** What reading and restoring old versions need. */
export interface RepairContext {
	readonly store: Store;
	readonly markers: MarkerStore;
	readonly gate: { readonly rules: RecordRules };
}

/** An old version of a record, as a load would have found it. */
export interface Snapshot {
	/** Without a lock, and with the outcome of the trade or transaction that it carried. Not migrated. */
	readonly record: StoredRecord;
	/** `updatedTime` is the version's own time, which may be long before the moment that was asked for. */
	readonly info: RecordInfo;
	/**
	 * The keys that return to the same moment. Their later gifts are taken back even if they still wait (rule 9.14).
	 */
	readonly senders?: ReadonlyArray<string>;
}

/** The context for reading an old version. The commit named by `abandons` counts as aborted if its outcome is lost. */
interface Reading extends RepairContext {
	readonly key: string;
	readonly abandons?: string;
}

/**
 * The record of `key` at `unixSeconds`; undefined if it had no data then. Writes nothing. Yields.
 *
 * Errors: `unresolved_transaction` if the version carries a trade or transaction whose outcome is no longer stored and
 * that `abandons` does not name; `invalid_record`, `unsupported`, `roblox`.
 */
export function snapshotAt(
	{ store, markers, gate }: RepairContext,
	key: string,
	unixSeconds: number,
	abandons?: string,
): Result<Snapshot | undefined> {
	const found = readAt(store, key, unixSeconds);
	if (!found.success) return found;
	if (found.value === undefined || shapeOf(found.value.value).kind === "nothing") return ok(undefined);
	const { value, info } = found.value;
	const admission = admissionOf(value, undefined, gate.rules, { keyInfo: info });
	if (admission.keep === "invalid") return err(invalidRecord(store.name, key, admission.reason));
	if (admission.keep === "released" || admission.record === undefined) error("Baton: a reader has no lock");
	let record: StoredRecord = { ...admission.record, Lock: undefined };
	for (const resolve of [withTrade, withTransaction, withBoundMessages]) {
		const resolved = resolve({ store, markers, gate, key, abandons }, record);
		if (!resolved.success) return resolved;
		record = resolved.value;
	}
	return ok({ record, info });
}

/** The error for a moment without data. */
export function noDataAt(store: string, key: string, unixSeconds: number): BatonError {
	const message =
		`Baton: nothing was stored for "${key}" in store "${store}" at ` +
		`${unixSeconds}; choose another time from listVersions`;
	return new BatonError("not_found", message, { store, key });
}

function withTrade(reading: Reading, record: StoredRecord): Result<StoredRecord> {
	const pointer = record.Meta.PendingTransaction as unknown;
	if (pointer === undefined) return ok(record);
	const { store, key, abandons } = reading;
	if (!isPointer(pointer)) return err(invalidRecord(store.name, key, "its pointer to a trade is malformed"));
	const found = journalOf(reading, pointer);
	if (!found.success) return found;
	const journal = found.value;
	if (journal === undefined && abandons !== pointer.Token) {
		return err(unknownOutcome(reading, `the trade "${pointer.Key}"`, pointer.Token));
	}
	// Ignore the journal's `Settled`: this version predates the settlement.
	const entry = journal?.State === "Committed" ? entryOf(journal, key) : undefined;
	const { Data, Seen } = entry ?? { Data: record.Data, Seen: record.Meta.TransactionIds };
	return ok({ ...record, Data, Meta: { ...record.Meta, PendingTransaction: undefined, TransactionIds: Seen } });
}

/** Finds the version of the journal that has the trade's outcome for this key, if one is still stored. */
function journalOf({ store, key }: Reading, { Key, Token }: StoredPointer): Result<Journal | undefined> {
	const isDecided = (value: unknown): value is Journal => {
		if (!isJournal(value, Token) || value.State === "Preparing") return false;
		return value.State === "Aborted" || (entryOf(value, key) !== undefined && !isBlank(value, key));
	};
	const found = readRecord(store, Key);
	if (!found.success) return found;
	const current = found.value?.value;
	if (isDecided(current)) return ok(current);
	// Search the history even if an undecided journal exists: a delayed write may have recreated a deleted one.
	const past = pastValues(store, Key);
	if (!past.success && past.error.type !== "unsupported") return past;
	const decided = past.success ? past.value.find<Journal>(isDecided) : undefined;
	return ok(decided ?? (isJournal(current, Token) && current.State === "Preparing" ? current : undefined));
}

function withTransaction(reading: Reading, record: StoredRecord): Result<StoredRecord> {
	if (record.Pending === undefined) return ok(record);
	const { Id: id } = record.Pending;
	const outcome = outcomeOf(reading, id);
	return outcome.success ? ok(settleDecided(record, [{ id, outcome: outcome.value }])) : outcome;
}

function withBoundMessages(reading: Reading, record: StoredRecord): Result<StoredRecord> {
	const inbox = new Array<StoredMessage>();
	for (const message of record.Meta.Inbox ?? []) {
		// Skip outgoing messages: each has since been delivered, or is still in the current record.
		if (isKept(message)) continue;
		const outcome = message.Tx !== undefined ? outcomeOf(reading, message.Tx) : ok("committed");
		if (!outcome.success) return outcome;
		if (outcome.value === "committed") inbox.push({ ...message, Tx: undefined });
	}
	return ok(withInbox(record, inbox));
}

/** The marker's oldest value counts: a late reader writes `aborted` where a committed marker has been removed. */
function outcomeOf(reading: Reading, id: string): Result<TxOutcome> {
	const { markers, abandons } = reading;
	const current = markers.read(id);
	if (current.success && current.value === "committed") return ok("committed");
	if (!current.success && current.error.type === "roblox") return current;
	const past = pastValues(markers.store, id);
	if (!past.success && past.error.type !== "unsupported") return past;
	// A marker without any version was never decided, so a load would have aborted the transaction.
	const first = past.success ? (past.value[0] ?? "aborted") : undefined;
	if (isOutcome(first)) return ok(first);
	return abandons === id ? ok("aborted") : err(unknownOutcome(reading, `the transaction "${id}"`, id));
}

function unknownOutcome({ store, key }: Reading, what: string, token: string): BatonError {
	const message =
		`Baton: at that time "${key}" in store "${store.name}" was in ${what}, whose ` +
		"outcome is no longer stored. Nothing was changed. Choose another time, or restore " +
		`the data from before it with abandonTransaction: "${token}"`;
	return new BatonError("unresolved_transaction", message, { store: store.name, key });
}
