import { StoredMeta, StoredRecord } from "../types";
import { withoutMessages } from "./inbox";
import { isAmong, withIds } from "./messageIds";

/** What an earlier version or a view of a record knows about messages. */
export interface EarlierMessages extends Pick<StoredMeta, "Inbox" | "MessageIds"> {
	/** When that version was written, in Unix seconds on the store's clock. */
	readonly writtenAt?: number;
}

/**
 * Removes the waiting messages that `earlier` has already applied. Use this in every write that stores its data, or
 * they would be applied twice (rule 9.14). Pure.
 *
 * `MessageIds` forgets old ids, so it is not enough for a message that a restore has put back. Such a message was
 * applied if it had arrived before `earlier` was written, does not wait there, and is old enough to be forgotten. Its
 * age alone would not show that, because a message may be stored long after it got its id.
 */
export function withoutIncluded(record: StoredRecord, earlier: EarlierMessages): StoredRecord {
	const { Inbox = [], Returned } = record.Meta;
	const { MessageIds = [], writtenAt = -math.huge } = earlier;
	const waited = (earlier.Inbox ?? []).map(({ Id }) => Id);
	const isForgotten = (id: string): boolean =>
		(Returned?.[id] ?? math.huge) < writtenAt &&
		!isAmong(id, waited) &&
		!withIds([id, ...MessageIds], []).includes(id);
	const isIncluded = (id: string): boolean => isAmong(id, MessageIds) || isForgotten(id);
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
