import { ReadRecord } from "../backend/backend";
import { Store } from "../backend/store";
import { ok, Result } from "../result";
import { retried } from "../util/threads/operation";
import { DEFAULT_RETRY } from "../util/threads/retry";
import { DAY_SECONDS } from "../util/timing";
import { isAnyJournal, Journal, JournalDecision } from "./journal";
import { changeJournal } from "./journalStore";
import { Recovery } from "./recovery";

/**
 * Erases the player with record `key` from a trade's journal: removes their data, trade ids and user id, and notes that
 * their record no longer needs the journal. The other player's record can still get the trade's outcome.
 *
 * Safe to repeat or apply late: the record that needed this data is gone.
 */
function eraseFromJournal(value: unknown, key: string, userId: number | undefined): JournalDecision {
	if (!isAnyJournal(value)) return { keep: "missing" };
	if (value.Entries[key] === undefined || isBlank(value, key)) return { keep: "as it is", journal: value };
	return {
		write: {
			...value,
			Entries: { ...value.Entries, [key]: { Data: {}, Seen: [] } },
			Settled: { ...value.Settled, [key]: true },
			Meta: { ...value.Meta, UserIds: value.Meta.UserIds.filter((id) => id !== userId) },
		},
	};
}

/** Returns true if a participant's entry in the journal was erased. Pure. */
export function isBlank({ Entries, Settled }: Journal, key: string): boolean {
	const [field] = next(Entries[key].Data as Map<unknown, unknown>);
	return field === undefined && Settled?.[key] === true;
}

/**
 * Erases the entries for `keys` from a journal, once their records are gone. Removes the whole journal if it is a day
 * old and no other record needs it. Returns the number of entries that held data. Yields. Errors: `roblox`.
 */
export function eraseCopies(
	store: Store,
	journalKey: string,
	keys: ReadonlyArray<string>,
	userId: number | undefined,
): Result<number> {
	const read = () => store.read(journalKey, "caller");
	const found = retried(store.platform, DEFAULT_RETRY, read);
	if (!found.success) return found;
	const journal = found.value?.value;
	if (!isAnyJournal(journal)) return ok(0);
	const named = keys.filter((key) => journal.Entries[key] !== undefined);
	const copies = named.filter((key) => !isBlank(journal, key));
	for (const key of copies) {
		const erased = changeJournal(store, journalKey, (value) => eraseFromJournal(value, key, userId));
		if (!erased.success) return erased;
	}
	if (!named.isEmpty() && isDayOld(found.value!, store.now())) {
		new Recovery(store).acknowledgeAll(journalKey, journal.Token, named);
	}
	return ok(copies.size());
}

/**
 * Returns true if the value was last written over a day ago, so that its trade or transaction cannot still be running.
 */
export function isDayOld({ info }: ReadRecord, now: number | undefined): boolean {
	return now !== undefined && info.updatedTime !== undefined && now - info.updatedTime > DAY_SECONDS;
}
