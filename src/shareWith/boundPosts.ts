import { withId } from "../record/transactionIds";
import { BoundPost, GlobalUpdate, GlobalUpdates } from "./format";
import { RawRecord, updatesOf } from "./rawRecord";

// Stores the messages of a `TradeAsync` in their recipient's record. All functions are pure, and safe to repeat or run
// late.

/** The length of the transaction id prefix in `CKPosted`, which only has to distinguish a key's recent posts. */
export const POST_ID_LENGTH = 8;

/** Appends `more` with new ids. Like ProfileStore, drops the oldest updates beyond `max`. */
export function withUpdates(updates: GlobalUpdates, more: ReadonlyArray<GlobalUpdate>, max: number): GlobalUpdates {
	const [lastId, waiting] = updates;
	const all = [...waiting, ...more.map((update, index): GlobalUpdate => [lastId + index + 1, ...update])];
	return [lastId + more.size(), all.filter((_, index) => index >= all.size() - max)];
}

/** Returns true if the record has received the messages of `tx`, whether pending or delivered. */
export function hasPost({ CKBound, CKPosted }: RawRecord, tx: string): boolean {
	return CKBound?.some(({ Tx }) => Tx === tx) === true || CKPosted?.includes(tx.sub(1, POST_ID_LENGTH)) === true;
}

/** Adds a transaction's pending messages. Returns undefined if the record already has them. */
export function withPost(record: RawRecord, post: BoundPost): RawRecord | undefined {
	return hasPost(record, post.Tx) ? undefined : { ...record, CKBound: [...(record.CKBound ?? []), post] };
}

/** Delivers the pending messages of `tx` if it committed, or else removes them. Undefined if there are none. */
export function withoutPost(record: RawRecord, tx: string, isCommitted: boolean, max: number): RawRecord | undefined {
	const post = record.CKBound?.find(({ Tx }) => Tx === tx);
	if (post === undefined) return undefined;
	const left = record.CKBound!.filter((each) => each !== post);
	const rest = { ...record, CKBound: left.isEmpty() ? undefined : left };
	if (!isCommitted) return rest;
	return {
		...rest,
		GlobalUpdates: withUpdates(updatesOf(record), post.Updates, max),
		CKPosted: withId(record.CKPosted, tx.sub(1, POST_ID_LENGTH)),
	};
}
