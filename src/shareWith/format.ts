import { Carried } from "../record/payload";
import { StoredMeta, StoredPending, StoredRecord } from "../record/types";

/** A server, as ProfileStore names it. ProfileService has no session id, and so takes no requests. */
export type SessionTag = readonly [placeId: number, jobId: string, sessionId?: string];

/** `[id, message]` of ProfileStore, or `[id, version, isLocked, message]` of ProfileService. */
export type GlobalUpdate = ReadonlyArray<defined>;
export type GlobalUpdates = readonly [lastId: number, list: ReadonlyArray<GlobalUpdate>];

/** The messages of a `TradeAsync`, held outside `GlobalUpdates` so that no library delivers them before the commit. */
export interface BoundPost {
	/** The marker's key. */
	readonly Tx: string;
	/** Unix seconds on the store's clock. */
	readonly At: number;
	/** The updates, which get their ids on delivery. */
	readonly Updates: ReadonlyArray<GlobalUpdate>;
}

export interface ProfileMetaData {
	readonly ProfileCreateTime?: number;
	readonly SessionLoadCount?: number;
	readonly ActiveSession?: SessionTag | typeof CLOSED;
	/** The server that has last asked for the record. */
	readonly ForceLoadSession?: SessionTag;
	/** Unix seconds by the holder's wall clock. */
	readonly LastUpdate?: number;
	readonly MetaTags?: object;
}

/** The fields of ProfileStore and ProfileService, with Baton's beside them. Both keep fields that they do not know. */
export interface SharedRecord extends StoredRecord {
	readonly Meta: StoredMeta & { readonly Carried?: Carried };
	readonly Pending?: StoredPending & { readonly Carried?: Carried };
	readonly MetaData: ProfileMetaData;
	readonly GlobalUpdates: GlobalUpdates;
	/** Ids of the drop-in's last changes to `GlobalUpdates`, by which a retry finds that its change has landed. */
	readonly CKPosted?: ReadonlyArray<string>;
	readonly CKBound?: ReadonlyArray<BoundPost>;
	readonly UserIds?: ReadonlyArray<number>;
	readonly RobloxMetaData?: object;
	/** Every write of ProfileStore sets the first, and of ProfileService the second. Every write of Baton removes both. */
	readonly WasOverwritten?: boolean;
	readonly WasCorrupted?: boolean;
}

/** An `ActiveSession` value that ProfileStore and ProfileService never take over, however long they wait. */
export const CLOSED = "Baton";

/** The timings of the other library's locking protocol. */
export interface SharingTimes {
	/** The longest time between two writes of a session. Each one looks for `ForceLoadSession`. */
	saveSeconds: number;
	/** How long a load waits for a server on ProfileStore before it takes the record. */
	stealSeconds: number;
	/** The age of `LastUpdate` at which a session of ProfileStore is void. */
	deadSeconds: number;
}

/** Each library's own defaults. ProfileService may notice a request only after 60 s: it skips a session's first save. */
export const TIMES: Readonly<Record<"ProfileStore" | "ProfileService", Readonly<SharingTimes>>> = {
	ProfileStore: { saveSeconds: 300, stealSeconds: 45, deadSeconds: 630 },
	ProfileService: { saveSeconds: 30, stealSeconds: 65, deadSeconds: 1800 },
};

/** The times that apply to a session of one of the libraries. */
export function timesOf(session: SessionTag, times: SharingTimes): SharingTimes {
	return session[2] === undefined ? TIMES.ProfileService : times;
}

/** What servers publish to a session's topic. Without `EndSession` it announces new `GlobalUpdates`. */
export interface SessionMessage {
	readonly LoadCount?: number;
	readonly EndSession?: boolean;
}

export function sessionTopic(sessionId: string): string {
	return `PS_${sessionId}`;
}
