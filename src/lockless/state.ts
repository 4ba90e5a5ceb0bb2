import { ReservedPhase } from "../session/state";
import { invariant } from "../util/diagnostics/invariant";

export type LocklessState =
	/** No transaction is using the profile. It flushes normally, or for the last time if `isClosing`. */
	| { readonly kind: "free"; readonly isClosing: boolean }
	/** A transaction has exclusive use of the profile. */
	| { readonly kind: "reserved"; readonly isClosing: boolean; readonly phase: ReservedPhase }
	/** The server is shutting down and has stopped waiting for the transaction, whose retries end. */
	| { readonly kind: "cut"; readonly isClosing: true }
	/** The profile will not write again. */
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

/** Returns true if the profile's transaction must stop retrying its writes. Pure. */
export function isCut(state: LocklessState): boolean {
	return state.kind === "cut" || (state.kind === "ended" && state.wasCut);
}
