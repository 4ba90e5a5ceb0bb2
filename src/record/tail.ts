import { withoutMessages } from "./inbox/inbox";
import { Patch, patched } from "../data/patch";
import { Carried, listIn, withCarried } from "./payload";
import { StoredLock, StoredRecord } from "./types";

/** A tail names a token by its first characters. This many are enough to tell the locks of one key apart. */
const TOKEN_LENGTH = 8;

/** A lock, and the first and the last number of its writes after which a tail counts. */
type TailRange = readonly [token: string, from: number, to: number];

/** A user's score on a weekly leaderboard at the end of a week. It is text, since JSON has no infinity. */
export type FinalScore = readonly [board: string, week: number, score: string];

/** The last week in which the user was seen playing, and the final scores that the holder has yet to write. */
export type PlayedWeek = readonly [week: number, finals?: ReadonlyArray<FinalScore>];

/** What a profile has that its record does not have yet. */
export interface StoredTail {
	/** The locks under which it counts: the session's own, and those that the session has taken over from. */
	readonly L: ReadonlyArray<TailRange>;
	/** Turns any data that the record may hold into the profile's current data. Left out if the record has them already. */
	readonly P?: Patch;
	/** If the data are a list, which has no room for it: their attachment. */
	readonly C?: Carried;
	/** The migrations of the data. Given if the record may hold data in another format. */
	readonly M?: ReadonlyArray<string>;
	/** Ids of the messages whose effect the current data have and that may still wait in the record. */
	readonly I?: ReadonlyArray<string>;
	/**
	 * The mark: the server gives up the locks in `L`, though it may be alive. The session under these locks has ended for
	 * good. So a late or old copy of a mark does no harm.
	 */
	readonly R?: true;
	/** Only with a weekly leaderboard. It changes nothing in the record, and releases before 0.3.0 ignore it. */
	readonly W?: PlayedWeek;
	/** Its part of the generation's will. Releases before 0.4.0 ignore it. */
	readonly N?: StoredBequest;
}

/** A tail to the latest data of a passed commit's participant. It counts only together with all others of its generation. */
export interface StoredBequest extends Pick<StoredTail, "L" | "P" | "C" | "M"> {
	/** How many the generation has. */
	readonly Of: number;
	/** The ids that the commit gives the record. */
	readonly Ids?: ReadonlyArray<string>;
}

/** The numbers of one lock's writes: the last one that was answered, and the last one sent. */
export interface TailNumbers {
	readonly token: string;
	readonly answered: number;
	readonly sent: number;
}

/** A token as tails name it. Pure. */
export function shortToken(token: string): string {
	return token.sub(1, TOKEN_LENGTH);
}

/** Whether a tail continues the lock of this token. Pure. */
export function namesToken(tail: StoredTail | undefined, token: string): boolean {
	return tail !== undefined && tail.L.some(([of]) => of === shortToken(token));
}

/** Whether a tail gives up the lock of this token. Pure. */
export function isMarkOf(tail: StoredTail | undefined, token: string): boolean {
	return tail?.R === true && namesToken(tail, token);
}

/** The lock, and the writes after which a tail counts. Pure. */
export function rangeOf({ token, answered, sent }: TailNumbers): TailRange {
	return [shortToken(token), answered, sent];
}

/** Whether a tail continues the data that a record has under this lock. Pure. */
export function countsFor<T extends StoredTail>(tail: T | undefined, { Token, Seq }: StoredLock): tail is T {
	const token = shortToken(Token);
	return tail?.L.some(([of, from, to]) => of === token && Seq >= from && Seq <= to) === true;
}

/**
 * Adds to the record what its holder has left in a tail. The record stays as it is if the tail does not count for its
 * lock and number. If its number is higher, it has newer data. If its number is lower, somebody has put older data
 * back. Pure.
 */
export function withTail(record: StoredRecord, lock: StoredLock, tail: StoredTail | undefined): StoredRecord {
	if (!countsFor(tail, lock)) return record;
	const { P, C, M = record.Meta.Migrations, I = [] } = tail;
	// Data that somebody has edited under the lock may not take the patch, and the player has to get in all the same.
	const [fine, data] = pcall(() => {
		// A patch is for the bare list. A commit's outcome may have brought its attachment along.
		const list = typeIs(record.Data, "table") ? listIn(record.Data) : undefined;
		const newest = P !== undefined ? patched(list ?? (record.Data as defined), P) : record.Data;
		return C !== undefined ? withCarried(newest as object, C) : newest;
	});
	return fine ? { ...record, Data: data, Meta: { ...withoutMessages(record, I).Meta, Migrations: M } } : record;
}
