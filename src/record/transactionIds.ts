import { StoredRecord } from "./types";

/** The length limit for a transaction id, in bytes. */
export const ID_BYTES = 100;
/** The number of recent transaction ids that a record remembers. */
export const KEPT_IDS = 200;
/**
 * The number of older purchase ids that a record remembers too. Roblox may repeat a receipt at the next join, however
 * many trades came in between.
 */
const OLDER_PURCHASES = 20;
/** The prefix that separates purchase ids from the ids that a game gives its trades. */
const RECEIPT_PREFIX = "receipt:";

/** Appends `id`. Keeps the last {@link KEPT_IDS} ids, and the newest `OLDER_PURCHASES` purchases before them. Pure. */
export function withId(ids: ReadonlyArray<string> | undefined, id: string): ReadonlyArray<string> {
	const grown = [...(ids ?? []).filter((other) => other !== id), id];
	const surplus = grown.size() - KEPT_IDS;
	if (surplus <= 0) return grown;
	const older = grown.filter(
		(other, index) => index < surplus && other.sub(1, RECEIPT_PREFIX.size()) === RECEIPT_PREFIX,
	);
	return [
		...older.filter((_, index) => index >= older.size() - OLDER_PURCHASES),
		...grown.filter((_, index) => index >= surplus),
	];
}

/** Like {@link withId}, for several ids in order. Pure. */
export function withAllIds(
	ids: ReadonlyArray<string> | undefined,
	added: ReadonlyArray<string>,
): ReadonlyArray<string> {
	return added.reduce((all, id) => withId(all, id), ids ?? []);
}

/**
 * Returns true if an id that was added after the record had the ids `before` may already have been dropped from
 * `Meta.TransactionIds`. A missing id then does not prove that its write was never applied. Pure.
 */
export function mayHaveDropped(record: StoredRecord, before: ReadonlyArray<string>): boolean {
	const ids = record.Meta.TransactionIds ?? [];
	const firstRecent = ids.size() - KEPT_IDS;
	// Look only among the recent ids, since an older purchase id outlasts ids that were added after it.
	return firstRecent >= 0 && (before.isEmpty() || ids.indexOf(before[before.size() - 1]) < firstRecent);
}

/** Returns true if a trade or transaction with this id was committed on the record. Pure. */
export function hasId(record: StoredRecord, id: string): boolean {
	return record.Meta.TransactionIds?.includes(id) === true;
}

/** Returns the stored id for a purchase. Pure. */
export function receiptId(purchaseId: string): string {
	return RECEIPT_PREFIX + purchaseId;
}
