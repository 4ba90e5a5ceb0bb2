import { hasRoomFor, withIds } from "./messageIds";
import { StoredMessage, StoredRecord } from "../types";

/** The most messages that wait in one record. */
const MOST_MESSAGES = 50;
/** The most that they take together, in bytes of JSON text. */
const MOST_BYTES = 16_384;

/** Names a message that waits with its sender. Earlier releases do not know the name, and leave it in the inbox. */
export const KEPT = "CKKept";

/** Whether a record only keeps this message for somebody else. A game may have given the name to one of its own. Pure. */
export function isKept({ Name, Value }: StoredMessage): boolean {
	return Name === KEPT && typeIs(Value, "table") && "Place" in Value && "Key" in Value;
}

/** Data with the effect of messages. */
export interface Delivered {
	readonly data: unknown;
	/** The messages whose effect the data have now. The others wait. */
	readonly taken: ReadonlyArray<StoredMessage>;
}

/** The ids that a record knows, whether their messages wait or not. */
function idsOf({ Meta }: StoredRecord): ReadonlyArray<string> {
	return [...(Meta.MessageIds ?? []), ...(Meta.Inbox ?? []).map(({ Id }) => Id)];
}

/** The record with these messages waiting. Pure. */
export function withInbox(record: StoredRecord, inbox: ReadonlyArray<StoredMessage>): StoredRecord {
	return { ...record, Meta: { ...record.Meta, Inbox: inbox.isEmpty() ? undefined : inbox } };
}

/**
 * The record once data are written that have the effect of these messages: they wait no longer, and their ids are
 * remembered. What else waits stays. Pure.
 */
export function withoutMessages(record: StoredRecord, ids: ReadonlyArray<string>): StoredRecord {
	const { Inbox = [], MessageIds = [] } = record.Meta;
	const found = Inbox.mapFiltered(({ Id }) => (ids.includes(Id) ? Id : undefined));
	if (found.isEmpty()) return record;
	const left = withInbox(
		record,
		Inbox.filter(({ Id }) => !found.includes(Id)),
	);
	return { ...left, Meta: { ...left.Meta, MessageIds: withIds(MessageIds, found) } };
}

/** The messages that wait, with one more; undefined if there is no room for it. */
export function withOne(
	record: StoredRecord,
	message: StoredMessage,
	bytesOf: (message: StoredMessage) => number,
): StoredRecord | undefined {
	const { Inbox = [] } = record.Meta;
	// Two players who keep messages for each other must not block each other by that.
	const inbox = [...Inbox.filter((each) => !isKept(each)), message];
	const bytes = inbox.reduce((sum, each) => sum + bytesOf(each), 0);
	const fits = inbox.size() <= MOST_MESSAGES && bytes <= MOST_BYTES && hasRoomFor(message.Id, idsOf(record));
	return fits ? withInbox(record, [...Inbox, message]) : undefined;
}

/** The record with data that have the effect of messages. Pure. */
export function withDelivered(record: StoredRecord, { data, taken }: Delivered): StoredRecord {
	return {
		...withoutMessages(
			record,
			taken.map(({ Id }) => Id),
		),
		Data: data,
	};
}
