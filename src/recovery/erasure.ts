import { ReadRecord } from "../backend/backend";
import { Store } from "../backend/store";
import { ok, Result } from "../result";
import { retried } from "../util/operation";
import { DEFAULT_RETRY } from "../util/retry";
import { DAY_SECONDS } from "../util/timing";
import { isAnyJournal, Journal, JournalDecision } from "./journal";
import { changeJournal } from "./journalStore";
import { Recovery } from "./recovery";

/**
 * A journal without what it holds of one participant: data, ids of trades, and user id. That participant counts as done,
 * since its record is gone. The other one keeps its part, and finishes the trade with it.
 *
 * Harmless when it crashes, runs again or lands late: what it takes away is not wanted any more.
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

/** Whether a participant's entry was erased. Pure. */
export function isBlank({ Entries, Settled }: Journal, key: string): boolean {
	const [field] = next(Entries[key].Data as Map<unknown, unknown>);
	return field === undefined && Settled?.[key] === true;
}

/**
 * Takes the entries of `keys`, which no record needs, out of a journal. The journal goes as a whole if it is a day old
 * and nobody else needs it. Returns how many entries held data. Yields. Errors: `roblox`.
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

/** Whether nobody has written there for a day, so that no trade and no transaction is still under way. */
export function isDayOld({ info }: ReadRecord, now: number | undefined): boolean {
	return now !== undefined && info.updatedTime !== undefined && now - info.updatedTime > DAY_SECONDS;
}
