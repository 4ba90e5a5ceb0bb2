/** A case in which a check does not apply. Its cause is a failure in the trace or the game's data, never a warning. */
export interface Exemption {
	/** The search counts its uses under this name. */
	readonly name: string;
	/** What the trace must show. */
	readonly cause: string;
	readonly permits: string;
}

/** All exemptions of the random search. `docs/internals/search.md` says what may become one. */
export const EXEMPTIONS = {
	crash: {
		name: "crash",
		cause: "The server crashes, or ends while it is frozen.",
		permits: "Edits that it had neither logged nor saved are lost.",
	},
	shutdown: {
		name: "shutdown in an outage",
		cause: "During a shutdown, the server freezes, a DataStore call fails or is slow, or another server holds a lockless key.",
		permits: "The last save is missing. Edits are lost only if the log is off, failing or slow.",
	},
	lostLock: {
		name: "lost lock",
		cause: "The session lock ends without its holder's knowledge.",
		permits: "Edits that were neither logged nor saved by then are lost.",
	},
	rewound: {
		name: "rewind after a freeze",
		cause: "The server freezes for over 6 s, and another one closes its log or takes one of its locks.",
		permits: "Edits that it had neither logged nor saved are lost.",
	},
	overruled: {
		name: "commit aborted from outside",
		cause: "During a commit, a participant's lock is taken, the server freezes, or a DataStore call fails or is slow.",
		permits: "The participants' edits since the commit began are lost.",
	},
	noRedo: {
		name: "commit without a redo record",
		cause: "A late commit has a lockless key, a message or a profile without a log; or it is aborted, loses a participant, or meets a failing log or a freeze.",
		permits: "Other edits are stored before the participants' edits, which are lost if the server ends.",
	},
	failedRedo: {
		name: "redo record not applied",
		cause: "500 s after a redo record was logged, its calls fail or one of its locks cannot be taken; or one of its locks is released or overwritten; or its holder returns, or saves a participant while the log fails.",
		permits: "The participants' edits since the commit began are lost.",
	},
	savedAhead: {
		name: "save ahead of the log",
		cause: "Since 17 s before the earlier edit, a heartbeat or log write has failed or been slow, and not only by a freeze.",
		permits: "A save or message is stored before earlier edits of other players.",
	},
	tooLarge: {
		name: "data over 4 MB",
		cause: "A drop-in's `Data` grows beyond the size of a record.",
		permits:
			"Its unsaved large strings are lost. If a table has filled the record, so are its other unsaved edits.",
	},
	missing: {
		name: "log unavailable",
		cause: "MemoryStore loses the log, or fails when the next server reads it. A `Steal` must first wait for 45 s.",
		permits: "Edits since the last save are lost.",
	},
	unread: {
		name: "log not supported",
		cause: "Studio, an original library or a driver without handoff takes the lock.",
		permits: "Edits since the last save are lost.",
	},
	returned: {
		name: "holder returns too late",
		cause: "A frozen or disconnected server resumes while its lock is being taken.",
		permits: "Edits logged from 4 s before the takeover are lost.",
	},
	overwritten: {
		name: "overwrite",
		cause: "A restore, erasure or offline edit replaces the data.",
		permits: "Edits that it could not have read are lost.",
	},
	lowBudget: {
		name: "low request budget",
		cause: "The server's request budget has been low for 20 s.",
		permits: "A read fails although no fault is injected.",
	},
	racingLoads: {
		name: "racing loads",
		cause: "Two servers load a key through a drop-in, within 0.2 s of each other or after a fault.",
		permits: "The newer load returns `nil` instead of the older one.",
	},
	studioWaits: {
		name: "Studio after a crash",
		cause: "A drop-in in Studio loads a key that a live server had loaded before it crashed.",
		permits: "The load waits until that lock expires, or times out.",
	},
} as const satisfies Record<string, Exemption>;
