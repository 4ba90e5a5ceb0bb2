import { Result } from "../result";

/** What the store knows about a record besides its value. */
export interface RecordInfo {
	/** When the record was last written, in Unix seconds on the store's clock. Undefined if the store has no clock. */
	readonly updatedTime?: number;
	readonly userIds: ReadonlyArray<number>;
	readonly metadata: object;
}

/** A record as read. */
export interface ReadRecord {
	readonly value: unknown;
	readonly info: RecordInfo;
}

/**
 * What a transform decides: to write something, or to keep what is stored. In both cases it reports `R` to its caller.
 */
export type Change<R> =
	| {
			readonly write: unknown;
			readonly userIds: ReadonlyArray<number>;
			readonly metadata: object;
			readonly report: R;
	  }
	| {
			readonly write?: undefined;
			readonly report: R;
			/** The caller gives something up for good on this report, so it is worth a request to be sure of it. */
			readonly isFinal?: boolean;
	  };

/**
 * Decides a change from what is stored. The store may run it several times, and also after the caller has got an error.
 * So it must not yield, read a clock, call a service or change anything else. `value` is undefined if nothing is
 * stored.
 */
export type Transform<R> = (value: unknown, info: RecordInfo | undefined) => Change<R>;

/** The answer to an update. */
export interface Answer<R> {
	/** What the last run of the transform reported. */
	readonly report: R;
	readonly wrote: boolean;
	/** Whether an earlier run of the same update wanted to write. That write may be stored. */
	readonly mayHaveWritten?: boolean;
	/**
	 * When it was written, in Unix seconds on the store's clock. Undefined if nothing was written, or the store has no
	 * clock.
	 */
	readonly updatedTime?: number;
}

/** One stored version of a record. */
export interface RecordVersion {
	readonly version: string;
	/** Unix seconds. */
	readonly createdTime: number;
	readonly deleted: boolean;
}

/** Some keys of a store. */
export interface KeyPage {
	readonly keys: ReadonlyArray<string>;
	/** False if there may be more. */
	readonly isAll: boolean;
}

/** What Baton may assume of a backend. */
export interface BackendTraits {
	/** Other servers have the same records. Otherwise nothing is handed over, swept or queued for. */
	readonly isShared: boolean;
	/** It is a Roblox data store, so Baton keeps within the quotas of the server and of each key. */
	readonly isDataStore: boolean;
	/** Its calls draw on the server's HTTP quota, so polls and early saves are paced. */
	readonly usesHttp: boolean;
}

/**
 * One store of records. Values are plain data and may hold buffers. A backend keeps copies of what it gets, and gives
 * copies of what it keeps. All methods may yield. They make one try and never throw. After an error of `update` or
 * `remove`, the change may be stored all the same, also later.
 */
export interface Backend {
	/** Its name in messages, such as `DataStore`. */
	readonly name: string;
	/** Default: those of the built-in backend of this name. With any other name, only `isShared` holds. */
	readonly traits?: BackendTraits;
	/** Whether `RecordInfo.updatedTime` is there. */
	readonly hasStoreTime: boolean;
	/** Reads the record, runs `transform`, and writes what that returns. Nobody else may write the record in between. */
	update<R>(key: string, transform: Transform<R>): Result<Answer<R>>;
	/** Reads the record. With `fresh`, it must not come from a cache. Undefined if nothing is stored. */
	read(key: string, fresh: boolean): Result<ReadRecord | undefined>;
	/** Deletes the record. Leave it out if the backend cannot do that. */
	remove?(key: string): Result<undefined>;
	/** All keys that begin with `prefix`. Leave it out if the backend cannot list keys. */
	listKeys?(prefix: string): Result<ReadonlyArray<string>>;
	/** Those of them that one request finds. Only needed if removed keys make `listKeys` slow. */
	listFirstKeys?(prefix: string): Result<KeyPage>;
	/** The record's versions, the newest first. Leave it out if the backend keeps no versions. */
	listVersions?(key: string, limit: number): Result<ReadonlyArray<RecordVersion>>;
	/** The record as it was at `unixSeconds`. Leave it out if the backend keeps no versions. */
	readAt?(key: string, unixSeconds: number): Result<ReadRecord | undefined>;
}
