import type { State, Switches } from "../engine/model.ts";
import type { Switch } from "./switches.ts";

/** How many times each event may happen. */
export interface Budget {
	join: number;
	/** A session reads its inbox. */
	look: number;
	/** A write is applied, but its response is lost. */
	lose: number;
	/** A write gets no response, and is applied at any later time or never. */
	late: number;
	/** A late write is applied twice. */
	twice: number;
	crash: number;
	/** Another server takes a running server's lock. */
	steal: number;
	/** The player rejoins after a failed release. */
	adopt: number;
	/** A sender gives up, or crashes. */
	quit: number;
	/** A lock renewal, which writes no data. */
	touch: number;
	transaction: number;
	/** A server closes in the middle of a transaction. */
	cut: number;
	tail: number;
	/** An operator restores an earlier version. */
	revert: number;
}

export interface Scene {
	readonly servers: number;
	/** The messages of each sender. `binds`: its one message is part of a transaction. */
	readonly senders: ReadonlyArray<{ readonly ids: Ids; readonly binds?: true }>;
	readonly budget: Partial<Budget>;
	/** The maximum number of messages in the inbox. */
	readonly capacity?: number;
	/** Senders share ids, so no order is promised. */
	readonly isUnordered?: true;
	/** The first server does not define the message. */
	readonly lacksMessage?: true;
}

export interface Setup extends Scene {
	readonly on: Switches<Switch>;
}

/** A message is modelled as its id, and a player's data as the ordered list of messages applied to it. */
export type Ids = ReadonlyArray<number>;
export type Inbox = ReadonlyArray<{ readonly id: number; readonly isBound: boolean }>;
export type Outcome = "committed" | "aborted";

export interface StoredRecord {
	data: Ids;
	lock?: { readonly server: number; readonly token: number; readonly seq: number };
	inbox: Inbox;
	knownIds: Ids;
	pending?: Ids;
	releasedToken?: number;
	/** Only for checking invariants: whether an operator's revert is intact, or an earlier session overwrote it. */
	revert?: "stands" | "overwritten";
}

export interface Send {
	readonly kind: "send";
	readonly sender: number;
	readonly id: number;
	readonly isBound: boolean;
}

/** A session's data. */
export interface View {
	data: Ids;
	/** The messages that are applied to the data, but may still be in the inbox. */
	taken: Ids;
	/** Bound messages whose transaction is aborted. */
	aborted: Ids;
}

export interface SessionWrite extends Readonly<View> {
	/** `touch` and `unlock` have no data. */
	readonly kind: "save" | "release" | "prepare" | "touch" | "unlock";
	readonly server: number;
	readonly token: number;
	readonly seq: number;
	readonly answered: number;
	/** For an adoption: the token of the lock that it replaces. */
	readonly adopts?: number;
	readonly decided?: Outcome;
	/** What a prepare stores as `Pending`. */
	readonly outcome?: Ids;
	/** Only with the switch `merge` off: the session's copy of the inbox, which overwrites the stored one. */
	readonly inbox?: Inbox;
	/** Only with the switch `fixed` off: the messages that the transform applied itself. */
	found?: Ids;
}

export type Write = Send | SessionWrite;
export type Answer = "ok" | "full" | "lost" | "unresolved";

/** A write in flight. `answer` is set once the store has processed it. */
export interface Flight<W extends Write = Write> {
	readonly write: W;
	answer?: Answer;
}

export interface Session extends View {
	/** All messages that it knows to be applied. */
	knownIds: Ids;
	readonly inboxAtLoad: Inbox;
	token: number;
	/** The sequence numbers of its last sent write and its last confirmed write. */
	sent: number;
	answered: number;
	adopts?: number;
	flight?: Flight<SessionWrite>;
	/** The result of an inbox read, which may be stale by the time it is applied. */
	read?: Inbox;
	/** Its transaction, which has an outcome once it is prepared. */
	transaction?: { readonly outcome?: Ids };
	decided?: Outcome;
	isLeaving: boolean;
	/** Its last write got no response. */
	hasFailed: boolean;
}

export interface Sender {
	/** The number of messages that it has finished sending. */
	done: number;
	/** The progress of a transaction's message. */
	phase?: "bound" | "committed" | "over";
	flight?: Flight<Send>;
	/** An earlier attempt got no response. */
	isUnsure: boolean;
}

export interface World extends State {
	record: StoredRecord;
	readonly servers: Array<{ isDead?: true; session?: Session }>;
	readonly senders: Array<Sender>;
	late: Array<Write>;
	nextToken: number;
	/** The markers of the holder's transaction, and of the sender's. */
	holderMarker?: Outcome;
	senderMarker?: Outcome | "removed";
	tail?: { readonly token: number; readonly seq: number; readonly data: Ids; readonly taken: Ids };
	/** The version that an operator may restore. */
	earlier?: StoredRecord;
	readonly budget: Budget;

	// The remaining fields are only for checking invariants.
	acknowledged: Ids;
	refused: Ids;
	isReverted?: true;
}

const FAULTS = { lose: 0, late: 0, twice: 0, crash: 0, steal: 0, quit: 0, cut: 0, revert: 0 };

export function initialOf({ servers, senders, budget }: Scene): World {
	return {
		record: { data: [], inbox: [], knownIds: [] },
		servers: Array.from({ length: servers }, () => ({})),
		senders: senders.map(() => ({ done: 0, isUnsure: false })),
		late: [],
		nextToken: 1,
		budget: { join: 2, look: 1, adopt: 0, touch: 0, transaction: 0, tail: 0, ...FAULTS, ...budget },
		acknowledged: [],
		refused: [],
	};
}

export function unionOf(some: Ids, others: Ids): Ids {
	return [...new Set([...some, ...others])].sort((a, b) => a - b);
}

export function without(ids: Ids, gone: Ids): Ids {
	return ids.filter((id) => !gone.includes(id));
}
