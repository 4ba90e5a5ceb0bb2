import {
	BatonError,
	COMMIT,
	err,
	gameDataIn,
	holderWroteAt,
	isAnyJournal,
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
	Result,
	shapeOf,
	staleAfter,
	StoredLock,
	StoredMessage,
	StoredRecord,
	TIMES,
} from "../src/internal";
import { DeskStore, LOCK_AGE } from "./deskStore";
import { sentIds, waitingUpdates } from "./globalUpdates";
import { answersIn, OpenRequest, openRequestsIn } from "./requests";
import { isUnmoved } from "./unmoved";

/** Who has a record. All times are Unix seconds. */
export interface Holder {
	readonly server: string;
	/** When that server last wrote the record. */
	readonly wroteAt: number;
	/** From when on another server may take the record without asking: then this one has probably crashed. */
	readonly deadAt: number;
	/** Whether a transaction has it for some seconds, and no player. */
	readonly isForTransaction: boolean;
}

/** A message that waits in a record. */
export interface WaitingMessage {
	readonly name: string;
	readonly value?: unknown;
	readonly sentAt: number;
	readonly id?: string;
	/** Whether it waits for its transaction, and may still be taken back. */
	readonly isBound: boolean;
}

/** A message that waits for ProfileStore's `MessageHandler`, or among ProfileService's `GlobalUpdates`. */
export interface HandlerMessage {
	readonly message: unknown;
	readonly id?: string;
}

/** What a crash or a moment's work has left undecided or unfinished on a record. */
export interface Unfinished {
	readonly kind: "trade" | "transaction";
	readonly id: string;
	readonly outcome: "committed" | "aborted" | "undecided" | "unknown";
	/** The keys of all records of a trade. */
	readonly keys?: ReadonlyArray<string>;
}

/** What is stored under a key. */
export interface Look {
	readonly key: string;
	readonly kind: "record" | "nothing" | "other";
	/** Why it is no record of Baton, or why its data cannot be told for certain. */
	readonly problem?: string;
	/** As the next load finds them, before the game's migrations and waiting messages. */
	readonly data?: unknown;
	readonly userIds?: ReadonlyArray<number>;
	readonly writtenAt?: number;
	readonly migrations?: ReadonlyArray<string>;
	readonly holder?: Holder;
	/** What came of asking the holder to save. */
	readonly fresh?: "saved" | "silent" | "untold";
	readonly unfinished?: Unfinished;
	readonly waiting?: ReadonlyArray<WaitingMessage>;
	/** Described in `server/src/desk/types.ts`, as are the rest. */
	readonly sharing?: "shared" | "unmoved";
	readonly forHandler?: ReadonlyArray<HandlerMessage>;
	readonly metaTags?: object;
	readonly requests?: ReadonlyArray<OpenRequest>;
	readonly answers?: number;
	readonly usedAt?: number;
}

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

/** When a message was sent, and the id that its sender gave. Ids that Baton has made say nothing to anybody. Pure. */
export function partsOfId(stored: string): Pick<WaitingMessage, "sentAt" | "id"> {
	return { sentAt: tonumber(stored.match("^%d+")[0]) ?? 0, id: stored.match("^%d+=(.+)$")[0] as string | undefined };
}

/** A message's id, and whether the message is for a handler. */
export interface MessageName {
	readonly id: string;
	readonly toHandler?: boolean;
}

/** When a stored value has got a message, if it remembers that. One that waits for a driver can still go to a handler. Pure. */
export function usedAtIn(value: unknown, { id, toHandler }: MessageName): number | undefined {
	const shape = shapeOf(value);
	if (shape.kind === "other") return undefined;
	const meta = shape.kind === "nothing" ? shape.placeholder : shape.record.Meta;
	const waiting = toHandler === true ? [] : (meta?.Inbox ?? []).map(({ Id }) => Id);
	const ids = [...(meta?.MessageIds ?? []), ...waiting, ...sentIds(value ?? {})];
	return ids.map(partsOfId).find((each) => each.id === id)?.sentAt;
}

/** A message in the form of the library. */
function messageOf({ Id, Name, Value, Tx }: StoredMessage): WaitingMessage {
	return { ...partsOfId(Id), name: Name, value: Value, isBound: Tx !== undefined };
}

/** What ProfileStore and ProfileService have in a value. Pure. */
function libraryPartsOf(value: unknown): Pick<Look, "sharing" | "forHandler" | "metaTags"> {
	const record = (value ?? {}) as RawRecord;
	const forHandler = waitingUpdates(record).map(({ message, storedId }) => ({
		message,
		id: storedId !== undefined ? partsOfId(storedId).id : undefined,
	}));
	return {
		sharing: isUnmoved(value) ? "unmoved" : isShared(value) ? "shared" : undefined,
		forHandler: forHandler.isEmpty() ? undefined : forHandler,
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

/** How long a server may take to save a record, in seconds, and the pause between two looks whether it has. */
const SAVE_SECONDS = 6;
const LOOK_SECONDS = 1;

/** Asks the server that has a record to save it. Yields until it has, or has taken too long, or had nothing to save. */
export function haveSaved({ store, handoff, platform, publisher }: DeskStore, key: string): Look["fresh"] {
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

/** Tells what is stored under a key. Writes nothing. Yields. Errors: `roblox`. */
export function lookUp(desk: DeskStore, key: string, message?: MessageName): Result<Look> {
	const found = desk.store.readRetried(key);
	if (!found.success) return found;
	return ok({ ...lookOf(desk, key, found.value), usedAt: message && usedAtIn(found.value?.value, message) });
}

/** Tells what was read under a key. Yields if that carries a trade or transaction. */
export function lookOf(desk: DeskStore, key: string, found: ReadRecord | undefined): Look {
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
