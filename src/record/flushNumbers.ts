import { FLUSH } from "../util/timing";
import { StoredMeta } from "./types";

/**
 * The fields of `Meta` that record which updates a lockless record has applied. `Flushed` has the number of the last
 * applied flush of each *writer*, which is one opening of the lockless profile on one server.
 */
export type FlushNumbers = Pick<StoredMeta, "Flushed" | "FlushFloor">;

/**
 * Which of a writer's queued updates the record lacks: those numbered higher than `above`. If the record cannot tell,
 * the writer must renumber them above `floor`.
 */
export type FlushPosition = { readonly above: number } | { readonly floor: number };

/**
 * Returns which of a writer's updates are already stored. `first` is its lowest unacknowledged number. A writer that is
 * missing from `Flushed` is either new or was removed. It counts as new only if `first` is above `FlushFloor`, the
 * highest number ever removed. Pure.
 */
export function flushPositionOf(
	{ Flushed, FlushFloor }: FlushNumbers,
	writer: string,
	first: number | undefined,
): FlushPosition {
	const entry = Flushed?.[writer];
	if (entry !== undefined) return { above: entry };
	if (FlushFloor === undefined) return { above: -math.huge };
	return first !== undefined && first <= FlushFloor ? { floor: FlushFloor } : { above: FlushFloor };
}

/** How one flush changes the record's list of writers and their last applied sequence numbers. */
export interface FlushNumberChange {
	readonly writer: string;
	/** The writer's new sequence number, if the write applies updates. */
	readonly stamp?: number;
	/** If true, removes the writer. All its writes must be acknowledged, and it must send no more. */
	readonly closes?: boolean;
	/** The store's time in milliseconds, if the backend has a clock. */
	readonly now?: number;
}

/**
 * Returns `Flushed` and `FlushFloor` after a flush. It removes `writer` if that `closes`, and other writers that have
 * been idle for a day. `FlushFloor` rises to the highest removed number, so that their late flushes are not applied.
 * Pure.
 *
 * A writer's number gives its age, since it is the store's time in milliseconds when the flush was sent.
 */
export function flushNumbersAfter(
	{ Flushed, FlushFloor }: FlushNumbers,
	{ writer, stamp, closes, now }: FlushNumberChange,
): FlushNumbers {
	const kept = new Map<string, number>();
	let floor = FlushFloor;
	for (const [name, entry] of pairs((Flushed ?? {}) as Record<string, number>)) {
		const isOld = now !== undefined && entry < now - FLUSH.idle * 1000;
		const goes = name === writer ? closes === true : isOld;
		if (goes) floor = math.max(floor ?? entry, entry);
		else kept.set(name, entry);
	}
	if (stamp !== undefined) kept.set(writer, stamp);
	const isEmpty = next(kept)[0] === undefined;
	return { Flushed: isEmpty ? undefined : (kept as unknown as Record<string, number>), FlushFloor: floor };
}
