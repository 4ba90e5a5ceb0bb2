/** The last sentence of the warning about a value that Roblox would reject. It says what Baton does instead. */
export const EFFECTS = {
	skipped: "Saves continue without this change",
	unsaved: "Until that is fixed, none of its changes are saved, so items that it gives away are duplicated",
	repaired: "It is stored with U+FFFD in place of the broken bytes; cut text with utf8.offset, not with string.sub",
} as const;

export const TOO_LARGE = "is larger than a record's 4 MB";
export const HAS_GROWN = "has grown too large for a record's 4 MB; limit its length";

/**
 * Reports that the value at `path` cannot be stored unchanged. Without `effect`, it is converted as Roblox would
 * convert it. `which` lists the affected table keys. It is separate from `problem` so that warnings can be deduplicated
 * across players.
 */
export type ReportUnstorable = (path: string, problem: string, effect?: keyof typeof EFFECTS, which?: string) => void;
