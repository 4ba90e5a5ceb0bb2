import { BatonError } from "../errors";
import { LostReason } from "../record/write";
import { invariant } from "../util/invariant";

/** What is written in a state: the data, the lock's time only, the data without the lock, or only the lock's end. */
export type WriteKind = "save" | "touch" | "release" | "releaseOnly";

/** How far the trade or transaction has come that has reserved a session. */
export type ReservedPhase =
	/** It waits for others, or only cleans up: saves go on. */
	| "shared"
	/** It writes the record, so saves wait. */
	| "frozen"
	/** The same, while the game's own function decides. An edit would be overwritten, so it throws. */
	| "deciding";

/** What a session is doing. What may be written and what a call answers follows from this alone. */
export type SessionState =
	/** It takes updates and is saved. */
	| { readonly kind: "open" }
	/** A trade or transaction has it to itself. */
	| {
			readonly kind: "reserved";
			readonly phase: ReservedPhase;
			/** Whether a write of the trade or transaction was sent. From then on the record may get other data than memory. */
			readonly sent: boolean;
			/** Whether the session ends when the trade or transaction is through. */
			readonly leaveAsked: boolean;
	  }
	/** It is not known whether its transaction is committed, `why` says so. Edits go on top, and only the lock is written. */
	| { readonly kind: "unsure"; readonly why: BatonError }
	/** Its trade is left to the next load. Only the lock may be written. */
	| { readonly kind: "barred"; readonly why: BatonError }
	/** The `onReleasing` handlers run. This state never lasts beyond one step without a yield. */
	| { readonly kind: "parting"; readonly withData: boolean; readonly why?: BatonError }
	/** The lock is being given up, with the data or alone. `why`: the data could not go with the lock. */
	| {
			readonly kind: "leaving";
			readonly withData: boolean;
			readonly why?: BatonError;
			/** How often the store has refused the data for good. */
			readonly refusals: number;
			/** Whether the lock is given up through MemoryStore, too. Then another server may have it, with the data. */
			readonly isMarked?: boolean;
	  }
	/**
	 * One write under a fresh token decides whether the session goes on: for a player who is back, or by `reacquire`.
	 * `marked`: the player is back, and the session was marked. It goes on only if that write is answered.
	 */
	| { readonly kind: "returning"; readonly by: "rejoin" | "reacquire" | "marked"; readonly leaveAsked: boolean }
	/** The lock is given up. `why`: a trade or transaction was unfinished then, so only a load tells what is stored. */
	| { readonly kind: "free"; readonly why?: BatonError }
	/** The lock is another's, or the record is gone. `reason` is left out if nobody can tell. */
	| { readonly kind: "lost"; readonly why: BatonError; readonly reason?: LostReason };

/** What happens to a session. */
export type SessionEvent =
	/** A trade or transaction takes it. */
	| { readonly kind: "reserve" }
	| { readonly kind: "phase"; readonly phase: ReservedPhase }
	/** The first write of the trade or transaction is sent. */
	| { readonly kind: "send" }
	/** The trade or transaction is through, or its outcome is known after all. */
	| { readonly kind: "settled" }
	/** Whether the transaction is committed is not known. */
	| { readonly kind: "unsettled"; readonly why: BatonError }
	/** The next load has to finish the trade. */
	| { readonly kind: "barred"; readonly why: BatonError }
	/** The player is gone, the game releases it, the server closes, or another server asks for it. */
	| { readonly kind: "leave"; readonly hasEditsOnTop?: boolean }
	/** The `onReleasing` handlers have run. */
	| { readonly kind: "parted" }
	/** The release is not answered, so the lock is to be given up through MemoryStore, if possible. */
	| { readonly kind: "mark" }
	/** The server closes and can wait no longer for a trade or transaction. */
	| { readonly kind: "cut"; readonly why: BatonError }
	/** The write that `leaving` or `returning` waits for is stored. */
	| { readonly kind: "landed" }
	/** The write that `returning` waits for has failed. */
	| { readonly kind: "failed" }
	/** The store refuses the data for good. */
	| { readonly kind: "refused"; readonly why: BatonError }
	/** The lock is another's. `reason` as in the state. */
	| { readonly kind: "lost"; readonly why: BatonError; readonly reason?: LostReason }
	/** The user is back on this server, or the game takes a released session back. */
	| { readonly kind: "back"; readonly by: "rejoin" | "reacquire" };

/** How often the store may refuse the data of a release before the lock is given up without them. */
const MOST_REFUSALS = 2;

export const OPEN: SessionState = { kind: "open" };

const parting = (withData: boolean, why?: BatonError): SessionState => ({ kind: "parting", withData, why });
const leaving = (withData: boolean, why?: BatonError) => ({ kind: "leaving", withData, why, refusals: 0 }) as const;

