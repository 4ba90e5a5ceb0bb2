import { StoredMessage, StoredRecord } from "../types";
import { hasRoomFor, withIds } from "./messageIds";

/** The most waiting messages, and the most bytes of JSON for them. */
interface Limit {
	readonly messages: number;
	readonly bytes: number;
}

/** The limit for the messages of one name. */
export const NAME_LIMIT: Limit = { messages: 50, bytes: 16 * 1024 };
/** The limit for a whole inbox. It is higher, so that gifts which a player cannot accept do not block a ban. */
const INBOX_LIMIT: Limit = { messages: 75, bytes: 22 * 1024 };

/**
 * The `Name` under which a sender's inbox keeps a transaction's message that the recipient's record has rejected, for
 * example because its inbox was full (rule E11).
 */
export const KEPT = "CKKept";

/**
 * Returns true for an outgoing message that waits in its sender's inbox (see {@link KEPT}). It checks `Value` too,
 * since a game may use the same name. Pure.
 */
export function isKept({ Name, Value }: StoredMessage): boolean {
	return Name === KEPT && typeIs(Value, "table") && "Place" in Value && "Key" in Value;
}

/** The result of applying inbox messages to data. */
export interface DeliveryResult {
	readonly data: unknown;
	/** The messages that were applied. The others stay in the inbox. */
	readonly taken: ReadonlyArray<StoredMessage>;
}

/** Returns the ids of all messages that a record has applied or has in its inbox. */
function idsOf({ Meta }: StoredRecord): ReadonlyArray<string> {
	return [...(Meta.MessageIds ?? []), ...(Meta.Inbox ?? []).map(({ Id }) => Id)];
}

/** Returns the record with this inbox. Pure. */
export function withInbox(record: StoredRecord, inbox: ReadonlyArray<StoredMessage>): StoredRecord {
	if (inbox.isEmpty()) return { ...record, Meta: { ...record.Meta, Inbox: undefined, Returned: undefined } };
	return { ...record, Meta: { ...record.Meta, Inbox: inbox } };
}

/**
 * Moves the messages with these ids from the inbox to the list of applied ids. Use this in the write that stores their
 * effect. Pure.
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

/** Returns the record with one more message in its inbox, or undefined if it does not fit (rule 9.7). */
export function withOne(
	record: StoredRecord,
	message: StoredMessage,
	bytesOf: (message: StoredMessage) => number,
): StoredRecord | undefined {
	const { Inbox = [] } = record.Meta;
	// Do not count undelivered outgoing messages toward the inbox limit. Otherwise two players who hold messages for
	// each other would block each other.
	const inbox = [...Inbox.filter((each) => !isKept(each)), message];
	const sameName = inbox.filter(({ Name }) => Name === message.Name);
	const isWithin = (messages: ReadonlyArray<StoredMessage>, limit: Limit): boolean =>
		messages.size() <= limit.messages && messages.reduce((sum, each) => sum + bytesOf(each), 0) <= limit.bytes;
	const fits =
		isWithin(sameName, NAME_LIMIT) && isWithin(inbox, INBOX_LIMIT) && hasRoomFor(message.Id, idsOf(record));
	return fits ? withInbox(record, [...Inbox, message]) : undefined;
}

/** Returns the record with `data`, and with the `taken` messages moved from its inbox to the applied ids. Pure. */
export function withDelivered(record: StoredRecord, { data, taken }: DeliveryResult): StoredRecord {
	return {
		...withoutMessages(
			record,
			taken.map(({ Id }) => Id),
		),
		Data: data,
	};
}
