import { RESERVED_PREFIX } from "../backend/limits";
import { JOURNAL_KIND } from "../record/types";

export { JOURNAL_KIND };

/** Whether a trade is decided, and how. */
export type JournalState = "Preparing" | "Committed" | "Aborted";

/** What a trade gives to one of its two records. */
export interface JournalEntry {
	/** The data after the trade, as they are stored. */
	readonly Data: unknown;
	/** The ids of the record's last trades, with this one. */
	readonly Seen: ReadonlyArray<string>;
}

/** The record of a trade: whether it is committed, and the data of both players after it. Field names never change. */
export interface Journal {
	readonly Kind: typeof JOURNAL_KIND;
	/** A GUID that is also in the pointers of both records. So an old pointer never fits another trade's journal. */
	readonly Token: string;
	/** The trade's id. */
	readonly Id: string;
	readonly State: JournalState;
	/** Which try has made it, from the second on. An earlier one may still land, and make it anew once it is gone. */
	readonly Try?: number;
	/** By the keys of the records. */
	readonly Entries: Readonly<Record<string, JournalEntry>>;
	/** The records that are done. */
	readonly Settled: Readonly<Record<string, boolean>>;
	readonly Meta: { readonly UserIds: ReadonlyArray<number> };
}

/** How a change of a journal ended. */
export type JournalDecision =
	| { readonly write: Journal }
	/** It was as wanted already, or decided before: this is the journal. */
	| { readonly write?: undefined; readonly keep: "as it is"; readonly journal: Journal }
	/** There is no journal of this token. */
	| { readonly write?: undefined; readonly keep: "missing" };

/** The key of a journal's record; `guid` without braces. */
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

/** A participant's usable entry, or undefined. Pure. */
export function entryOf(journal: Journal, key: string): JournalEntry | undefined {
	const entry = (journal.Entries as Partial<Record<string, JournalEntry>>)[key];
	if (!typeIs(entry, "table") || entry.Data === undefined) return undefined;
	return typeIs(entry.Seen, "table") ? entry : undefined;
}

/** Whether a participant is known to be done; a store may have left out an empty table of them. Pure. */
export function isSettled(journal: Journal, key: string): boolean {
	return (journal.Settled as Journal["Settled"] | undefined)?.[key] === true;
}

/** Whether every participant is settled. Pure. */
export function isAllSettled(journal: Journal): boolean {
	for (const [key] of pairs(journal.Entries)) {
		if (!isSettled(journal, key)) return false;
	}
	return true;
}

/**
 * Write 1: makes the journal.
 *
 * Harmless when it crashes, runs again or lands late: nothing points at it before it is answered, a second run finds
 * its own token, and one that lands after the journal is gone leaves a record that nothing points at or commits.
 */
export function createJournal(value: unknown, journal: Journal): JournalDecision {
	if (value === undefined) return { write: journal };
	if (!isJournal(value, journal.Token)) return { keep: "missing" };
	const isEarlier = value.State === "Preparing" && (value.Try ?? 1) < (journal.Try ?? 1);
	return isEarlier ? { write: journal } : { keep: "as it is", journal: value };
}

/** Write 4, by the coordinator: commits only the journal that its answered try has `made` (rule 5.5). Pure. */
export function commitJournal(value: unknown, made: Journal): JournalDecision {
	const isAnew = isJournal(value, made.Token) && value.Try !== made.Try;
	return isAnew ? { keep: "missing" } : decideJournal(value, made.Token, "Committed");
}

/**
 * The one compare-and-set that decides a trade. Only an undecided journal takes a
 * decision, and none is ever made here.
 *
 * Harmless when it crashes, runs again or lands late: a decision that is there stays, whoever made it.
 */
export function decideJournal(value: unknown, token: string, decision: "Committed" | "Aborted"): JournalDecision {
	if (!isJournal(value, token)) return { keep: "missing" };
	if (value.State !== "Preparing") return { keep: "as it is", journal: value };
	return { write: { ...value, State: decision } };
}

/**
 * Notes participants that are done. The caller removes the journal once all of them are.
 *
 * Harmless when it crashes, runs again or lands late: what it notes stays true.
 */
export function settleJournal(value: unknown, token: string, keys: ReadonlyArray<string>): JournalDecision {
	if (!isJournal(value, token)) return { keep: "missing" };
	const settled = value.Settled ?? {};
	if (keys.every((key) => settled[key] === true)) return { keep: "as it is", journal: value };
	const grown: Record<string, boolean> = { ...settled };
	for (const key of keys) grown[key] = true;
	return { write: { ...value, Settled: grown } };
}

/** The journal as a change has left it; undefined if there is none. Pure. */
export function journalIn(decision: JournalDecision): Journal | undefined {
	if (decision.write !== undefined) return decision.write;
	return decision.keep === "as it is" ? decision.journal : undefined;
}
