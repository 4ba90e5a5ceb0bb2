import { WRITE_BYTES } from "../backend/throughput";
import { WINDOW_SECONDS } from "../util/timing";
import { StoredRecord, StoredTraffic } from "./types";

// A large record counts its own writes, so that every server knows how much of the key's quota is left for a commit.

/** Smaller writes are not counted: one server cannot use up a key's quota with them. */
export const COUNTED_BYTES = 8192;
/** Writes are summed up by so many seconds, which keeps the list short. */
const SLOT_SECONDS = 5;
/** Escrows and flushes take room so many seconds after it is free, so that a waiting transaction has it first. */
const LEAD_SECONDS = 2;

/** How many copies of a record must fit into its key's quota. */
export const COPIES = {
	/** A commit that is one write, behind a save that is under way. */
	alone: 2,
	/** That save, a prepare, and a kept message beside its `Pending`. */
	commit: 5,
	/** The same without the save: the lock has flushed the key. */
	lockless: 4,
	/** What a message leaves: a little more, since the holder hears of it only with its next write. */
	spare: 7,
};

/** Bytes written, by the second on the store's clock until which they count. Oldest first. */
export type Writes = StoredTraffic["Earlier"];

function isWrite(write: unknown): boolean {
	return typeIs(write, "table") && [0, 1].every((index) => typeIs((write as Array<unknown>)[index], "number"));
}

/** The count is only advice, so a broken one must not keep a player out. */
function isTraffic(value: unknown): value is StoredTraffic {
	if (!typeIs(value, "table")) return false;
	const { Bytes, Earlier } = value as Partial<StoredTraffic>;
	return typeIs(Bytes, "number") && typeIs(Earlier, "table") && Earlier.every(isWrite);
}

/** The writes that count against a key whose last one was at `writtenAt`, including that. Pure. */
export function writesOf(traffic: StoredTraffic | undefined, writtenAt: number): Writes {
	if (!isTraffic(traffic)) return [];
	const last = math.ceil(writtenAt / SLOT_SECONDS) * SLOT_SECONDS + WINDOW_SECONDS;
	const writes = traffic.Earlier.filter(([ends]) => ends > writtenAt && ends < last);
	let bytes = traffic.Bytes > COUNTED_BYTES ? traffic.Bytes : 0;
	for (const [ends, earlier] of traffic.Earlier) if (ends >= last) bytes += earlier;
	if (bytes > 0) writes.push([last, bytes]);
	return writes;
}

/**
 * `written`, with itself and the write before it counted. The store tells when that one was, so no clock is needed. A
 * writer that does not know its `bytes` counts as much as that one. Pure.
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

/** The room to keep for so many copies. Half the quota at most, unless the commit's own writes need more. Pure. */
export function roomFor(copies: number, bytes: number): number {
	return math.max(math.min(copies * bytes, WRITE_BYTES / 2), (copies > COPIES.alone ? 2 : 1) * bytes);
}

/** Seconds from `now` until the key takes `bytes` more. 0 if it never will. Pure. */
export function secondsUntilFree(writes: Writes, now: number, bytes: number): number {
	let room = WRITE_BYTES - bytes;
	for (let index = writes.size() - 1; index >= 0 && room >= 0; index--) {
		const [ends, used] = writes[index];
		room -= used;
		if (room < 0) return math.max(ends - now, 0);
	}
	return 0;
}

/** What escrows and flushes leave of the quota of a record of this size. Always, since a commit needs it before it locks. Pure. */
function spareBytes(bytes: number): number {
	return math.min((1 + COPIES.lockless) * bytes, WRITE_BYTES / 2);
}

/** Seconds between writes of this size that, kept up, leave that much. Pure. */
export function sparingPeriod(bytes: number): number {
	return (
		(WINDOW_SECONDS + SLOT_SECONDS + LEAD_SECONDS) /
		math.max(1, math.floor((WRITE_BYTES - spareBytes(bytes)) / bytes))
	);
}

/** Seconds until an escrow may write a counted record. Pure. */
export function secondsUntilSpare({ Meta }: StoredRecord, now: number): number {
	if (Meta.Traffic === undefined) return 0;
	const { Bytes, Earlier } = Meta.Traffic;
	return secondsUntilFree(Earlier, now - LEAD_SECONDS, Bytes + spareBytes(Bytes));
}

/** Seconds until a flush may write a counted record over the one `before`. Pure. */
export function secondsUntilFlush(written: StoredRecord, before: StoredRecord | undefined, now: number): number {
	// The turn after a transaction is a flush's, or transactions without end would starve it.
	if (before?.Meta.ReleasedToken !== undefined) return 0;
	const bytes = written.Meta.Traffic?.Bytes ?? 0;
	const canCommit = bytes + roomFor(COPIES.lockless, bytes) <= WRITE_BYTES;
	return canCommit ? secondsUntilSpare(written, now) : 0;
}

/** Seconds until a counted record may be written, so that `copies` of it still fit if anybody has it. Pure. */
export function secondsUntilWritable({ Lock, Pending, Meta }: StoredRecord, now: number, copies: number): number {
	if (Meta.Traffic === undefined) return 0;
	const { Bytes, Earlier } = Meta.Traffic;
	const isInUse = Lock !== undefined || Pending !== undefined;
	const room = isInUse ? roomFor(copies, Pending !== undefined ? Bytes / 2 : Bytes) : 0;
	return secondsUntilFree(Earlier, now, Bytes + room);
}
