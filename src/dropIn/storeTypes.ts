import { AnyAnswer, CommitAnswer } from "./core";
import { ProfileSignal } from "./emitter";

export type LastSaveReason = "Manual" | "External" | "Shutdown";
export type DataStoreState = "NotReady" | "NoInternet" | "NoAccess" | "Access";

/**
 * The numeric constants of `SetConstant`: those of ProfileStore, and three of Baton's own. Times are in seconds, and
 * `math.huge` means never.
 */
export type ProfileConstant =
	| "AUTO_SAVE_PERIOD"
	| "LOAD_REPEAT_PERIOD"
	| "FIRST_LOAD_REPEAT"
	| "SESSION_STEAL"
	| "ASSUME_DEAD"
	| "START_SESSION_TIMEOUT"
	| "CRITICAL_STATE_ERROR_COUNT"
	| "CRITICAL_STATE_ERROR_EXPIRE"
	| "CRITICAL_STATE_EXPIRE"
	| "MAX_MESSAGE_QUEUE"
	| "SCAN_FRAME_SECONDS"
	| "SCAN_BETWEEN_SAVES"
	| "ON_SAVE_BEFORE_SCAN";

/** A profile of `ProfileStore` or `ProfileService`. */
export interface Trader {
	/** This is not typed as a method, since in Luau its `self` parameter would match neither kind of profile. */
	readonly IsActive: unknown;
}

/**
 * The reason why `TradeAsync` did not store its change. The tables are rolled back, except after `unfinished`.
 *
 * - `cancelled`: the function returned false, or nothing too early.
 * - `busy`: a profile is in another trade or keeps cancelling, or the server or DataStore is slow. Try again.
 * - `ended`: a session has ended.
 * - `too_large`: a record would exceed its size limit, or too many messages wait with the sender.
 * - `unstorable`: the function added or sent a value that cannot be saved, or removed a field that `Reconcile` would
 *   restore. A warning names it.
 * - `unfinished`: a lock was lost, a store was denied, or the server closed after the tables changed. The changed
 *   profiles' sessions have ended, and their next loads find all of the change or none.
 */
export type TradeProblem = "cancelled" | "busy" | "ended" | "too_large" | "unstorable" | "unfinished";

/** A profile of `ProfileStore`. Only `SetAsync` yields. */
export interface StoreProfile<T extends object, Metadata = object> {
	/** The player's data. Change it in place, or assign a new table. */
	Data: T;
	/** A copy of the stored data, as of the load or the last `OnAfterSave`. */
	readonly LastSavedData: T;
	/** When the profile was created, in Unix seconds. */
	readonly FirstSessionTime: number;
	readonly SessionLoadCount: number;
	/** The server that held the session lock when the profile was read. */
	readonly Session: { PlaceId: number; JobId: string } | undefined;
	RobloxMetaData: Metadata;
	readonly UserIds: Array<number>;
	readonly KeyInfo: DataStoreKeyInfo;
	/**
	 * Fires before each save. While it has a listener, a crash loses the changes since the last save, unless the
	 * constant `ON_SAVE_BEFORE_SCAN` is 1.
	 */
	readonly OnSave: ProfileSignal<[]>;
	readonly OnLastSave: ProfileSignal<[reason: LastSaveReason]>;
	/** Fires when the session ends. Later changes may not be saved. Baton does not kick the player. */
	readonly OnSessionEnd: ProfileSignal<[]>;
	readonly OnAfterSave: ProfileSignal<[lastSavedData: T]>;
	readonly ProfileStore: StoreOfProfiles<T, Metadata>;
	readonly Key: string;
	IsActive(): boolean;
	/** Adds the template's string-keyed fields that are missing from `Data`, at any depth. */
	Reconcile(): void;
	EndSession(): void;
	AddUserId(userId: number): void;
	RemoveUserId(userId: number): void;
	/**
	 * Calls `handler` for each waiting and new message. It must call `processed` and change `Data` without yielding in
	 * between.
	 */
	MessageHandler<Payload = unknown>(handler: (message: Payload, processed: () => void) => void): void;
	/** Starts a save. Throws for a profile from `GetAsync` or `VersionQuery`. */
	Save(): void;
	/**
	 * Saves a profile from `GetAsync` or `VersionQuery`, and ends any session on its key. Throws for other profiles.
	 * If that could lose or repeat newer changes, it writes nothing and fires `OnError`. Then read the profile again.
	 * It cannot detect a commit over several profiles that has no `id`.
	 */
	SetAsync(): void;
}

export interface StoreVersionQuery<T extends object, Metadata = object> {
	/** Returns the next version, or undefined after the last one. Yields. */
	NextAsync(): StoreProfile<T, Metadata> | undefined;
}

export interface StartSessionParams {
	/** Return true from this function to cancel the load. It replaces `START_SESSION_TIMEOUT`, and must not yield. */
	readonly Cancel?: () => boolean;
	/**
	 * Takes the session lock at once, which loses the holder's changes of the last few seconds. If its write-ahead log
	 * cannot be read, the load waits for the lock instead.
	 */
	readonly Steal?: boolean;
}

