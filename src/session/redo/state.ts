import { invariant } from "../../util/invariant";

/** Describes the redo parts that a session has handed to the log during one commit. */
interface Issued {
	/** The highest sequence number of the session's lock for which those parts are valid (rule E17). */
	readonly lastSeq: number;
	/** True if a part contained edits on top of the commit's outcome. */
	readonly hasEdits: boolean;
}

/** One session's position in the life cycle of a redo record. */
export type RedoState =
	/** The session is in no commit, and no redo part of it is valid. */
	| { readonly kind: "idle" }
	/** The session is in a commit for which no redo record has been planned. */
	| { readonly kind: "committing" }
	/** The commit is late and a redo record is planned, but the session has issued no part yet. */
	| { readonly kind: "planned" }
	/** Another server may replay the session's part at any time. */
	| ({ readonly kind: "issued" } & Issued)
	/** The commit is over, but the part must stay valid: a partner's edits may be stored nowhere else yet. */
	| ({ readonly kind: "draining" } & Issued);

export type RedoEvent =
	| { readonly kind: "commitBegan" | "planned" | "commitEnded" }
	| ({ readonly kind: "issued" } & Issued)
	/** A change has become stable, so saves may store it. `hasNewData` is false if the data is the same as before. */
	| { readonly kind: "dataStable"; readonly hasNewData: boolean };

export interface RedoTransition {
	readonly state: RedoState;
	/** If set, the next write must be numbered above this, or a replay could overwrite a newer save (rule E17). */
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
			// A drop-in's tables count as edited even if they are unchanged (rule E12), so `hasEdits` is enough.
			if (state.kind !== "draining" || !(event.hasNewData || state.hasEdits)) return { state };
			return { state: IDLE, skipTo: state.lastSeq };
	}
}
