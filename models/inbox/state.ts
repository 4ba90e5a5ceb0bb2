import type { State, Switches } from "../engine/model.ts";
import type { Switch } from "./switches.ts";

/** How often each kind of thing may happen. */
export interface Budget {
	join: number;
	/** A session reads its inbox. */
	look: number;
	/** A write lands, and its answer is lost. */
	lose: number;
	/** A write is not answered, and lands at any later time or never. */
	late: number;
	/** Such a write lands twice. */
	twice: number;
	crash: number;
	/** The lock of a server that lives on is taken. */
	steal: number;
	/** The player is back after a failed release. */
	adopt: number;
	/** A sender gives up, or crashes. */
	quit: number;
	/** A write of the lock alone. */
	touch: number;
	transaction: number;
	/** A server closes in the middle of a transaction. */
	cut: number;
	tail: number;
	/** An operator puts an earlier version back. */
	revert: number;
}

export interface Scene {
	readonly servers: number;
	/** The messages of each sender. `binds`: its one message is part of a transaction. */
	readonly senders: ReadonlyArray<{ readonly ids: Ids; readonly binds?: true }>;
	readonly budget: Partial<Budget>;
	/** How many messages the inbox takes. */
	readonly capacity?: number;
	/** Senders share ids, so no order is promised. */
	readonly isUnordered?: true;
	/** The first server is of a release that knows no messages. */
	readonly hasOldServer?: true;
}

export interface Setup extends Scene {
	readonly on: Switches<Switch>;
}

/** Messages are numbers. Data are the list of messages whose effect they have, in order. */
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
	/** For the judge: an operator has put it back, and a session from before has written over that. */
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
	/** The messages that the data hold and that may still be in the inbox. */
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
	/** The token that it takes over from. */
	readonly adopts?: number;
	readonly decided?: Outcome;
	/** What a prepare stores as `Pending`. */
	readonly outcome?: Ids;
	/** Only without `merge`: the inbox that the session knows. */
	readonly inbox?: Inbox;
	/** Only without `fixed`: what the transform has applied by itself. */
	found?: Ids;
}

export type Write = Send | SessionWrite;
export type Answer = "ok" | "full" | "lost" | "unresolved";

/** A write under way. It has landed once it has an answer. */
export interface Flight<W extends Write = Write> {
	readonly write: W;
	answer?: Answer;
}

export interface Session extends View {
	/** All messages that it knows to be applied. */
	knownIds: Ids;
	readonly inboxAtLoad: Inbox;
	token: number;
	/** The numbers of its last write, and of its last answered one. */
	sent: number;
	answered: number;
	adopts?: number;
	flight?: Flight<SessionWrite>;
	/** An inbox that it has read. It may be old when it arrives. */
	read?: Inbox;
	/** Its transaction, which has an outcome once it is prepared. */
	transaction?: { readonly outcome?: Ids };
	decided?: Outcome;
	isLeaving: boolean;
	/** Its last write was not answered. */
	hasFailed: boolean;
}

export interface Sender {
	/** How many of its messages it is through with. */
	done: number;
	/** Of a transaction's message. */
	phase?: "bound" | "committed" | "over";
	flight?: Flight<Send>;
	/** An earlier try was not answered. */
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
	/** The version that an operator may put back. */
	earlier?: StoredRecord;
	readonly budget: Budget;

	// What only the judge knows.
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
