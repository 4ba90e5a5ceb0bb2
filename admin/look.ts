import {
	BatonError,
	COMMIT,
	err,
	gameDataIn,
	holderWroteAt,
	isAnyJournal,
	isForeign,
	isPointer,
	isShared,
	JournalState,
	KeyMemory,
	readShape,
	ok,
	ONE_TRY,
	ownMigrations,
	RawRecord,
	ReadRecord,
	readThrough,
	recordIn,
	Result,
	senderOf,
	sentIds,
	shapeOf,
	staleAfter,
	StoredLock,
	StoredMessage,
	StoredRecord,
	TIMES,
} from "../src/internal";
import { DeskStore, LOCK_AGE } from "./deskStore";
import { waitingUpdates } from "./globalUpdates";
import { SparseLook } from "./protocol";
import { answersIn, openRequestsIn } from "./requests";
import { Holder, Look, Unfinished, WaitingMessage } from "./types";
import { isUnmoved } from "./unmoved";

export function holderOf(lock: StoredLock, wroteAt: number): Holder {
	const isForTransaction = lock.Tx === true;
	if (lock.Foreign === true) {
		return {
			server: lock.JobId,
			wroteAt: lock.Time,
			deadAt: lock.Time + TIMES.ProfileStore.deadSeconds,
			isForTransaction,
		};
	}
	const ttl = isForTransaction ? (lock.Expires ?? COMMIT.lease) : staleAfter(lock, LOCK_AGE);
	return { server: lock.JobId, wroteAt, deadAt: wroteAt + ttl, isForTransaction };
}

/** Splits a stored message id into its send time and the sender's id. Omits ids that Baton generated. Pure. */
export function partsOfId(stored: string): Pick<WaitingMessage, "sentAt" | "id"> {
	return { sentAt: tonumber(stored.match("^%d+")[0]) ?? 0, id: stored.match("^%d+=(.+)$")[0] as string | undefined };
}

/** A message's id, and whether the message is for a handler. */
export interface MessageName {
	readonly id: string;
	readonly toHandler?: boolean;
}

/**
 * Returns when the message with `id` was sent, if the record remembers it. With `toHandler`, ignores the inbox, since a
 * message that waits there can still be redirected to a handler. Pure.
 */
export function usedAtIn(value: unknown, { id, toHandler }: MessageName): number | undefined {
	const shape = shapeOf(value);
	if (isForeign(value)) return undefined;
	const meta = shape.kind === "nothing" ? shape.placeholder : recordIn(value)?.Meta;
	const waiting = toHandler === true ? [] : (meta?.Inbox ?? []).map(({ Id }) => Id);
	const ids = [...(meta?.MessageIds ?? []), ...waiting, ...sentIds(value ?? {})];
	return ids.map(partsOfId).find((each) => each.id === id)?.sentAt;
}

export function messageOf({ Id, Name, Value, Tx }: StoredMessage): WaitingMessage {
	return { ...partsOfId(Id), name: Name, value: Value, isBound: Tx !== undefined, from: senderOf(Id) };
}

/** Returns the messages that wait for a record's handlers, if there are any. Pure. */
export function handlerMessagesOf(record: RawRecord): Look["forHandler"] {
	const messages = waitingUpdates(record).map(({ message, storedId }) => ({
		message,
		id: storedId !== undefined ? partsOfId(storedId).id : undefined,
	}));
	return messages.isEmpty() ? undefined : messages;
}

/** Describes the fields of ProfileStore and ProfileService in a value. Pure. */
function libraryPartsOf(value: unknown): Pick<Look, "sharing" | "forHandler" | "metaTags"> {
	const record = (value ?? {}) as RawRecord;
	return {
		sharing: isUnmoved(value) ? "unmoved" : isShared(value) ? "shared" : undefined,
		forHandler: handlerMessagesOf(record),
		metaTags: metaTagsOf(record),
	};
}

/** ProfileService's meta tags, if a record has any. Pure. */
export function metaTagsOf({ MetaData }: RawRecord): object | undefined {
	const tags = typeIs(MetaData, "table") ? MetaData.MetaTags : undefined;
	return typeIs(tags, "table") && next(tags)[0] !== undefined ? tags : undefined;
}

