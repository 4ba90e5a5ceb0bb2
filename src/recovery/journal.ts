import { RESERVED_PREFIX } from "../backend/limits";
import { JOURNAL_KIND } from "../record/types";

export { JOURNAL_KIND };

/** The state of a trade. Only `Preparing` can change. */
export type JournalState = "Preparing" | "Committed" | "Aborted";

/** One participant's result of a trade. */
export interface JournalEntry {
	/** The participant's data after the trade, in stored form. */
	readonly Data: unknown;
	/** The ids of the record's recent trades, including this one. */
	readonly Seen: ReadonlyArray<string>;
}

/** The stored record of a trade: its state, and both players' data after it. Field names must not change. */
export interface Journal {
	readonly Kind: typeof JOURNAL_KIND;
	/**
	 * A GUID that each player's record stores next to the journal's key. A record's pointer counts only if its token
	 * matches, so an old pointer never matches another trade's journal.
	 */
	readonly Token: string;
	/** The trade's id. */
	readonly Id: string;
	readonly State: JournalState;
	/**
	 * The number of the try that created the journal, if not the first. If the journal is deleted and a delayed earlier
	 * try recreates it, the different number reveals that.
	 */
	readonly Try?: number;
	/** The participants' results, by their record keys. */
	readonly Entries: Readonly<Record<string, JournalEntry>>;
	/** The keys of the records that no longer need this journal. */
	readonly Settled: Readonly<Record<string, boolean>>;
	readonly Meta: { readonly UserIds: ReadonlyArray<number> };
}

/** The result of a transform of a journal. */
export type JournalDecision =
	| { readonly write: Journal }
	/** Nothing was written, because the journal already has the change or another decision. `journal` is its value. */
	| { readonly write?: undefined; readonly keep: "as it is"; readonly journal: Journal }
	/** The key holds no journal with this token. */
	| { readonly write?: undefined; readonly keep: "missing" };

/** Returns the key for a trade's journal. `guid` has no braces. */
export function journalKey(guid: string): string {
	return `${RESERVED_PREFIX}${guid}`;
}

/** Whether a stored value is a well-formed journal for `token`. Pure. */
export function isJournal(value: unknown, token: string): value is Journal {
	return isAnyJournal(value) && value.Token === token;
}

/** Whether a stored value is a well-formed journal of any trade. Pure. */
export function isAnyJournal(value: unknown): value is Journal {
	if (!typeIs(value, "table")) return false;
	const { Kind, Token, Id, State, Entries, Settled } = value as unknown as Journal;
	if (Kind !== JOURNAL_KIND || !typeIs(Token, "string") || !typeIs(Id, "string")) return false;
	if (State !== "Preparing" && State !== "Committed" && State !== "Aborted") return false;
	return typeIs(Entries, "table") && (Settled === undefined || typeIs(Settled, "table"));
}

/** Returns a participant's entry, or undefined if it is missing or malformed. Pure. */
export function entryOf(journal: Journal, key: string): JournalEntry | undefined {
	const entry = (journal.Entries as Partial<Record<string, JournalEntry>>)[key];
	if (!typeIs(entry, "table") || entry.Data === undefined) return undefined;
	return typeIs(entry.Seen, "table") ? entry : undefined;
}

/**
 * Returns true if the journal notes that the record `key` no longer needs it. `Settled` may be missing, since a backend
 * may drop an empty table. Pure.
 */
export function isSettled(journal: Journal, key: string): boolean {
	return (journal.Settled as Journal["Settled"] | undefined)?.[key] === true;
}

/** Returns true if no participant's record needs the journal any more, so that it can be removed. Pure. */
export function isAllSettled(journal: Journal): boolean {
	for (const [key] of pairs(journal.Entries)) {
		if (!isSettled(journal, key)) return false;
	}
	return true;
}

/**
 * Step 1 of a trade: creates the journal.
 *
 * Safe to repeat or apply late: no record points to the journal before this succeeds, a second run finds its own token,
 * and a journal that is recreated after its removal is never committed.
 */
export function createJournal(value: unknown, journal: Journal): JournalDecision {
	if (value === undefined) return { write: journal };
	if (!isJournal(value, journal.Token)) return { keep: "missing" };
	const isEarlier = value.State === "Preparing" && (value.Try ?? 1) < (journal.Try ?? 1);
	return isEarlier ? { write: journal } : { keep: "as it is", journal: value };
}

/**
 * Step 3 of a trade: changes the journal to `Committed`, unless it is already decided. `made` is the journal whose
 * creation was acknowledged. One with another `Try` counts as missing, since a delayed write may have recreated it
 * after recovery finished the trade (rule 5.5). Pure.
 */
export function commitJournal(value: unknown, made: Journal): JournalDecision {
	const isAnew = isJournal(value, made.Token) && value.Try !== made.Try;
	return isAnew ? { keep: "missing" } : decideJournal(value, made.Token, "Committed");
}

/**
 * Decides a trade by compare-and-set. It changes only an undecided journal, and never creates one.
 *
 * Safe to repeat or apply late: an existing decision always stays.
 */
export function decideJournal(value: unknown, token: string, decision: "Committed" | "Aborted"): JournalDecision {
	if (!isJournal(value, token)) return { keep: "missing" };
	if (value.State !== "Preparing") return { keep: "as it is", journal: value };
	return { write: { ...value, State: decision } };
}

/**
 * Records in the journal that these participants' records have the trade's outcome. The caller removes the journal once
 * all do.
 *
 * Safe to repeat or apply late: it only ever adds participants.
 */
export function settleJournal(value: unknown, token: string, keys: ReadonlyArray<string>): JournalDecision {
	if (!isJournal(value, token)) return { keep: "missing" };
	const settled = value.Settled ?? {};
	if (keys.every((key) => settled[key] === true)) return { keep: "as it is", journal: value };
	const grown: Record<string, boolean> = { ...settled };
	for (const key of keys) grown[key] = true;
	return { write: { ...value, Settled: grown } };
}

/** Returns the journal after a transform, or undefined if there is none. Pure. */
export function journalIn(decision: JournalDecision): Journal | undefined {
	if (decision.write !== undefined) return decision.write;
	return decision.keep === "as it is" ? decision.journal : undefined;
}
