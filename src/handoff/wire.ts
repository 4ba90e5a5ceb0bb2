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

type Fields = Readonly<Record<string, unknown>>;

const isText = (field: unknown): boolean => typeIs(field, "string");
const isNumber = (field: unknown): boolean => typeIs(field, "number") && field === field;

/** Makes the check for messages of one kind that this build may read. */
function checkOf<T extends { readonly T: string }>(
	kind: T["T"],
	hasFields: (message: Fields) => boolean,
): (value: unknown) => value is T {
	return (value): value is T => {
		const message = value as Fields;
		return typeIs(value, "table") && message.V === undefined && message.T === kind && hasFields(message);
	};
}

export const isRequest = checkOf<RequestMessage>(
	"Q",
	({ D, K, R, L = "", M = true }) => isText(D) && isText(K) && isText(R) && isText(L) && M === true,
);

export const isReply = checkOf<ReplyMessage>("R", ({ D, K, E = "" }) => isText(D) && isText(K) && isText(E));

export const isHint = checkOf<HintMessage>(
	"M",
	({ D, K, L, R = "", A = "", N = 0 }) =>
		isText(D) && isText(K) && isText(L) && isText(R) && isText(A) && isNumber(N),
);

export const isAck = checkOf<AckMessage>("A", ({ L, N }) => isText(L) && isNumber(N));

/** The topic that a server listens to. */
export function topicOf(jobId: string): string {
	return `CKHandoff_${jobId}`;
}
