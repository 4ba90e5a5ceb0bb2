import { recordIn } from "../shape";
import { StoredMessage, StoredRecord } from "../types";
import { isKept, withInbox } from "./inbox";

/**
 * A transaction's message that the recipient's record has rejected, for example because its inbox was full. It waits in
 * the sender's inbox until another transaction forwards it (rule E11). Field names must not change.
 */
export interface KeptValue {
	/** The recipient's store with its scope, and the recipient's key. */
	readonly Place: string;
	readonly Key: string;
	readonly UserId?: number;
	readonly Name: string;
	readonly Value?: unknown;
	/** The id of the last transaction that tried to deliver it. If that is committed, the message has arrived. */
	readonly Via?: string;
}

/** The result of a transform of the sender's record. `kept` is the message afterwards, or undefined if it is gone. */
export interface KeptDecision {
	readonly write?: StoredRecord;
	readonly kept?: KeptValue;
}

/** Returns the number of rejected messages that an inbox holds for other recipients. Pure. */
export function countKept(inbox: ReadonlyArray<StoredMessage> | undefined): number {
	return inbox?.filter(isKept).size() ?? 0;
}

/**
 * Adds messages that their recipients have rejected to the inbox of the sender's record (`value`), ignoring its limits.
 * Idempotent. `isLost` means the sender has no record. Pure.
 */
export function keep(
	value: unknown,
	messages: ReadonlyArray<StoredMessage>,
): { readonly write?: StoredRecord; readonly isLost?: boolean } {
	const record = recordIn(value);
	if (record === undefined) return { isLost: true };
	const { Inbox = [] } = record.Meta;
	return Inbox.some(({ Id }) => Id === messages[0].Id) ? {} : { write: withInbox(record, [...Inbox, ...messages]) };
}

/**
 * Makes transaction `via` the only one that may forward message `id` from the sender's record, by storing it in `Via`.
 * Writes nothing unless `Via` is still `aborted`: the previous attempt's transaction, or undefined at first. Pure.
 */
export function claimKept(value: unknown, id: string, aborted: string | undefined, via: string): KeptDecision {
	const record = recordIn(value);
	const inbox = record?.Meta.Inbox ?? [];
	const found = inbox.find(({ Id }) => Id === id)?.Value as KeptValue | undefined;
	if (found === undefined || found.Via !== aborted) return { kept: found };
	const kept: KeptValue = { ...found, Via: via };
	return {
		write: withInbox(
			record!,
			inbox.map((each) => (each.Id === id ? { ...each, Value: kept } : each)),
		),
		kept,
	};
}

/** Removes an outgoing message from its sender's inbox once it has been delivered. Pure. */
export function dropKept(value: unknown, id: string): KeptDecision {
	const record = recordIn(value);
	const inbox = record?.Meta.Inbox ?? [];
	const left = inbox.filter(({ Id }) => Id !== id);
	return left.size() === inbox.size() ? {} : { write: withInbox(record!, left) };
}
