import { invariant } from "../../util/diagnostics/invariant";

/** Describes the data that a session has supplied for the redo record during one commit. */
interface Issued {
	/**
	 * Another server may store that data from the log as long as the write sequence number in the profile's record is
	 * at most this (rule E17).
	 */
	readonly lastSeq: number;
	/** True if the logged data included edits that the game made after it saw the commit's outcome. */
	readonly hasEdits: boolean;
}

/**
 * Whether a session's data is in the *redo record*: the part of the write-ahead log from which another server can
 * finish a late commit (rule E7), if this server crashes.
 */
export type RedoState =
	/** The session is in no commit, and no data that it logged for an earlier one can overwrite its next save. */
	| { readonly kind: "idle" }
	/**
	 * The session is in a commit that is not late (rule E7), or for which no redo record is possible.
	 */
	| { readonly kind: "committing" }
	/**
	 * The commit is late (rule E7), so the next write of the log will collect the session's latest
	 * data.
	 */
	| { readonly kind: "planned" }
	/** The session's latest data was collected for the log, so another server may store it at any time. */
	| ({ readonly kind: "issued" } & Issued)
	/**
	 * The commit is over, but the session's logged data must stay valid. Recovery stores all participants' data or
	 * none, and another participant's edits may be stored nowhere else yet.
	 */
	| ({ readonly kind: "draining" } & Issued);

export type RedoEvent =
	| { readonly kind: "commitBegan" | "planned" | "commitEnded" }
	| ({ readonly kind: "issued" } & Issued)
	/**
	 * A change no longer waits for a commit, so saves may store it. `hasNewData` is false if the data is the same as
	 * before.
	 */
	| { readonly kind: "dataStable"; readonly hasNewData: boolean };

export interface RedoTransition {
	readonly state: RedoState;
	/**
	 * If set, the session's next write must have a higher sequence number than this. Otherwise another server could
	 * store the redo record's older data over that write (rule E17).
	 */
	readonly skipTo?: number;
}

export const IDLE: RedoState = { kind: "idle" };

/** Returns the state after `event`. Throws if the event cannot happen in `state`. Pure. */
export function redoTransition(state: RedoState, event: RedoEvent): RedoTransition {
	const isInCommit = state.kind !== "idle" && state.kind !== "draining";
	invariant(
		event.kind === "dataStable" || isInCommit === (event.kind !== "commitBegan"),
		`a redo part that is "${state.kind}" cannot take the event "${event.kind}"`,
	);
	switch (event.kind) {
		case "commitBegan":
			return { state: { kind: "committing" }, skipTo: state.kind === "draining" ? state.lastSeq : undefined };
		case "planned":
			return { state: state.kind === "committing" ? { kind: "planned" } : state };
		case "issued": {
			const earlier = state.kind === "issued" ? state : undefined;
			invariant(event.lastSeq >= (earlier?.lastSeq ?? 0), "the range of a redo part never shrinks (rule E17)");
			return { state: { ...event, hasEdits: event.hasEdits || earlier?.hasEdits === true } };
		}
		case "commitEnded":
			return { state: state.kind === "issued" ? { ...state, kind: "draining" } : IDLE };
		case "dataStable":
			// Invalidate the logged data once it may be outdated: the data has changed, or the logged data has edits
			// that this change may have reverted. A change that keeps the same data is not enough, since a commit
			// always adds one for each drop-in profile (rule E12).
			if (state.kind !== "draining" || !(event.hasNewData || state.hasEdits)) return { state };
			return { state: IDLE, skipTo: state.lastSeq };
	}
}