/** What a trade or transaction has left on a record. Yields. */
function unfinishedOf(desk: DeskStore, { Pending, Meta }: StoredRecord): Unfinished | undefined {
	if (Pending !== undefined) {
		const marker = desk.markers.read(Pending.Id);
		const outcome = marker.success ? (marker.value ?? "undecided") : "unknown";
		return { kind: "transaction", id: Pending.Once ?? Pending.Id, outcome };
	}
	const pointer = Meta.PendingTransaction as unknown;
	if (pointer === undefined) return undefined;
	if (!isPointer(pointer)) return { kind: "trade", id: "", outcome: "unknown" };
	const found = desk.store.read(pointer.Key, "caller");
	const journal = found.success ? found.value?.value : undefined;
	if (!isAnyJournal(journal) || journal.Token !== pointer.Token) {
		return { kind: "trade", id: pointer.Token, outcome: "unknown" };
	}
	const keys = new Array<string>();
	for (const [key] of pairs(journal.Entries)) keys.push(key);
	return { kind: "trade", id: journal.Id, outcome: outcomeOf(journal.State), keys: keys.sort() };
}

function outcomeOf(state: JournalState): Unfinished["outcome"] {
	if (state === "Preparing") return "undecided";
	return state === "Committed" ? "committed" : "aborted";
}

/** How long to wait for a requested save, and how often to poll for it. */
const SAVE_SECONDS = 6;
const LOOK_SECONDS = 1;

/** Asks a record's holder to save. Yields until it has, or until a timeout, as when it has nothing to save. */
export function askHolderToSave({ store, handoff, platform, publisher }: DeskStore, key: string): Look["fresh"] {
	const before = readShape(store, key);
	const lock = before?.kind === "record" ? before.record.Lock : undefined;
	if (lock === undefined || lock.Tx === true) return undefined;
	// The original libraries take no such request.
	if (lock.Foreign === true) return "silent";
	const { refused } = publisher;
	handoff.hint(store.place, key, lock.JobId, lock.Token, true);
	if (publisher.refused > refused) return "untold";
	const deadline = platform.clock() + SAVE_SECONDS;
	do {
		platform.task.wait(LOOK_SECONDS);
		const shape = readShape(store, key);
		if (shape?.kind === "record" && shape.record.Lock?.Seq !== lock.Seq) return "saved";
	} while (platform.clock() < deadline);
	return "silent";
}

/** Reads and describes the value of `key`. Writes nothing. Yields. Errors: `roblox`. */
export function lookUp(desk: DeskStore, key: string, message?: MessageName): Result<SparseLook> {
	const found = desk.store.readRetried(key);
	if (!found.success) return found;
	return ok({ ...lookOf(desk, key, found.value), usedAt: message && usedAtIn(found.value?.value, message) });
}

/** Describes a value that was read from `key`. Yields if it has an unfinished trade or transaction. */
export function lookOf(desk: DeskStore, key: string, found: ReadRecord | undefined): SparseLook {
	const shape = shapeOf(found?.value);
	if (shape.kind === "nothing") {
		const waiting = (shape.placeholder?.Inbox ?? []).map(messageOf);
		return { key, kind: "nothing", waiting, ...libraryPartsOf(found?.value) };
	}
	const { updatedTime = 0, userIds } = found!.info;
	if (shape.kind === "other") {
		return { key, kind: "other", problem: shape.reason, userIds, writtenAt: updatedTime };
	}
	const { record } = shape;
	const { Lock, Meta } = record;
	const unfinished = unfinishedOf(desk, record);
	const settled = unfinished === undefined ? ok(record.Data) : settledData(desk, key, Meta.Migrations);
	const stored = settled.success ? settled.value : record.Data;
	return {
		key,
		kind: "record",
		problem: settled.success ? undefined : settled.error.message,
		data: gameDataIn(stored),
		requests: openRequestsIn(stored),
		answers: answersIn(record),
		userIds,
		writtenAt: updatedTime,
		migrations: ownMigrations(Meta.Migrations),
		holder: Lock !== undefined ? holderOf(Lock, holderWroteAt(record, updatedTime) ?? updatedTime) : undefined,
		unfinished,
		waiting: (Meta.Inbox ?? []).map(messageOf),
		...libraryPartsOf(record),
	};
}

/** The stored data of a record that carries a trade or transaction, as the next load finds them. Yields. */
function settledData(desk: DeskStore, key: string, migrations: ReadonlyArray<string>): Result<unknown> {
	const context = desk.context(migrations);
	const look = { purpose: "peek", memory: new KeyMemory(context), retry: ONE_TRY, pause: (why: BatonError) => why };
	const found = readThrough(context, key, look as Parameters<typeof readThrough>[2]);
	return found.success ? ok(found.value.data) : err(found.error);
}
