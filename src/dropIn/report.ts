/** The sentences that tell what Baton does with a value for which Roblox would have failed the whole save. */
export const EFFECTS = {
	skipped: "Saves go on without this change",
	repaired: "It is stored with U+FFFD in place of the broken bytes; cut text with utf8.offset, not with string.sub",
} as const;

export const TOO_LARGE = "is larger than a record's 4 MB";

/**
 * Receives a value that cannot be stored unchanged. Without `effect`, it is converted as Roblox would convert it.
 * `which` lists the affected keys, which differ between players.
 */
export type Report = (path: string, problem: string, effect?: keyof typeof EFFECTS, which?: string) => void;
