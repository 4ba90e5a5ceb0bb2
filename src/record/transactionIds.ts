import { StoredRecord } from "./types";

/** The length limit for a transaction id, in bytes. */
export const ID_BYTES = 100;
/** The number of transaction ids that a record remembers. */
export const KEPT_IDS = 200;

/** Appends `id`, and drops the oldest ids beyond {@link KEPT_IDS}. Pure. */
export function withId(ids: ReadonlyArray<string> | undefined, id: string): ReadonlyArray<string> {
	const grown = [...(ids ?? []).filter((other) => other !== id), id];
	const surplus = grown.size() - KEPT_IDS;
	return surplus > 0 ? grown.filter((_, index) => index >= surplus) : grown;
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
	const isFull = (record.Meta.TransactionIds?.size() ?? 0) >= KEPT_IDS;
	return isFull && (before.isEmpty() || !hasId(record, before[before.size() - 1]));
}

/** Returns true if a trade or transaction with this id was committed on the record. Pure. */
export function hasId(record: StoredRecord, id: string): boolean {
	return record.Meta.TransactionIds?.includes(id) === true;
}

/** Returns the stored id for a purchase. The prefix separates it from the ids that a game gives its trades. Pure. */
export function receiptId(purchaseId: string): string {
	return `receipt:${purchaseId}`;
}
