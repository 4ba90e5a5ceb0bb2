import { isMarkOf, namesToken, shortToken, StoredTail } from "../record/tail";

/** Name of the MemoryStore map that holds the entries, and of the data store that holds the spills. Keys are JobIds. */
export const TAILS_NAME = "CKTails";

/** The form that every release with tails reads. */
export const PLAIN_FORM = 1;
/** Adds notes and finer patches, and tells readers to look at the spill too. Older releases refuse to read it. */
export const SPILL_FORM = 2;

/** The tails of one server: by driver, then by key. */
export type ServerTails = ReadonlyMap<string, ReadonlyMap<string, StoredTail>>;

/** The value of an entry or a spill: all tails of a server at one instant. Field names are the stored format. */
export interface Generation {
	/** The form. */
	readonly V: number;
	/** The write's sequence number, from 1. A server's entry and spill share one sequence. */
	readonly G: number;
	/** Only in a note, a write that is no new generation: the number of the generation in `T`, or 0 for none. */
	readonly A?: number;
	/** Only in a spill: the number of its opening, which fences the holder's writes. */
	readonly O?: number;
	/**
	 * Only in a spill whose holder heeds it: the locks of erased profiles, each with the spill's `G` at the erasure. Writes
	 * that may have been under way then leave their tails out.
	 */
	readonly E?: ReadonlyArray<readonly [token: string, G: number]>;
	/** Only in a spill: the locks whose tail or will a load could not apply, each with the Unix seconds of its first try. */
	readonly W?: ReadonlyArray<readonly [driver: string, key: string, token: string, since: number]>;
	/**
	 * Only in an open entry: the name of the copy of Baton that wrote it, and blanks. It keeps room for a note or the closing,
	 * since a full MemoryStore refuses a value that grows.
	 */
	readonly Z?: string;
	/** JobId of the server that closed it; in an entry, as much of it as fits. No write of the holder lands on a closed value. */
	readonly X?: string;
	/** Only in a closed spill that was written since: when it was closed, in Unix seconds. */
	readonly C?: number;
	/** Only in a closed entry: the locks whose tails have been applied, so that the spill need not be rewritten. */
	readonly U?: ReadonlyArray<string>;
	/** Only from large servers of older releases: how many entries the server has. */
	readonly N?: number;
	readonly T: ServerTails;
}

/** What was found of one server's tails. */
export interface FoundTails {
	readonly entry?: Generation;
	readonly spill?: Generation;
	/** Why the newest generation may be missing here. */
	readonly gap?: string;
}

/** Names one profile among a server's tails. */
export interface TailKey {
	readonly driver: string;
	readonly key: string;
}

/** A profile, and one of its locks. */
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

/** Whether a stored value is an entry or a spill in a form that this build reads. Pure. */
export function isGeneration(value: unknown): value is Generation {
	if (!typeIs(value, "table")) return false;
	const { V, G, T } = value as Partial<Generation>;
	return (V === PLAIN_FORM || V === SPILL_FORM) && typeIs(G, "number") && typeIs(T, "table");
}

/** One profile's tail in one place. Pure. */
export function tailIn(place: Generation | undefined, { driver, key }: TailKey): StoredTail | undefined {
	return place?.T.get(driver)?.get(key);
}

/**
 * The tail for the lock of `token`. The place with the newer generation counts alone, since mixing two would mix two
 * instants. Only a mark goes before it. Pure.
 */
export function tailFor({ entry, spill }: FoundTails, profile: TailKey, token: string): StoredTail | undefined {
	if (entry?.U?.includes(shortToken(token)) === true) return undefined;
	const inEntry = tailIn(entry, profile);
	return isMarkOf(inEntry, token) || rankOf(entry) >= rankOf(spill) ? inEntry : tailIn(spill, profile);
}

/** What server `jobId` has left to whoever takes its lock of `token`. Pure. */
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

/** Whether a transaction's id names a will of server `jobId`. Pure. */
export function isWillOf(id: string, jobId: string): boolean {
	return id.sub(1, jobId.size() + 1) === `${jobId}.`;
}

/** All profiles that have a tail in either place. Pure. */
export function profilesIn({ entry, spill }: FoundTails): ReadonlyArray<TailKey> {
	return [...keysOf(entry), ...keysOf(spill).filter((profile) => tailIn(entry, profile) === undefined)];
}

/** `place` without one profile's tail; `place` itself if it has none. Pure. */
export function withoutTail(place: Generation, profile: TailKey): Generation {
	if (tailIn(place, profile) === undefined) return place;
	const T = new Map([...place.T]);
	const ofDriver = new Map([...T.get(profile.driver)!]);
	ofDriver.delete(profile.key);
	if (ofDriver.isEmpty()) T.delete(profile.driver);
	else T.set(profile.driver, ofDriver);
	return { ...place, T };
}

/** A spill without the tails that its `E` names. Pure. */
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
