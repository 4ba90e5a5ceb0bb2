import { t } from "@rbxts/t";

/**
 * Asks the holder to release a key. The field names are the wire format and must not change. To hide a future message
 * from older servers, give it a field `V`, which makes them ignore it.
 */
export interface RequestMessage {
	readonly T: "Q";
	/** The store's name, with `/` and its scope if it has one. */
	readonly D: string;
	readonly K: string;
	/** The JobId of the requesting server, which receives the reply. */
	readonly R: string;
	/** The token of the lock that the requester saw. A delayed request therefore cannot end a newer session. */
	readonly L?: string;
	/** Set if a tool, not a joining player, wants the key. The holder then must not assume that its player has left. */
	readonly M?: true;
}

/** Tells a requester that the sender has released the key `K` of the store `D`. */
export interface ReplyMessage {
	readonly T: "R";
	readonly D: string;
	readonly K: string;
	/**
	 * Set if the release is only logged and not yet in the record: the MemoryStore key of the primary log that has it.
	 */
	readonly E?: string;
}

/** Tells the holder of a lock that the record of `K` has new messages. */
export interface HintMessage {
	readonly T: "M";
	readonly D: string;
	readonly K: string;
	/** Token of the lock that the sender saw. */
	readonly L: string;
	/**
	 * The JobId of a server that waits until the messages are applied and saved. It gets a {@link ReplyMessage} then.
	 */
	readonly R?: string;
	/**
	 * `A` is the JobId of a server that repeats this hint until it gets an {@link AckMessage}. `N` identifies the hint.
	 */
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

/** Returns the MessagingService topic to which the server `jobId` subscribes. */
export function topicOf(jobId: string): string {
	return `CKHandoff_${jobId}`;
}
