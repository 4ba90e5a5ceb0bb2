import { RecordInfo } from "../backend/backend";
import { withoutTestPlayers } from "../backend/userIds";
import { unescapeOdd } from "../data/oddValues";
import { SHARED } from "../record/migrations";
import { Carried, carriedIn, listIn, withCarried } from "../record/payload";
import { shapeOf } from "../record/shape";
import { StoredLock, StoredRecord } from "../record/types";
import { isUnresolved } from "../record/write";
import { CLOSED, GlobalUpdates, ProfileMetaData, SharedRecord, SharingTimes, timesOf } from "./format";
import { asStored, recodeRecord, toPayload, toStored } from "./packing";

/** The inputs of a translation. They are fixed before the request, so that reruns of a transform agree. */
export interface Translation {
	/** Unix seconds. */
	readonly now: number;
	readonly placeId: number;
	readonly times: SharingTimes;
	/** Leaves `Data` in its stored form instead of making a payload. Logged changes cannot be applied then. */
	readonly isOpaque?: boolean;
	/** True when reading an old version, whose `Meta.Carried` is ignored. */
	readonly isPast?: boolean;
}

function fieldsOf(value: unknown): Partial<SharedRecord> {
	return typeIs(value, "table") ? value : {};
}

/** Whether a value, stored or decoded, is a record that Baton has opened to the other libraries. Pure. */
export function isShared(value: unknown): boolean {
	const { Meta } = fieldsOf(value);
	return typeIs(Meta, "table") && Meta.KeepsOut === SHARED;
}

/** Whether a stored value has the fields of both Baton and the other libraries. Pure. */
export function isEncoded(stored: unknown): stored is SharedRecord {
	const { Meta, MetaData, GlobalUpdates: updates } = fieldsOf(stored);
	return typeIs(Meta, "table") && typeIs(MetaData, "table") && typeIs(updates, "table");
}

/**
 * Adds or removes the `SHARED` pseudo-migration, which keeps out drivers without `shareWith`. `Pending` needs it too,
 * because a commit replaces the record's migrations.
 */
function withFence(record: SharedRecord, isFenced: boolean): SharedRecord {
	const fenced = (names: ReadonlyArray<string>): ReadonlyArray<string> => {
		const own = names.filter((name) => name !== SHARED);
		return isFenced ? [...own, SHARED] : own;
	};
	const { Meta, Pending } = record;
	return {
		...record,
		Meta: { ...Meta, Migrations: fenced(Meta.Migrations) },
		Pending: Pending !== undefined ? { ...Pending, Migrations: fenced(Pending.Migrations) } : undefined,
	};
}

/** Whether no other library has had the record, or may have replaced its data, since Baton's last write. */
function isIntact({ Lock, Meta, MetaData, WasOverwritten, WasCorrupted }: SharedRecord): boolean {
	const { ActiveSession, SessionLoadCount } = MetaData;
	if (ActiveSession === CLOSED) return true;
	if (Meta.KeepsOut !== SHARED || SessionLoadCount !== Meta.Turn) return false;
	if (Lock !== undefined) return ActiveSession?.[2] === Lock.Token;
	// These two fields are the only trace of a `SetAsync` on an unlocked record.
	return ActiveSession === undefined && WasOverwritten === undefined && WasCorrupted === undefined;
}

/** The session of another library as a lock, unless it is dead by that library's rule. */
function foreignLock(metaData: ProfileMetaData, Turn: number, { now, times }: Translation): StoredLock | undefined {
	const { ActiveSession: session, SessionLoadCount, LastUpdate = now } = metaData;
	if (session === undefined || session === CLOSED) return undefined;
	if (now - LastUpdate > timesOf(session, times).deadSeconds) return undefined;
	const JobId = session[1] === "" ? "Studio" : tostring(session[1]);
	return { JobId, Token: `${SessionLoadCount}@${JobId}`, Turn, Seq: 0, Time: LastUpdate, Foreign: true };
}

/**
 * Discards the state that another library's write has invalidated: Baton's lock and with it the logged changes, the
 * released token, and any pending transaction.
 */
function voided(record: SharedRecord, by: Translation): SharedRecord {
	const { Meta, MetaData } = record;
	const Turn = math.max(Meta.Turn, MetaData.SessionLoadCount ?? 0);
	return {
		...record,
		Lock: foreignLock(MetaData, Turn, by),
		Pending: undefined,
		Meta: {
			...Meta,
			Turn,
			KeepsOut: SHARED,
			ReleasedToken: undefined,
			PendingTransaction: undefined,
			Written: undefined,
			Carried: undefined,
		},
	};
}

/** A stored value as the rest of Baton sees it. What is neither a record nor a profile passes unchanged. Pure. */
export function decode(stored: unknown, by: Translation): unknown {
	const value = withOwnLock(stored, by);
	const shape = shapeOf(value);
	if (shape.kind !== "record" || by.isOpaque === true) return value;
	const record = withCarriedOutcome(recodeRecord(shape.record as SharedRecord, toPayload));
	const { Data, Lock, Meta } = record;
	if (Lock === undefined || by.isPast === true || !typeIs(Data, "table")) return record;
	// Restore the carried fields, because the holder's logged patches apply to data that includes them.
	return { ...record, Data: withCarried(Data, Meta.Carried) };
}

/** Attaches `Pending.Carried` to its data, so that a message processed in a drop-in trade commits with that trade. */
function withCarriedOutcome(record: SharedRecord): SharedRecord {
	const { Pending } = record;
	if (Pending?.Carried === undefined || !typeIs(Pending.Data, "table")) return record;
	return { ...record, Pending: { ...Pending, Data: withCarried(Pending.Data, Pending.Carried) } };
}

