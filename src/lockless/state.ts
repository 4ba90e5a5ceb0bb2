import { ReservedPhase } from "../session/state";
import { invariant } from "../util/invariant";

/** What a lockless profile does. */
export type LocklessState =
	/** It flushes, unless `isClosing`: then it makes its last write. */
	| { readonly kind: "free"; readonly isClosing: boolean }
	/** A transaction has it to itself. */
	| { readonly kind: "reserved"; readonly isClosing: boolean; readonly phase: ReservedPhase }
	/** The server closes, and has stopped waiting for its transaction, whose steps end. */
	| { readonly kind: "cut"; readonly isClosing: true }
	/** All of it was written for the last time. */
	| { readonly kind: "ended"; readonly isClosing: true; readonly wasCut: boolean };

export type LocklessEvent =
	| { readonly kind: "reserve" | "unreserve" | "close" | "cut" | "end" }
	| { readonly kind: "phase"; readonly phase: ReservedPhase };

/** The next state; `state` itself if the event changes nothing. Throws if the event cannot happen in it. Pure. */
export function transition(state: LocklessState, event: LocklessEvent): LocklessState {
	const { isClosing } = state;
	switch (event.kind) {
		case "reserve":
			invariant(state.kind === "free", "one transaction at most has a lockless profile, and none an ended one");
			return { kind: "reserved", isClosing, phase: "shared" };
		case "phase":
			return state.kind === "reserved" ? { ...state, phase: event.phase } : state;
		case "unreserve":
			return state.kind === "reserved" ? { kind: "free", isClosing } : state;
		case "close":
			return isClosing ? state : { ...state, isClosing: true };
		case "cut":
			return state.kind === "reserved" ? { kind: "cut", isClosing: true } : state;
		case "end":
			return state.kind === "ended" ? state : { kind: "ended", isClosing: true, wasCut: state.kind !== "free" };
	}
}

/** Whether the steps of its transaction are to end. Pure. */
export function isCut(state: LocklessState): boolean {
	return state.kind === "cut" || (state.kind === "ended" && state.wasCut);
}
