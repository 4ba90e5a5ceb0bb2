import { MESSAGES } from "../../util/timing";

/** How many ids a record keeps (messages and purchases have lists of their own). */
const KEPT_IDS = 200;

/** Stands between the time and the id: of the game, or made for a single call. */
const GIVEN = "=";
const MADE = "~";

/**
 * The text that names a message in a record: the second in which it was sent, on the store's clock, and its id. An id
 * that the game gives is remembered for long, one that is `isMade` for a single call only for minutes. Pure.
 */
export function messageId(sentAt: number, id: string, isMade: boolean): string {
	return string.format("%d%s%s", sentAt, isMade ? MADE : GIVEN, id);
}

/** The id without the time. Two servers that send the same id do it at different times. Pure. */
function nameOf(id: string): string {
	return id.match("^%d+(.*)$")[0] as string;
}

/** When a message was sent, in Unix seconds on the store's clock. Pure. */
export function sentAt(id: string): number {
	return tonumber(id.match("^%d+")[0]) ?? 0;
}

/** Whether one of the ids names the same message. Pure. */
export function isAmong(id: string, ids: ReadonlyArray<string>): boolean {
	const name = nameOf(id);
	return ids.some((other) => nameOf(other) === name);
}

/**
 * Whether a record can take one more message: none of the ids that it has to remember may go for it. `ids` are those
 * that it knows, whether their messages wait or not. Pure.
 */
export function hasRoomFor(id: string, ids: ReadonlyArray<string>): boolean {
	const since = sentAt(id) - MESSAGES.keptId;
	return ids.filter((other) => sentAt(other) > since).size() < KEPT_IDS;
}

/** The remembered ids with those of more messages. What nobody can ask for any more is left out. Pure. */
export function withIds(ids: ReadonlyArray<string>, more: ReadonlyArray<string>): ReadonlyArray<string> {
	const all = [...ids, ...more.filter((id) => !ids.includes(id))];
	// No clock is asked: time has gone on at least to when the newest message was sent.
	const since = all.reduce((latest, id) => math.max(latest, sentAt(id)), 0) - MESSAGES.keptId;
	const isOld = (id: string) => sentAt(id) <= since;
	const kept = all.filter((id) => !isOld(id) || nameOf(id).sub(1, 1) === GIVEN);
	let surplus = kept.size() - KEPT_IDS;
	return kept.filter((id) => {
		if (surplus <= 0 || !isOld(id)) return true;
		surplus -= 1;
		return false;
	});
}
