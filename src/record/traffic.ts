import { WRITE_BYTES } from "../backend/throughput";
import { WINDOW_SECONDS } from "../util/timing";
import { StoredRecord, StoredTraffic } from "./types";

// Roblox limits the bytes written to one key per minute. A large record lists its recent writes in `Meta.Traffic`, so
// that every server knows how much of that quota is left for a commit.

/** Writes up to this size are not counted, since one server cannot exhaust a key's quota with them. */
export const COUNTED_BYTES = 8192;
/** Writes are summed in slots of this many seconds, which keeps the list short. */
const SLOT_SECONDS = 5;
/** Escrows and flushes wait this many extra seconds for quota, so that a waiting transaction gets it first. */
const LEAD_SECONDS = 2;

/** How many copies of a record must fit into its key's remaining write quota, by operation. */
export const COPIES = {
	/** For a commit that takes a single write: that write, plus a save that may be running. */
	alone: 2,
	/**
	 * For a two-phase commit: a save that may be running (1), the prepare with both `Data` and `Pending` (2), and
	 * another such write if the record must keep a message that its recipient has rejected (2).
	 */
	commit: 5,
	/**
	 * For a commit on a lockless key: like `commit` without the save, since the write that locks the key also saves.
	 */
	lockless: 4,
	/**
	 * The copies that sending a message must leave free in the recipient's quota. It exceeds `commit`, because the
	 * server that holds the record learns of the message's write only when it writes the record itself.
	 */
	spare: 7,
};

/**
 * Pairs of an expiry time on the store's clock, and the bytes that count against the quota until then. Oldest first.
 */
export type RecentWrites = StoredTraffic["Earlier"];

function isWrite(write: unknown): boolean {
	return typeIs(write, "table") && [0, 1].every((index) => typeIs((write as Array<unknown>)[index], "number"));
}

/** Validates `Meta.Traffic`. It is only an estimate, so a malformed value is ignored instead of failing the load. */
function isTraffic(value: unknown): value is StoredTraffic {
	if (!typeIs(value, "table")) return false;
	const { Bytes, Earlier } = value as Partial<StoredTraffic>;
	return typeIs(Bytes, "number") && typeIs(Earlier, "table") && Earlier.every(isWrite);
}

/** Returns the writes that count against a key's quota, including the last one, which happened at `writtenAt`. Pure. */
export function writesOf(traffic: StoredTraffic | undefined, writtenAt: number): RecentWrites {
	if (!isTraffic(traffic)) return [];
	const last = math.ceil(writtenAt / SLOT_SECONDS) * SLOT_SECONDS + WINDOW_SECONDS;
	const writes = traffic.Earlier.filter(([ends]) => ends > writtenAt && ends < last);
	let bytes = traffic.Bytes > COUNTED_BYTES ? traffic.Bytes : 0;
	for (const [ends, earlier] of traffic.Earlier) if (ends >= last) bytes += earlier;
	if (bytes > 0) writes.push([last, bytes]);
	return writes;
}

/**
 * Updates `Meta.Traffic` in `written` with this write and the previous one. The store reports the previous write's
 * time, so no clock is needed. `bytes` defaults to that write's size. Pure.
 */
export function withTraffic(
	written: StoredRecord,
	before: StoredTraffic | undefined,
	updatedTime: number | undefined,
	bytes: number = isTraffic(before) ? before.Bytes : 0,
): StoredRecord {
	if (before === undefined && bytes <= COUNTED_BYTES) return written;
	const Earlier = updatedTime !== undefined ? writesOf(before, updatedTime) : [];
	// Roblox rounds up to whole kilobytes.
	const Bytes = math.ceil(bytes / 1024) * 1024;
	const Traffic = Bytes > COUNTED_BYTES || !Earlier.isEmpty() ? { Bytes, Earlier } : undefined;
	return { ...written, Meta: { ...written.Meta, Traffic } };
}

/**
 * Returns the bytes of quota to reserve for `copies` writes of `bytes` each. It is capped at half the quota, but always
 * covers the commit's own write: one copy for `COPIES.alone`, and otherwise two. Pure.
 */
export function roomFor(copies: number, bytes: number): number {
	return math.max(math.min(copies * bytes, WRITE_BYTES / 2), (copies > COPIES.alone ? 2 : 1) * bytes);
}

/** Returns the seconds from `now` until the key's quota has room for `bytes`, or 0 if it never will. Pure. */
export function secondsUntilFree(writes: RecentWrites, now: number, bytes: number): number {
	let room = WRITE_BYTES - bytes;
	for (let index = writes.size() - 1; index >= 0 && room >= 0; index--) {
		const [ends, used] = writes[index];
		room -= used;
		if (room < 0) return math.max(ends - now, 0);
	}
	return 0;
}

/**
 * Returns the bytes of a key's write quota that escrows and flushes must leave free, so that a transaction can still
 * lock the key. Pure.
 */
function spareBytes(bytes: number): number {
	return math.min((1 + COPIES.lockless) * bytes, WRITE_BYTES / 2);
}

/**
 * Returns the shortest steady interval between writes of this size that leaves {@link spareBytes} free, in seconds.
 * Pure.
 */
export function sparingPeriod(bytes: number): number {
	return (
		(WINDOW_SECONDS + SLOT_SECONDS + LEAD_SECONDS) /
		math.max(1, math.floor((WRITE_BYTES - spareBytes(bytes)) / bytes))
	);
}

/** Returns the seconds until an escrow may write this record without using the quota for commits. Pure. */
export function secondsUntilSpare({ Meta }: StoredRecord, now: number): number {
	if (Meta.Traffic === undefined) return 0;
	const { Bytes, Earlier } = Meta.Traffic;
	return secondsUntilFree(Earlier, now - LEAD_SECONDS, Bytes + spareBytes(Bytes));
}

/** Returns the seconds until a flush may replace `before` with `written` without using the quota for commits. Pure. */
export function secondsUntilFlush(written: StoredRecord, before: StoredRecord | undefined, now: number): number {
	// Do not wait if the last write released a transaction's lock. Otherwise back-to-back transactions could use all
	// the quota, and the flush would never run.
	if (before?.Meta.ReleasedToken !== undefined) return 0;
	const bytes = written.Meta.Traffic?.Bytes ?? 0;
	const canCommit = bytes + roomFor(COPIES.lockless, bytes) <= WRITE_BYTES;
	return canCommit ? secondsUntilSpare(written, now) : 0;
}

/**
 * Returns the seconds until the key's quota has room for writing this record. If the record has a lock or `Pending`,
 * room for `copies` more copies must remain afterwards. Pure.
 */
export function secondsUntilWritable({ Lock, Pending, Meta }: StoredRecord, now: number, copies: number): number {
	if (Meta.Traffic === undefined) return 0;
	const { Bytes, Earlier } = Meta.Traffic;
	const isInUse = Lock !== undefined || Pending !== undefined;
	const room = isInUse ? roomFor(copies, Pending !== undefined ? Bytes / 2 : Bytes) : 0;
	return secondsUntilFree(Earlier, now, Bytes + room);
}