/** The next state, or undefined where the event cannot happen in this one. */
function after(state: SessionState, event: SessionEvent): SessionState | undefined {
	const isOver = state.kind === "leaving" || state.kind === "free" || state.kind === "lost";
	switch (event.kind) {
		case "reserve":
			if (state.kind !== "open") return undefined;
			return { kind: "reserved", phase: "shared", sent: false, leaveAsked: false };
		case "phase":
			// A lock that was lost, or a closing server, has ended the reservation meanwhile.
			if (state.kind === "reserved")
				return { ...state, phase: event.phase, sent: state.sent && event.phase !== "shared" };
			return isOver ? state : undefined;
		case "send":
			if (state.kind === "reserved") return { ...state, sent: true };
			return state.kind === "unsure" ? state : undefined;
		case "settled":
			if (state.kind === "reserved") return state.leaveAsked ? parting(true) : OPEN;
			if (state.kind === "unsure") return OPEN;
			if (state.kind === "leaving" && state.refusals === 0) return { ...state, withData: true, why: undefined };
			return isOver ? state : undefined;
		case "unsettled":
			if (state.kind === "reserved") {
				return state.leaveAsked ? parting(false, event.why) : { kind: "unsure", why: event.why };
			}
			return isOver ? state : undefined;
		case "barred":
			if (state.kind === "reserved") {
				return state.leaveAsked ? parting(false, event.why) : { kind: "barred", why: event.why };
			}
			return isOver ? state : undefined;
		case "leave":
			if (state.kind === "open") return parting(true);
			if (state.kind === "reserved" || state.kind === "returning") return { ...state, leaveAsked: true };
			// The next load would abort the commit that the edits rest on.
			if (state.kind === "unsure" && event.hasEditsOnTop === true) {
				return { kind: "reserved", phase: "frozen", sent: true, leaveAsked: true };
			}
			if (state.kind === "unsure" || state.kind === "barred") return parting(false, state.why);
			return isOver ? state : undefined;
		case "parted":
			return state.kind === "parting" ? leaving(state.withData, state.why) : undefined;
		case "mark":
			// Data that the store refuses could not be stored by another server either.
			if (state.kind !== "leaving") return undefined;
			return state.withData && state.refusals === 0 ? { ...state, isMarked: true } : state;
		case "cut":
			if (state.kind !== "reserved") return state;
			return state.sent ? parting(false, event.why) : parting(true);
		case "landed":
			if (state.kind === "leaving") return { kind: "free", why: state.why };
			if (state.kind === "returning") return state.leaveAsked ? leaving(true) : OPEN;
			return undefined;
		case "failed":
			if (state.kind !== "returning") return undefined;
			// After `reacquire` the lock may be held again or not. Either way it has to be given up.
			if (state.by === "reacquire") return leaving(false);
			// Another server may have the record.
			if (state.by === "marked") return { ...leaving(true), isMarked: true };
			return state.leaveAsked ? leaving(true) : OPEN;
		case "refused": {
			if (state.kind !== "leaving") return undefined;
			const refusals = state.refusals + 1;
			if (refusals < MOST_REFUSALS) return { ...state, refusals };
			return { ...state, refusals, withData: false, why: state.why ?? event.why };
		}
		case "lost":
			if (state.kind === "free" || state.kind === "parting") return undefined;
			return state.kind === "lost" ? state : { kind: "lost", why: event.why, reason: event.reason };
		case "back": {
			const isFree = event.by === "reacquire" && state.kind === "free" && state.why === undefined;
			if (isFree) return { kind: "returning", by: "reacquire", leaveAsked: false };
			if (state.kind !== "leaving" || !state.withData) return undefined;
			return { kind: "returning", by: state.isMarked === true ? "marked" : "rejoin", leaveAsked: false };
		}
	}
}

/** The state of a session after an event. Pure. Throws where the event cannot happen in this state. */
export function transition(state: SessionState, event: SessionEvent): SessionState {
	const following = after(state, event);
	invariant(following !== undefined, `a session that is "${state.kind}" cannot take the event "${event.kind}"`);
	return following;
}

/** Whether the lock is given up or lost, so that no write under it can land any more. Pure. */
export function hasEnded({ kind }: SessionState): boolean {
	return kind === "free" || kind === "lost";
}

/** Whether a commit has the session, or waits for the answer to one of its writes. Pure. */
export function isHeld({ kind }: SessionState): boolean {
	return kind === "reserved" || kind === "unsure";
}

/** Whether the game may still change the profile. Pure. */
export function isActive(state: SessionState): boolean {
	if (state.kind === "reserved") return !state.leaveAsked;
	return state.kind === "open" || state.kind === "unsure" || state.kind === "parting";
}

/**
 * The write that a state allows and asks for; undefined while it allows or needs none. `isWanted`: somebody has asked
 * for a write, or one has failed. `isDirty`: there is something to store. Pure.
 */
export function dueWrite(state: SessionState, isWanted: boolean, isDirty: boolean): WriteKind | undefined {
	const kind = isDirty ? "save" : "touch";
	switch (state.kind) {
		case "open":
			return isWanted ? kind : undefined;
		case "reserved":
			return isWanted && state.phase === "shared" ? kind : undefined;
		case "unsure":
		case "barred":
			return isWanted ? "touch" : undefined;
		case "returning":
			return kind;
		case "leaving":
			return state.withData ? "release" : "releaseOnly";
		case "parting":
		case "free":
		case "lost":
			return undefined;
	}
}

/** Why the game may not save the profile: an error, or that it was released; undefined where the game may. Pure. */
export function closedBy(state: SessionState): BatonError | "released" | undefined {
	switch (state.kind) {
		case "open":
		case "reserved":
			return undefined;
		case "unsure":
		case "barred":
		case "lost":
			return state.why;
		case "parting":
			return state.withData ? undefined : state.why;
		case "leaving":
		case "returning":
		case "free":
			return "released";
	}
}

/** The error that keeps the session from storing its data; undefined if there is none. Pure. */
export function troubleOf(state: SessionState): BatonError | undefined {
	return (state as { readonly why?: BatonError }).why;
}

/** Whether a trade or transaction may have written the record, so that it may hold other data than memory. Pure. */
export function isWrittenByTrade(state: SessionState): boolean {
	return state.kind === "reserved" ? state.sent : troubleOf(state) !== undefined;
}
