import { isAmong, withIds } from "../record/inbox/messageIds";
import { Carried } from "../record/payload";
import { shapeOf } from "../record/shape";
import { isUnresolved } from "../record/write";
import { CLOSED, GlobalUpdates, SessionTag, SharedRecord } from "./format";
import { asStored } from "./packing";
import { updatesAfter } from "./translate";

// Pure functions on a shared record in its stored form, before `translate.ts` decodes it.

/** Any field may be missing: a key can hold only messages, or a record that Baton's own API has made. */
export type RawRecord = Partial<SharedRecord> & {
	/** What the key held before, if that was no profile. */
	readonly Overwritten?: unknown;
	/** The ids of messages from the admin tools, each with its `GlobalUpdate` id. They make sends idempotent. */
	readonly CKSent?: ReadonlyArray<readonly [id: string, update: number]>;
};

export function updatesOf(record: RawRecord): GlobalUpdates {
	return record.GlobalUpdates ?? [0, []];
}

/** Returns the ids of the admin tools' messages that still wait for a handler, or whose numbers are in `others`. */
export function waitingSentIds(record: RawRecord, others: ReadonlyArray<number> = []): ReadonlyArray<string> {
	const waits = (update: number): boolean =>
		others.includes(update) || updatesOf(record)[1].some(([each]) => each === update);
	return (record.CKSent ?? []).mapFiltered(([id, update]) => (waits(update) ? id : undefined));
}

/** Returns the ids of all messages that the admin tools have sent to a record's handlers. */
export function sentIds({ CKSent = [] }: RawRecord): ReadonlyArray<string> {
	return CKSent.map(([id]) => id);
}

/** Returns the ids of the admin tools' messages that a handler has processed. */
export function processedSentIds(record: RawRecord): ReadonlyArray<string> {
	const waiting = waitingSentIds(record);
	return sentIds(record).filter((id) => !waiting.includes(id));
}

/** Adds another version's entries to `CKSent`, except for ids that it has or would have forgotten. */
export function withSent<R extends RawRecord>(record: R, entries: NonNullable<RawRecord["CKSent"]>): R {
	const own = sentIds(record);
	const remembered = withIds([...entries.map(([id]) => id), ...own], []);
	const added = entries.filter(([id]) => !isAmong(id, own) && remembered.includes(id));
	return added.isEmpty() ? record : { ...record, CKSent: [...added, ...(record.CKSent ?? [])] };
}

/** Adds another version's processed ids. They get the number 0, since their own may name another update by now. */
export function withProcessedIds<R extends RawRecord>(record: R, ids: ReadonlyArray<string>): R {
	const entries = ids.map((id) => [id, 0] as const);
	return withSent(record, entries);
}

/**
 * Keeps the ids of the messages of a key that has no data yet. Baton reads such a key as empty, so the record that it
 * writes there lacks them, and a repeated send would arrive twice.
 */
export function withIdsOfFirstMessages<R extends RawRecord>(written: R, stored: unknown): R {
	const { Data, CKSent, CKPosted } = recordOf(stored);
	if (Data !== undefined || (CKSent ?? CKPosted) === undefined) return written;
	return withProcessedIds({ ...written, CKSent, CKPosted: written.CKPosted ?? CKPosted }, processedSentIds(written));
}

/** Merges into `updates` the entries of `stored` that were added or changed since `seen` was read. */
export function withPostedSince(updates: GlobalUpdates, seen: GlobalUpdates, stored: GlobalUpdates): GlobalUpdates {
	const versions = new Map(seen[1].map(([id, version]) => [id, version]));
	const posted = stored[1].filter(([id, version]) => {
		const known = versions.get(id);
		return (id as number) > seen[0] || (typeIs(version, "number") && typeIs(known, "number") && version > known);
	});
	const others = updates[1].filter(([id]) => !posted.some((each) => each[0] === id));
	const list = [...others, ...posted].sort((a, b) => (a[0] as number) < (b[0] as number));
	// Never reuse an id, or another reader would mistake a new update for one that it has seen.
	return [math.max(updates[0], stored[0]), list];
}

/** Returns true if a value is not a profile, a profile's messages or a Baton record. */
export function isForeign(value: unknown): boolean {
	if (!typeIs(value, "table")) return value !== undefined;
	const { Data, MetaData, GlobalUpdates: updates } = value as RawRecord;
	const isProfile = Data === undefined ? MetaData === undefined : typeIs(Data, "table") && typeIs(MetaData, "table");
	return !(isProfile && typeIs(updates, "table")) && shapeOf(value).kind === "other";
}

/** A stored value as a record, which may have no data yet. */
export function recordOf(value: unknown): RawRecord {
	return value === undefined || isForeign(value)
		? { GlobalUpdates: [0, []], Overwritten: value }
		: (value as RawRecord);
}

/** The record, with the template if it has no data yet. `now` is in Unix seconds. */
export function withTemplate(record: RawRecord, template: object, now: number): RawRecord {
	if (record.Data !== undefined && record.Meta?.IsNew !== true) return record;
	const MetaData = { ProfileCreateTime: math.floor(now), SessionLoadCount: 0, MetaTags: {} };
	const { Meta, Overwritten, CKSent, CKPosted, CKBound } = record;
	return { Data: template, MetaData, GlobalUpdates: updatesOf(record), Meta, Overwritten, CKSent, CKPosted, CKBound };
}

/** Rebuilds the record's arrays so that their length spans any gaps. Otherwise a write may truncate them at a gap. */
export function withWholeLists(record: RawRecord): RawRecord {
	const { Data, Pending, MetaData } = record;
	return {
		...record,
		Data: asStored(Data),
		Pending: typeIs(Pending, "table") ? { ...Pending, Data: asStored(Pending.Data) } : Pending,
		MetaData: typeIs(MetaData, "table")
			? { ...MetaData, MetaTags: asStored(MetaData.MetaTags) as object | undefined }
			: MetaData,
	};
}

/** Whether only Baton's own lock rules may open it: it has an unfinished transaction, or was never shared. */
export function isClosed({ Meta, MetaData }: RawRecord): boolean {
	return Meta !== undefined && (MetaData === undefined || MetaData.ActiveSession === CLOSED);
}

/** Whether a trade or transaction is on the record, and not finished. */
export function hasCommit(record: RawRecord): boolean {
	return record.Meta !== undefined && isUnresolved(record as SharedRecord);
}

export function holderOf({ MetaData, Lock }: RawRecord): SessionTag | undefined {
	const session = MetaData?.ActiveSession;
	if (session !== undefined && session !== CLOSED) return session;
	return Lock !== undefined ? [0, Lock.JobId] : undefined;
}

/** Ends the record's session, which invalidates that session's logged changes and delayed writes. */
export function withoutSession(record: RawRecord): RawRecord {
	const { MetaData, Meta } = record;
	return {
		...record,
		Lock: undefined,
		WasOverwritten: false,
		Meta: Meta !== undefined ? { ...Meta, ReleasedToken: undefined, Carried: undefined } : undefined,
		MetaData: { ...MetaData, ActiveSession: isClosed(record) ? CLOSED : undefined, ForceLoadSession: undefined },
	};
}

export function withFields(record: RawRecord, fields: Carried): RawRecord {
	return {
		...record,
		UserIds: fields.UserIds ?? record.UserIds,
		RobloxMetaData: fields.RobloxMetaData ?? record.RobloxMetaData,
		MetaData: { ...record.MetaData, MetaTags: fields.MetaTags ?? record.MetaData?.MetaTags },
		GlobalUpdates: updatesAfter(updatesOf(record), fields),
	};
}
