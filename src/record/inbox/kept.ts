import { recordIn } from "../shape";
import { StoredMessage, StoredRecord } from "../types";
import { isKept, withInbox } from "./inbox";

/** The value of a kept message: the message that the recipient's record has refused. Field names are the stored format. */
export interface KeptValue {
	/** The recipient's store with its scope, and key. */
	readonly Place: string;
	readonly Key: string;
	readonly UserId?: number;
	readonly Name: string;
	readonly Value?: unknown;
	/** The last transaction that has set out to deliver it. If its marker says committed, the message has arrived. */
	readonly Via?: string;
}

/** A change of the sender's record, and the kept message as that leaves it: undefined if it is gone. */
export interface KeptDecision {
	readonly write?: StoredRecord;
	readonly kept?: KeptValue;
}

/** How many messages an inbox keeps for others. Pure. */
export function countKept(inbox: ReadonlyArray<StoredMessage> | undefined): number {
	return inbox?.filter(isKept).size() ?? 0;
}

/** Adds messages to their sender's inbox, beyond its limits, unless they are there. `isLost`: it has no record. Pure. */
export function keep(
	value: unknown,
	messages: ReadonlyArray<StoredMessage>,
): { readonly write?: StoredRecord; readonly isLost?: boolean } {
	const record = recordIn(value);
	if (record === undefined) return { isLost: true };
	const { Inbox = [] } = record.Meta;
	return Inbox.some(({ Id }) => Id === messages[0].Id) ? {} : { write: withInbox(record, [...Inbox, ...messages]) };
}

/** The compare-and-set by which transaction `via` alone may deliver a kept message. `aborted` had that right before. Pure. */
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

/** Removes a kept message that has arrived. Pure. */
export function dropKept(value: unknown, id: string): KeptDecision {
	const record = recordIn(value);
	const inbox = record?.Meta.Inbox ?? [];
	const left = inbox.filter(({ Id }) => Id !== id);
	return left.size() === inbox.size() ? {} : { write: withInbox(record!, left) };
}
