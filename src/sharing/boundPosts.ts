import { withId } from "../record/transactionIds";
import { BoundPost, GlobalUpdate, GlobalUpdates } from "./format";
import { RawRecord, updatesOf } from "./rawRecord";

// The messages of a `TradeAsync` in their recipient's record. All functions are pure, and harmless when they run again or late.

/** Enough to tell the last posts to one key apart. */
export const POST_ID_LENGTH = 8;

/** `updates` with more, which get their ids. The oldest beyond `most` are dropped, as ProfileStore drops them. */
export function withUpdates(updates: GlobalUpdates, more: ReadonlyArray<GlobalUpdate>, max: number): GlobalUpdates {
	const [lastId, waiting] = updates;
	const all = [...waiting, ...more.map((update, index): GlobalUpdate => [lastId + index + 1, ...update])];
	return [lastId + more.size(), all.filter((_, index) => index >= all.size() - max)];
}

/** Whether a record has the messages of a transaction, bound or freed. */
export function hasPost({ CKBound, CKPosted }: RawRecord, tx: string): boolean {
	return CKBound?.some(({ Tx }) => Tx === tx) === true || CKPosted?.includes(tx.sub(1, POST_ID_LENGTH)) === true;
}

/** Undefined if the record has it. */
export function withPost(record: RawRecord, post: BoundPost): RawRecord | undefined {
	return hasPost(record, post.Tx) ? undefined : { ...record, CKBound: [...(record.CKBound ?? []), post] };
}

/** Frees the messages of a committed transaction, or takes back those of an aborted one. Undefined if none is bound. */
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
