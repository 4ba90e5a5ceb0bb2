import type { State, Switches } from "../engine/model.ts";
import type { Switch } from "./switches.ts";

export type On = Switches<Switch>;
export type Outcome = "committed" | "aborted";

/** The game's own transaction. Those that forward its message have the numbers from 1. */
export const ORIGINAL = 0;

/** How often each kind of thing may happen. */
export interface Budget {
	/** A server sets out to forward the message. */
	tries: number;
	/** A write lands, and its answer is lost. */
	lose: number;
	/** A write is not answered, and lands at any later time or never. */
	late: number;
}

/** A copy of the message in the recipient's inbox. */
export interface Letter {
	readonly tx: number;
	/** It counts only if the marker of `tx` says committed. */
	isBound: boolean;
}

export type Write =
	/** In the recipient's record. `send` is a plain message under the original's id. */
	| { readonly kind: "bind" | "free" | "withdraw" | "send"; readonly tx: number }
	/** In the sender's record. */
	| { readonly kind: "keep" | "freeKept" | "drop"; readonly tx: number }
	| { readonly kind: "claim"; readonly tx: number; readonly earlier?: number }
	/** Of the marker of `tx`. */
	| { readonly kind: "commit" | "abort" | "remove"; readonly tx: number };

/** A thread that runs the original transaction or forwards its message, one write at a time. */
export interface Runner {
	readonly tx: number;
	/** Its next write. */
	write: Write;
	/** The transaction that the sender's entry named when the runner last saw it. */
	readonly earlier?: number;
	/** A try of `write` was not answered. */
	isUnsure?: true;
	/** The marker may still be needed. */
	keepsMarker?: true;
	isKept?: true;
}

export interface World extends State {
	/** The entry in the sender's inbox. `via` is the last transaction that has set out to deliver it. */
	kept?: { isBound: boolean; via?: number };
	inbox: Array<Letter>;
	/** How often the recipient's data have the message's effect. */
	arrived: number;
	/** Whether the recipient's record remembers the original's id. */
	knowsId?: true;
	readonly markers: Array<Outcome | undefined>;
	runners: Array<Runner>;
	late: Array<Write>;
	readonly budget: Budget;
	/** For the judge, since markers are removed. */
	isCommitted?: true;
}

export function initialOf(budget: Budget): World {
	const runners: Array<Runner> = [{ tx: ORIGINAL, write: { kind: "bind", tx: ORIGINAL } }];
	return { inbox: [], arrived: 0, markers: [undefined], runners, late: [], budget };
}
