import type { State, Switches } from "../engine/model.ts";
import type { Switch } from "./switches.ts";

export type On = Switches<Switch>;
export type Outcome = "committed" | "aborted";

/** The number of the game's own transaction. Forwarding transactions are numbered from 1. */
export const ORIGINAL = 0;

/** How many times each event may happen. */
export interface Budget {
	/** A server starts to forward the message. */
	tries: number;
	/** A write is applied, but its response is lost. */
	lose: number;
	/** A write gets no response, and is applied at any later time or never. */
	late: number;
}

/** A copy of the message in the recipient's inbox. */
export interface Letter {
	readonly tx: number;
	/** If true, the message is delivered only if the marker of `tx` is committed. */
	isBound: boolean;
}

export type Write =
	/** Writes to the recipient's record. `send` is a plain message with the original's id. */
	| { readonly kind: "bind" | "free" | "withdraw" | "send"; readonly tx: number }
	/** Writes to the sender's record. */
	| { readonly kind: "keep" | "freeKept" | "drop"; readonly tx: number }
	| { readonly kind: "claim"; readonly tx: number; readonly earlier?: number }
	/** Writes to the marker of `tx`. */
	| { readonly kind: "commit" | "abort" | "remove"; readonly tx: number };

/** A thread that runs the original transaction or forwards its message, one write at a time. */
export interface Runner {
	readonly tx: number;
	/** Its next write. */
	write: Write;
	/** The transaction that the sender's entry named when the runner last saw it. */
	readonly earlier?: number;
	/** An attempt at `write` got no response. */
	isUnsure?: true;
	/** The marker may still be needed. */
	keepsMarker?: true;
	isKept?: true;
}

export interface World extends State {
	/** The entry in the sender's inbox. `via` is the last forwarding transaction that claimed it. */
	kept?: { isBound: boolean; via?: number };
	inbox: Array<Letter>;
	/** How many times the message was applied to the recipient's data. */
	arrived: number;
	/** Whether the recipient's record remembers the original's id. */
	knowsId?: true;
	readonly markers: Array<Outcome | undefined>;
	runners: Array<Runner>;
	late: Array<Write>;
	readonly budget: Budget;
	/** Only for checking invariants: the original transaction committed, even if its marker is now removed. */
	isCommitted?: true;
}

export function initialOf(budget: Budget): World {
	const runners: Array<Runner> = [{ tx: ORIGINAL, write: { kind: "bind", tx: ORIGINAL } }];
	return { inbox: [], arrived: 0, markers: [undefined], runners, late: [], budget };
}
