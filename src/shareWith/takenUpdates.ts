import { withOne } from "../record/inbox/inbox";
import { messageId } from "../record/inbox/messageIds";
import { shortToken } from "../record/tail";
import { StoredMessage } from "../record/types";
import { sameData } from "../util/sameData";
import { GlobalUpdate, GlobalUpdates, SharedRecord } from "./format";

// Moves the other library's messages from `GlobalUpdates` to the inbox, for `receiveShared` (rule S36). All functions
// are pure.

/** The updates that a write may move, and the driver's message that they become. */
export interface AcceptedUpdates {
	readonly name: string;
	readonly updates: ReadonlyArray<GlobalUpdate>;
	readonly bytesOf: (message: StoredMessage) => number;
}

/** Returns the message that `update` becomes under the lock with `token`. `now` is in Unix seconds. */
export function messageFor(update: GlobalUpdate, name: string, token: string, now: number): StoredMessage {
	// Numbers restart after a wipe, so the id needs the token too.
	const Id = messageId(now, `update${update[0]}.${shortToken(token)}`, true);
	return { Id, Name: name, Value: update[update.size() - 1] };
}

/** Returns the number that a message had in `GlobalUpdates`, or undefined if it did not come from there. */
export function updateNumberOf(id: string): number | undefined {
	return tonumber(id.match("^%d+~update(%d+)%.")[0]);
}

/**
 * Moves the accepted updates to the inbox, in order and as far as they fit. An update that has changed since it was
 * accepted stays. Call this only under the lock that accepted them: another holder may have applied them in memory.
 */
export function withUpdatesTaken(record: SharedRecord, accepted: AcceptedUpdates, now: number): SharedRecord {
	const { name, updates, bytesOf } = accepted;
	let taken = record;
	for (const update of updates) {
		const [lastId, waiting] = taken.GlobalUpdates;
		const left = waiting.filter((each) => !sameData(each, update));
		if (left.size() === waiting.size()) continue;
		const longer = withOne(taken, messageFor(update, name, record.Lock!.Token, now), bytesOf);
		if (longer === undefined) break;
		taken = { ...taken, Meta: longer.Meta, GlobalUpdates: [lastId, left] };
	}
	return taken;
}

/** Removes the updates that wait in `inbox`. An overwrite would otherwise bring them back from an older view. */
export function withoutTaken([lastId, list]: GlobalUpdates, inbox: ReadonlyArray<StoredMessage> = []): GlobalUpdates {
	const taken = new Set<defined>(inbox.mapFiltered(({ Id }) => updateNumberOf(Id)));
	return [lastId, list.filter(([id]) => !taken.has(id))];
}
