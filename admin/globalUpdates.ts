import {
	isAmong,
	processedSentIds,
	RawRecord,
	sentIds,
	shapeOf,
	StoredMessage,
	updateNumberOf,
	updatesOf,
	withIds,
} from "../src/internal";

// Messages for ProfileStore's `MessageHandler` and ProfileService's `GlobalUpdates`. All functions are pure.

/** A message that waits for a handler. */
export interface WaitingUpdate {
	readonly number: number;
	readonly message: unknown;
	/** The `StoredMessage` id, if the admin tools sent the message. */
	readonly storedId?: string;
}

export function waitingUpdates(record: RawRecord): ReadonlyArray<WaitingUpdate> {
	const { CKSent = [] } = record;
	const [, list] = updatesOf(record);
	if (!typeIs(list, "table")) return [];
	return list
		.filter((update) => typeIs(update, "table"))
		.map((update) => ({
			number: update[0] as number,
			message: update[update.size() - 1],
			storedId: CKSent.find(([, number]) => number === update[0])?.[0],
		}));
}

/** Returns the ids of the messages that a record has applied, whether a driver or a handler has received them. */
export function appliedIds(record: RawRecord): ReadonlyArray<string> {
	const { Meta, CKSent = [] } = record;
	// With `receiveShared`, a handler's message gets a second id in the inbox.
	const isSecondId = (id: string): boolean => CKSent.some(([, number]) => number === updateNumberOf(id));
	return [...(Meta?.MessageIds ?? []).filter((id) => !isSecondId(id)), ...processedSentIds(record)];
}

/** Builds the table that a handler receives. Fields go at the top level, so that they can match the game's format. */
function tableOf({ Name, Value }: StoredMessage): object {
	const hasFields = typeIs(Value, "table") && !(1 in Value);
	return hasFields ? { type: Name, ...Value } : { type: Name, value: Value };
}

/** The record with one more message for its handlers. */
export function withUpdate(record: RawRecord, message: StoredMessage): RawRecord {
	const [last, list] = updatesOf(record);
	const kept = withIds(sentIds(record), [message.Id]);
	const sent = [...(record.CKSent ?? []), [message.Id, last + 1] as const];
	return {
		...record,
		// ProfileService's form. ProfileStore reads it, too.
		GlobalUpdates: [last + 1, [...list, [last + 1, 1, false, tableOf(message)]]],
		CKSent: sent.filter(([id]) => kept.includes(id)),
	};
}

/** The record without the message of this id in its inbox. */
export function withoutWaiting(record: RawRecord, id: string): RawRecord {
	const { Meta } = record;
	if (Meta?.Inbox === undefined) return record;
	const left = Meta.Inbox.filter(({ Id }) => !isAmong(Id, [id]));
	return { ...record, Meta: { ...Meta, Inbox: left.isEmpty() ? undefined : left } };
}

/**
 * Converts Baton's placeholder for a user who has messages but has never played, which locks ProfileStore and
 * ProfileService out, to those libraries' own form. Returns undefined for any other value.
 */
export function reopenedPlaceholder(value: unknown): RawRecord | undefined {
	const shape = shapeOf(value);
	if (shape.kind !== "nothing" || shape.placeholder === undefined) return undefined;
	const stored = value as RawRecord;
	// `SetAsync` has turned the placeholder into a real profile.
	if (stored.MetaData?.ActiveSession === undefined || typeIs(stored.MetaData.ActiveSession, "table"))
		return undefined;
	const start: RawRecord = { GlobalUpdates: updatesOf(stored), CKSent: stored.CKSent };
	return (shape.placeholder.Inbox ?? []).reduce((record, message) => withUpdate(record, message), start);
}
