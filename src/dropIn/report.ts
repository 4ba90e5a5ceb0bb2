/** What becomes of a value for which Roblox would have failed the whole save. */
export const EFFECTS = {
	skipped: "Saves go on without this change",
	repaired: "It is stored with U+FFFD in place of the broken bytes; cut text with utf8.offset, not with string.sub",
} as const;

export const TOO_LARGE = "is larger than a record's 4 MB";

/** Hears of a value that is not stored as it is. Without `effect`, it is stored as Roblox would store it. `which`
 * names the keys, which differ from player to player. */
export type Report = (path: string, problem: string, effect?: keyof typeof EFFECTS, which?: string) => void;
