/** What {@link planRedo} needs to know about one session whose commit is late (rule E7). */
export interface LateSession {
	/**
	 * The store that holds the outcomes of the session's transactions. Undefined if other servers cannot read the
	 * session's log or record.
	 */
	readonly markers: object | undefined;
	/**
	 * False if the session's commit also writes a lockless key or sends a message, or if a participant has left it.
	 * Another server could not finish such a commit from the log.
	 */
	readonly isCommitRedoable: boolean;
}

/**
 * Whether the next write of the log includes a redo record. `none`: no commit needs one. `ready`: it does, with the
 * data of `size` sessions. `blocked`: one is needed but not possible.
 */
export type RedoPlan =
	| { readonly kind: "none" }
	| { readonly kind: "ready"; readonly size: number }
	| { readonly kind: "blocked"; readonly by: "unloggedSession" | "differentMarkers" | "commit" };

/**
 * Plans one redo record for all sessions in late commits, or none at all. A record for only some of them could store
 * one half of a transfer between two sessions (rule E15). Pure.
 */
export function planRedo(sessions: ReadonlyArray<LateSession>): RedoPlan {
	if (sessions.isEmpty()) return { kind: "none" };
	for (const { markers, isCommitRedoable } of sessions) {
		if (markers === undefined) return { kind: "blocked", by: "unloggedSession" };
		if (markers !== sessions[0].markers) return { kind: "blocked", by: "differentMarkers" };
		if (!isCommitRedoable) return { kind: "blocked", by: "commit" };
	}
	return { kind: "ready", size: sessions.size() };
}
