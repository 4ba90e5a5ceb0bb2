import { MESSAGES } from "../../util/timing";

/** The most message ids that a record remembers. Purchases and trades have a separate list. */
const KEPT_IDS = 200;

/** The separators between a message's time and its id: one for ids from the game, and one for generated ids. */
const GIVEN = "=";
const MADE = "~";
const HALF_GUID = 18;
const SENDER_BYTES = 31;

/**
 * Returns a message's stored id: the second in which it was sent, on the store's clock, followed by `id`. `isMade`
 * means that Baton generated `id`. {@link withIds} drops such ids sooner than those that the game chose. Pure.
 */
export function messageId(sentAt: number, id: string, isMade: boolean): string {
	return string.format("%d%s%s", sentAt, isMade ? MADE : GIVEN, id);
}

/**
 * Puts the sender's key in place of the second half of a generated id, so that the id has at most 50 bytes after its
 * time. A longer key is left out. It cannot be a field of the message, because earlier releases deliver no message with
 * an unknown field. Pure.
 */
export function withSender(id: string, key: string | undefined): string {
	return key === undefined || key.size() > SENDER_BYTES ? id : `${id.sub(1, -1 - HALF_GUID)}@${key}`;
}

/** Returns the key that {@link withSender} has put into an id. Pure. */
export function senderOf(id: string): string | undefined {
	return id.match(`^%d+${MADE}[%x%-]+@(.+)$`)[0] as string | undefined;
}

/** Returns a stored id without its time, since two servers may send the same id at different times. Pure. */
function nameOf(id: string): string {
	return id.match("^%d+(.*)$")[0] as string;
}

/** When a message was sent, in Unix seconds on the store's clock. Pure. */
export function sentAt(id: string): number {
	return tonumber(id.match("^%d+")[0]) ?? 0;
}

/** Returns true if `ids` includes the same message as `id`, whenever it was sent. Pure. */
export function isAmong(id: string, ids: ReadonlyArray<string>): boolean {
	const name = nameOf(id);
	return ids.some((other) => nameOf(other) === name);
}

/**
 * Returns true if a record can remember `id` without dropping an id that a sender may still retry. `ids` are those of
 * the record's applied and waiting messages. Pure.
 */
export function hasRoomFor(id: string, ids: ReadonlyArray<string>): boolean {
	const since = sentAt(id) - MESSAGES.keptId;
	return ids.filter((other) => sentAt(other) > since).size() < KEPT_IDS;
}

/**
 * Adds `more` to the remembered ids. Ids older than `MESSAGES.keptId` can no longer be retried, and are dropped:
 * generated ones at once, and the game's only if the list exceeds {@link KEPT_IDS}. Generated ids in `more` stay until
 * the next call, because a restore or an overwrite needs all the messages that its data has just applied. Pure.
 */
export function withIds(ids: ReadonlyArray<string>, more: ReadonlyArray<string>): ReadonlyArray<string> {
	const all = [...ids, ...more.filter((id) => !ids.includes(id))];
	// The newest message's time is a lower bound for the current time, so no clock is needed.
	const since = all.reduce((latest, id) => math.max(latest, sentAt(id)), 0) - MESSAGES.keptId;
	const isOld = (id: string) => sentAt(id) <= since;
	const kept = all.filter((id) => !isOld(id) || nameOf(id).sub(1, 1) === GIVEN || more.includes(id));
	let surplus = kept.size() - KEPT_IDS;
	return kept.filter((id) => {
		if (surplus <= 0 || !isOld(id)) return true;
		surplus -= 1;
		return false;
	});
}
