/**
 * A drop-in's tables, which the game changes in place, and which its session gets only through scans. Nothing yields.
 */
export interface GameTables {
	/** Returns true if the game has changed them since the last scan. Must not throw. */
	readonly hasUnscannedChanges: () => boolean;
	/** Returns true if they are scanned only for saves, so that the log can be minutes behind. */
	readonly isScannedAtSaves: () => boolean;
	/** Scans them if they can be, and returns the newest snapshot. It is the same table until the data changes. */
	readonly scanNow: () => object;
	/** Returns true once the game sees the session as ended, which is before its release begins. */
	readonly isEndedByGame: () => boolean;
	/** Returns the one player on this server whose profile this is, if there is one. */
	readonly owner: () => Player | undefined;
	/** Ends the session for the game, with its usual signals. */
	readonly endForGame: () => void;
}