/**
 * A value that may be undefined. The type hides that, because `@rbxts/profile-store` does and its games must compile.
 */
export type Unchecked<P> = P;

/** The result of `ProfileStore.New`. All methods except `VersionQuery` yield, and all throw for an invalid key. */
export interface StoreOfProfiles<T extends object, Metadata = object> {
	/** A store with the same API that keeps its records in this server's memory. */
	readonly Mock: StoreOfProfiles<T, Metadata>;
	readonly Name: string;
	/** Fires right after an escrow or stock has changed a profile's `Data`. The original has no such signal. */
	readonly OnEscrow: ProfileSignal<[profile: StoreProfile<T, Metadata>]>;
	/**
	 * Loads a profile. Returns undefined if the load fails, is cancelled or is superseded. Throws if the key is already
	 * open here.
	 */
	StartSessionAsync(key: string, params?: StartSessionParams): Unchecked<StoreProfile<T, Metadata>>;
	/**
	 * Sends a table to the key's `MessageHandler`. Returns false if it cannot be stored, or the server closes. For 5 s
	 * after a freeze has dropped players' changes, it also returns false, and fires `OnError`. Inside the function of
	 * `TradeAsync` it does not yield, and the message is delivered only if the trade commits.
	 */
	MessageAsync(key: string, message: defined): boolean;
	/** Reads a profile without locking it. */
	GetAsync(key: string, version?: string): StoreProfile<T, Metadata> | undefined;
	/** Lists the past versions of a key. Dates that are numbers are Unix milliseconds. */
	VersionQuery(
		key: string,
		direction?: Enum.SortDirection,
		minDate?: DateTime | number,
		maxDate?: DateTime | number,
	): StoreVersionQuery<T, Metadata>;
	RemoveAsync(key: string): boolean;
	/**
	 * Runs `change`, which edits the `Data` of these profiles in place, and saves all of its changes atomically, even
	 * if the server crashes. The profiles may belong to different stores.
	 *
	 * `change` must not yield. On a congested server it may run half a minute after the call, so it must check every
	 * condition itself. If it throws or returns false, the tables are rolled back. Yields until the trade is stored,
	 * even through an outage. Rethrows an error of `change`. If it returns nothing, it commits only if it has changed
	 * two profiles or its only one, or has sent a message. The value of `GlobalUpdateProfileAsync` counts as nothing.
	 * Returns true on success, and otherwise false and a {@link TradeProblem}. After `"unfinished"` the tables stay
	 * changed, and the sessions have ended.
	 *
	 * A 400 KB profile has the write quota to trade twice a minute, and a 1 MB profile once. Each call scans all
	 * profiles, even if it cancels, and so does a driver's trade or transaction. If a profile's calls keep being
	 * cancelled or rejected, its next one waits, so that they use about a tenth of the server's time. Further calls
	 * return `"busy"` meanwhile. The first three never wait, and players who keep cancelling do not delay a partner's
	 * trades with others. So always list the profile of the player who asked for the trade, and the delay falls on
	 * them. Check that both players are still here before the call, because in Luau `{ seller, nil }` is an array of
	 * one.
	 *
	 * If `change` sends a message to a record that is full or failing, the message waits with the first listed profile.
	 * With three waiting, that profile's next such trade returns `"too_large"`. ProfileStore's API keeps only a
	 * recipient's newest 1,000 messages (`MAX_MESSAGE_QUEUE`), so older gifts are lost. Inside `change`, the handler of
	 * `GlobalUpdateProfileAsync` can only add updates.
	 */
	TradeAsync<Returned extends AnyAnswer = AnyAnswer>(
		profiles: ReadonlyArray<Trader>,
		change: () => CommitAnswer<Returned>,
	): LuaTuple<[isStored: boolean, problem?: TradeProblem]>;
}

export interface ProfileStoreModule {
	readonly IsClosing: boolean;
	readonly IsCriticalState: boolean;
	readonly DataStoreState: DataStoreState;
	/** Fires when a request fails, or a value cannot be stored. */
	readonly OnError: ProfileSignal<[message: string, storeName: string, key: string]>;
	/** Fires when a key held something other than a profile. That value is kept in the record's field `Overwritten`. */
	readonly OnOverwrite: ProfileSignal<[storeName: string, key: string]>;
	readonly OnCriticalToggle: ProfileSignal<[isCritical: boolean]>;
	/** Opens a store. Does not yield. Throws if the name is invalid, or a `DataDriver` on this server uses it. */
	readonly New: <T extends object, Metadata = object>(
		storeName: string,
		template?: T,
	) => StoreOfProfiles<T, Metadata>;
	/** Sets a constant for all stores of this server. `LOG_STORE` works like the driver option `logStore`. */
	SetConstant(this: void, name: ProfileConstant | "LOG_STORE", value: number | "memoryStore" | "dataStore"): void;
}
