import { invariant } from "../../util/invariant";

/** Summarizes what a session has written to the log for a redo record during one commit. */
interface Issued {
	/**
	 * Another server may replay the logged data as long as the record's write sequence number is at most this (rule
	 * E17).
	 */
	readonly lastSeq: number;
	/** True if the logged data included edits that the game made after it saw the commit's outcome. */
	readonly hasEdits: boolean;
}

/** One session's position in the life cycle of a redo record. */
export type RedoState =
	/** The session is in no commit, and the log holds no redo data of it that could still be replayed. */
	| { readonly kind: "idle" }
	/** The session is in a commit for which no redo record has been planned. */
	| { readonly kind: "committing" }
	/** The commit has taken over 5 s and a redo record is planned, but the session's data is not in it yet. */
	| { readonly kind: "planned" }
	/** The session's data is in a redo record, which another server may replay at any time. */
	| ({ readonly kind: "issued" } & Issued)
	/**
	 * The commit is over, but the session's data in the redo record must stay replayable: another participant's edits
	 * may be stored nowhere else yet.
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
	 * If set, the session's next write must have a higher sequence number than this. Otherwise replaying the redo
	 * record could overwrite that newer save (rule E17).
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
			// A drop-in's tables count as edited even if they are unchanged, so `hasEdits` covers them without a
			// separate check (rule E12).
			if (state.kind !== "draining" || !(event.hasNewData || state.hasEdits)) return { state };
			return { state: IDLE, skipTo: state.lastSeq };
	}
}
