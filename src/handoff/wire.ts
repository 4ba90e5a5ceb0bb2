import { t } from "@rbxts/t";

/**
 * Asks the holder to release a key. Field names are the wire format and never change. A message that older builds must not
 * read gets a field `V`: they pass over it.
 */
export interface RequestMessage {
	readonly T: "Q";
	/** The store's name, with `/` and its scope if it has one. */
	readonly D: string;
	readonly K: string;
	/** JobId of the asking server, for the reply. */
	readonly R: string;
	/** Token of the lock that the asking server saw; what makes a late request harmless. */
	readonly L?: string;
	/** Whether the key is wanted for no player, as by a support tool. Then its player has not joined another server. */
	readonly M?: true;
}

/** Tells that the sender no longer holds a key. */
export interface ReplyMessage {
	readonly T: "R";
	readonly D: string;
	readonly K: string;
	/** If the key is given up through MemoryStore only: the key of the entry of tails that says so. */
	readonly E?: string;
}

/** Tells the holder of a lock that the record of `K` has new messages. */
export interface HintMessage {
	readonly T: "M";
	readonly D: string;
	readonly K: string;
	/** Token of the lock that the sender saw. */
	readonly L: string;
	/** JobId of a server that waits until the messages are stored. It hears of that by a {@link ReplyMessage}. */
	readonly R?: string;
	/** JobId of a server that repeats this hint until it gets an {@link AckMessage}, and the hint's number. */
	readonly A?: string;
	readonly N?: number;
}

/** Tells that hint `N` for lock `L` has arrived. */
export interface AckMessage {
	readonly T: "A";
	readonly L: string;
	readonly N: number;
}

export const isRequest: t.check<RequestMessage> = t.interface({
	V: t.none,
	T: t.literal("Q"),
	D: t.string,
	K: t.string,
	R: t.string,
	L: t.optional(t.string),
	M: t.optional(t.literal(true)),
});

export const isReply: t.check<ReplyMessage> = t.interface({
	V: t.none,
	T: t.literal("R"),
	D: t.string,
	K: t.string,
	E: t.optional(t.string),
});

export const isHint: t.check<HintMessage> = t.interface({
	V: t.none,
	T: t.literal("M"),
	D: t.string,
	K: t.string,
	L: t.string,
	R: t.optional(t.string),
	A: t.optional(t.string),
	N: t.optional(t.number),
});

export const isAck: t.check<AckMessage> = t.interface({ V: t.none, T: t.literal("A"), L: t.string, N: t.number });

/** The topic that a server listens to. */
export function topicOf(jobId: string): string {
	return `CKHandoff_${jobId}`;
}
