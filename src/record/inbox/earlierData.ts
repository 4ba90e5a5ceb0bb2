import { StoredMeta, StoredRecord } from "../types";
import { withoutMessages } from "./inbox";
import { isAmong } from "./messageIds";

/** What an earlier version or a view of a record knows about messages. */
export interface EarlierMessages extends Pick<StoredMeta, "Inbox" | "MessageIds"> {
	/** When that version was written, in Unix seconds on the store's clock. */
	readonly writtenAt?: number;
}

/**
 * Removes the waiting messages that `earlier` has already applied. Use this in every write that stores its data, or
 * they would be applied twice (rule 9.14). Pure.
 *
 * `MessageIds` forgets ids, so it is not enough for a message that a restore has put back. If such a message had
 * arrived before `earlier` was written, and does not wait there, it was applied. The time in its id cannot show that,
 * because a message may be stored long after it got its id.
 */
export function withoutIncluded(record: StoredRecord, earlier: EarlierMessages): StoredRecord {
	const { Inbox = [], Returned } = record.Meta;
	const { MessageIds = [], writtenAt = -math.huge } = earlier;
	const waited = (earlier.Inbox ?? []).map(({ Id }) => Id);
	const isIncluded = (id: string): boolean =>
		isAmong(id, MessageIds) || ((Returned?.[id] ?? math.huge) < writtenAt && !isAmong(id, waited));
	return withoutMessages(record, Inbox.map(({ Id }) => Id).filter(isIncluded));
}

/**
 * Returns `Meta.Returned` for a restore of `earlier`, written at `writtenAt`, over `current`: the earliest time at
 * which each of their waiting messages is known to have waited. Pure.
 */
export function returnedAfter(earlier: StoredMeta, current: StoredMeta, writtenAt?: number): StoredMeta["Returned"] {
	const times: Record<string, number | undefined> = {};
	for (const { Id } of earlier.Inbox ?? []) times[Id] = earlier.Returned?.[Id] ?? writtenAt;
	for (const { Id } of current.Inbox ?? []) {
		const known = current.Returned?.[Id];
		if (known !== undefined) times[Id] = math.min(known, times[Id] ?? known);
	}
	return next(times)[0] !== undefined ? (times as Record<string, number>) : undefined;
}