/** A profile of either library as a record, with its session as a lock. */
function withOwnLock(stored: unknown, by: Translation): unknown {
	const { Data, Meta, MetaData, GlobalUpdates: updates } = fieldsOf(stored);
	if (!typeIs(updates, "table")) return stored;
	// Only messages, for a user who has never played.
	if (Data === undefined && MetaData === undefined) return undefined;
	if (!typeIs(MetaData, "table")) return stored;
	const session = MetaData.ActiveSession;
	if (session !== undefined && session !== CLOSED && !typeIs(session, "table")) return stored;
	const shape = shapeOf(stored);
	if (shape.kind === "record") {
		const record = withFence(stored as SharedRecord, false);
		return isIntact(record) ? record : voided(record, by);
	}
	// `SetAsync` turns a placeholder into a profile, whose data must not count as new.
	const isProfile = shape.kind === "nothing" ? session !== CLOSED : Meta === undefined;
	if (!isProfile || !typeIs(Data, "table")) return stored;
	return voided({ ...(stored as SharedRecord), Meta: { ...Meta, Turn: 0, Migrations: [], IsNew: undefined } }, by);
}

export function updatesAfter(updates: GlobalUpdates, { Cleared, Locked }: Carried): GlobalUpdates {
	if (Cleared === undefined && Locked === undefined) return updates;
	const [cleared, locked] = [new Set<defined>(Cleared ?? []), new Set<defined>(Locked ?? [])];
	const list = updates[1]
		.filter(([id]) => !cleared.has(id))
		.map((each) => (locked.has(each[0]) && each.size() === 4 ? [each[0], each[1], true, each[3]] : each));
	return [updates[0], list];
}

/** Returns the `MetaData` that shows Baton's lock to the other libraries. */
function sessionOf(
	record: StoredRecord,
	before: StoredLock | undefined,
	metaData: ProfileMetaData,
	{ now, placeId }: Translation,
): ProfileMetaData {
	const { Lock, Meta } = record;
	const { ActiveSession: session, ForceLoadSession, LastUpdate } = metaData;
	const isSameLock = Lock?.Token === before?.Token;
	// Keep the holder's place id, since this writer may be sending a message from another place.
	const place = isSameLock && session !== undefined && session !== CLOSED ? session[0] : placeId;
	const holder = Lock !== undefined ? ([place, Lock.JobId, Lock.Token] as const) : undefined;
	const isClosed = Meta.KeepsOut !== SHARED || isUnresolved(record);
	return {
		...metaData,
		SessionLoadCount: Meta.Turn,
		ActiveSession: isClosed ? CLOSED : holder,
		ForceLoadSession: isSameLock || Lock === undefined ? ForceLoadSession : undefined,
		LastUpdate: math.floor(Lock?.Time ?? (isSameLock ? LastUpdate : undefined) ?? now),
	};
}

/**
 * What to store for a record that Baton writes over `stored`. `tags` are those of that write. A record that Baton has made
 * without `shareWith` stays closed to the other libraries: its data may be converted, and servers without that option may
 * still need it. Pure.
 */
export function encode(written: StoredRecord, stored: unknown, tags: RecordInfo, by: Translation): SharedRecord {
	const { Lock, Meta, Data, Pending } = written as SharedRecord;
	const shape = shapeOf(stored);
	const before = shape.kind === "record" ? shape.record : undefined;
	const KeepsOut = Meta.KeepsOut ?? (before !== undefined ? "ProfileStore" : SHARED);
	const held = by.isOpaque !== true && typeIs(Data, "table") ? carriedIn(Data) : undefined;
	const carried = unescapeOdd(held) as Carried | undefined;
	// Keep the carried fields while locked, since logged patches rely on them unless the data is an array.
	const patchable = held !== undefined && listIn(Data as object) === undefined ? held : undefined;
	const kept = Lock === undefined || Lock.Seq === 0 ? undefined : by.isOpaque === true ? Meta.Carried : patchable;
	const prepared =
		by.isOpaque !== true && Pending !== undefined && typeIs(Pending.Data, "table")
			? { ...Pending, Carried: carriedIn(Pending.Data) }
			: Pending;
	const record = recodeRecord(
		{ ...(written as SharedRecord), Pending: prepared, Meta: { ...Meta, KeepsOut, Carried: kept } },
		by.isOpaque === true ? asStored : toStored,
	);
	const { MetaData, GlobalUpdates: ownUpdates = [0, []] } = fieldsOf(written);
	const { GlobalUpdates: updates, CKBound } = fieldsOf(stored);
	const MetaTags = carried?.MetaTags ?? (asStored(MetaData?.MetaTags ?? {}) as object);
	const metaData = { ProfileCreateTime: math.floor(by.now), ...MetaData, MetaTags };
	const isForeign = Lock?.Foreign === true;
	const shared: SharedRecord = {
		...record,
		Lock: isForeign ? undefined : Lock,
		MetaData: isForeign ? metaData : sessionOf(record, before?.Lock, metaData, by),
		GlobalUpdates: updatesAfter(typeIs(updates, "table") ? updates : ownUpdates, carried ?? {}),
		CKBound,
		// The other libraries send this field with each of their writes.
		UserIds: carried?.UserIds ?? withoutTestPlayers(tags.userIds),
		RobloxMetaData: carried?.RobloxMetaData ?? tags.metadata,
		WasOverwritten: undefined,
		WasCorrupted: undefined,
	};
	return KeepsOut === SHARED ? withFence(shared, true) : shared;
}
