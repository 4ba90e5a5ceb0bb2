import { isLoggedReleaseOf, namesToken, shortToken, StoredTail } from "../record/tail";

/** The name of the MemoryStore map of primary logs, and of the DataStore of spills. Both use JobIds as keys. */
export const TAILS_NAME = "CKTails";

/** The form of a primary log whose server has never used the spill. */
export const PLAIN_FORM = 1;
/** The form of spills, and of primary logs that tell readers to check the spill too. Version 0.1 cannot read it. */
export const SPILL_FORM = 2;

/** The tails of one server, by store and then by key. */
export type ServerTails = ReadonlyMap<string, ReadonlyMap<string, StoredTail>>;

/** The stored value of a primary log or spill: all tails of a server as of one moment. Field names must not change. */
export interface Generation {
	/** `PLAIN_FORM` or `SPILL_FORM`. */
	readonly V: number;
	/** The number of this write, from 1. A server's primary log and spill share one sequence. */
	readonly G: number;
	/**
	 * Set only by a refresh, a write that adds no new generation: the number of the generation in `T`, or 0 for none.
	 */
	readonly A?: number;
	/** Only in a spill: how often its server has opened it. Writes that name another number are rejected. */
	readonly O?: number;
	/**
	 * Only in spills since 0.3.0: the lock tokens of erased profiles, each with `G` at the time of the erasure. Writes
	 * that were already in flight drop those tails, so that erased data does not come back.
	 */
	readonly E?: ReadonlyArray<readonly [token: string, G: number]>;
	/**
	 * Only in a spill: the locks whose tail or redo record a load could not apply, each with the Unix time of the first
	 * try.
	 */
	readonly W?: ReadonlyArray<readonly [driver: string, key: string, token: string, since: number]>;
	/**
	 * Only in an open primary log: the name of the copy of Baton that wrote it, plus padding. The padding reserves room
	 * for a refresh or for closing, since a full MemoryStore rejects a value that grows.
	 */
	readonly Z?: string;
	/**
	 * The JobId of the server that closed it, shortened in a primary log. A closed value rejects its owner's writes.
	 */
	readonly X?: string;
	/** Only in a spill that was written after it was closed: the Unix time of the closing. */
	readonly C?: number;
	/**
	 * Only in a closed primary log: the lock tokens whose tails were applied. This avoids rewriting the spill for each.
	 */
	readonly U?: ReadonlyArray<string>;
	/** Only from large servers of older releases: the number of keys over which the primary log is split. */
	readonly N?: number;
	readonly T: ServerTails;
}

/** What was read of one server's log. `entry` is the primary log. */
export interface FoundTails {
	readonly entry?: Generation;
	readonly spill?: Generation;
	/** The reason why the newest generation may be missing from this result. */
	readonly gap?: string;
}

/** Identifies a profile within a server's log. `driver` is the store's name and scope. */
export interface TailKey {
	readonly driver: string;
	readonly key: string;
}

/** Identifies a profile and one of its locks. */
export interface LockedKey extends TailKey {
	readonly token: string;
}

/** The latest data of all sessions in a server's late commits, as stored in one generation (rule E15). */
export interface RedoRecord {
	/** The key of the marker that decides it. */
	readonly id: string;
	readonly jobId: string;
	readonly participants: ReadonlyArray<TailKey & { readonly tail: StoredTail }>;
}

/** What a server's log holds for one of its locks. */
export interface Leftovers {
	readonly tail?: StoredTail;
	/** The reason why a newer tail may be missing. */
	readonly gap?: string;
	/** The redo record that `tail` is a part of, if any. */
	readonly redo?: RedoRecord;
}

/** Returns true if a stored value is a primary log or spill in a form that this version reads. Pure. */
export function isGeneration(value: unknown): value is Generation {
	if (!typeIs(value, "table")) return false;
	const { V, G, T } = value as Partial<Generation>;
	return (V === PLAIN_FORM || V === SPILL_FORM) && typeIs(G, "number") && typeIs(T, "table");
}

/** Returns a profile's tail in a primary log or spill. Pure. */
export function tailIn(place: Generation | undefined, { driver, key }: TailKey): StoredTail | undefined {
	return place?.T.get(driver)?.get(key);
}

/**
 * Returns the tail for the lock with `token`. Only the store with the newer generation is used, since mixing both would
 * mix two moments. A logged release in the primary log takes precedence. Pure.
 */
export function tailFor({ entry, spill }: FoundTails, profile: TailKey, token: string): StoredTail | undefined {
	if (entry?.U?.includes(shortToken(token)) === true) return undefined;
	const inPrimary = tailIn(entry, profile);
	return isLoggedReleaseOf(inPrimary, token) || rankOf(entry) >= rankOf(spill) ? inPrimary : tailIn(spill, profile);
}

/** Returns the tail and the redo record that server `jobId` has left for its lock with `token`. Pure. */
export function leftFor(jobId: string, tails: FoundTails, profile: TailKey, token: string): Leftovers {
	const { entry, spill, gap } = tails;
	const tail = tailFor(tails, profile, token);
	if (tail?.N === undefined) return { tail, gap };
	const place = rankOf(entry) >= rankOf(spill) ? entry : spill;
	const all = keysOf(place).map((each) => ({ ...each, tail: tailIn(place, each)! }));
	const participants = all
		.filter((each) => each.tail.N !== undefined)
		.sort((a, b) => `${a.driver} ${a.key}` < `${b.driver} ${b.key}`);
	return { tail, gap, redo: { id: `${jobId}.${rankOf(place)}`, jobId, participants } };
}

/** Returns true if a transaction id belongs to a redo record of server `jobId`. Pure. */
export function isRedoOf(id: string, jobId: string): boolean {
	return id.sub(1, jobId.size() + 1) === `${jobId}.`;
}

/** Returns all profiles that have a tail in the primary log or the spill. Pure. */
export function profilesIn({ entry, spill }: FoundTails): ReadonlyArray<TailKey> {
	return [...keysOf(entry), ...keysOf(spill).filter((profile) => tailIn(entry, profile) === undefined)];
}

/** Returns `place` without a profile's tail, or the same table if it has no such tail. Pure. */
export function withoutTail(place: Generation, profile: TailKey): Generation {
	if (tailIn(place, profile) === undefined) return place;
	const T = new Map([...place.T]);
	const ofDriver = new Map([...T.get(profile.driver)!]);
	ofDriver.delete(profile.key);
	if (ofDriver.isEmpty()) T.delete(profile.driver);
	else T.set(profile.driver, ofDriver);
	return { ...place, T };
}

/** Returns a spill without the tails of the erased profiles that its field `E` lists. Pure. */
export function withoutErased(spill: Generation): Generation {
	const { E = [] } = spill;
	if (E.isEmpty()) return spill;
	return keysOf(spill)
		.filter((profile) => E.some(([token]) => namesToken(tailIn(spill, profile), token)))
		.reduce(withoutTail, spill);
}

function rankOf(place: Generation | undefined): number {
	return place?.A ?? place?.G ?? 0;
}

function keysOf(place: Generation | undefined): Array<TailKey> {
	const keys = new Array<TailKey>();
	place?.T.forEach((ofDriver, driver) => ofDriver.forEach((_, key) => keys.push({ driver, key })));
	return keys;
}
