import { ProfileSignal } from "./emitter";

export type LastSaveReason = "Manual" | "External" | "Shutdown";
export type DataStoreState = "NotReady" | "NoInternet" | "NoAccess" | "Access";

/** ProfileStore's constants, and three of Baton's. Times are in seconds. */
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

/** A profile of either library. */
export interface Trader {
	/** No method's type: in Luau its `self` would fit no profile. */
	readonly IsActive: unknown;
}

/**
 * Why `TradeAsync` has not stored its change. Only after `unfinished` do the tables have it: a lock was lost, or the server has
 * closed. The sessions of the changed profiles have ended then, and their next loads find all of the change or none.
 */
export type TradeProblem = "cancelled" | "busy" | "ended" | "too_large" | "unstorable" | "unfinished";

/** A profile of `ProfileStore`. Only `SetAsync` yields. */
export interface StoreProfile<T extends object, Metadata = object> {
	/** A plain table: change it in place, or assign another. */
	Data: T;
	/** A copy of what the data store had at the load, or at the last `OnAfterSave`. */
	readonly LastSavedData: T;
	/** Unix seconds. */
	readonly FirstSessionTime: number;
	readonly SessionLoadCount: number;
	/** The server that had the profile when it was read. */
	readonly Session: { PlaceId: number; JobId: string } | undefined;
	RobloxMetaData: Metadata;
	readonly UserIds: Array<number>;
	readonly KeyInfo: DataStoreKeyInfo;
	/** Fires before a save. While it has a listener, `Data` is scanned only then, unless `ON_SAVE_BEFORE_SCAN` is 1. */
	readonly OnSave: ProfileSignal<[]>;
	readonly OnLastSave: ProfileSignal<[reason: LastSaveReason]>;
	/** Nothing is saved after this. Baton kicks nobody. */
	readonly OnSessionEnd: ProfileSignal<[]>;
	readonly OnAfterSave: ProfileSignal<[lastSavedData: T]>;
	readonly ProfileStore: StoreOfProfiles<T, Metadata>;
	readonly Key: string;
	IsActive(): boolean;
	/** Copies the template's named fields that `Data` lacks, at any depth. */
	Reconcile(): void;
	EndSession(): void;
	AddUserId(userId: number): void;
	RemoveUserId(userId: number): void;
	/** `handler` gets each waiting and new message. Call `processed` and change `Data` without a yield between. */
	MessageHandler<Payload = unknown>(handler: (message: Payload, processed: () => void) => void): void;
	/** Starts a save. Throws without a session. */
	Save(): void;
	/** Stores a profile of `GetAsync` or `VersionQuery`, and ends any session of its key. Throws for other profiles. */
	SetAsync(): void;
}

export interface StoreVersionQuery<T extends object, Metadata = object> {
	/** Undefined after the last version. Yields. */
	NextAsync(): StoreProfile<T, Metadata> | undefined;
}

export interface StartSessionParams {
	/** Returns true to give up. Replaces `START_SESSION_TIMEOUT`. Must not yield. */
	readonly Cancel?: () => boolean;
	/** Takes the profile at once. What its holder has not saved is lost. */
	readonly Steal?: boolean;
}

/** May be undefined. `@rbxts/profile-store` does not say so, and its games must compile. */
export type Unchecked<P> = P;

/** What `ProfileStore.New` gives. All methods but `VersionQuery` yield, and all throw for an invalid key. */
export interface StoreOfProfiles<T extends object, Metadata = object> {
	/** The same in this server's memory. */
	readonly Mock: StoreOfProfiles<T, Metadata>;
	readonly Name: string;
	/** Fires right after an escrow or stock has changed a profile's `Data`. The original has no such signal. */
	readonly OnEscrow: ProfileSignal<[profile: StoreProfile<T, Metadata>]>;
	/** Undefined if the load fails, is cancelled, or a newer call takes over. Throws if the key has a session here. */
	StartSessionAsync(key: string, params?: StartSessionParams): Unchecked<StoreProfile<T, Metadata>>;
	/**
	 * Sends a table to the key's `MessageHandler`. False if it cannot be stored, or the server closes. In the function of
	 * `TradeAsync` it does not yield, and the message counts only with that trade.
	 */
	MessageAsync(key: string, message: defined): boolean;
	/** The saved profile, without a session. */
	GetAsync(key: string, version?: string): StoreProfile<T, Metadata> | undefined;
	/** Numbers are Unix milliseconds. */
	VersionQuery(
		key: string,
		direction?: Enum.SortDirection,
		minDate?: DateTime | number,
		maxDate?: DateTime | number,
	): StoreVersionQuery<T, Metadata>;
	RemoveAsync(key: string): boolean;
	/**
	 * Runs `change`, which changes the `Data` of these profiles in place, and stores all of it or none, even if the server crashes.
	 * The profiles may be of any stores. `change` must not yield, and has to check everything itself: it may run a moment later.
	 * If it throws or returns false, the tables are as before. Yields until the change is stored, also throughout an outage.
	 * Returns true then; otherwise false, and why.
	 */
	TradeAsync(
		profiles: ReadonlyArray<Trader>,
		change: () => defined | void,
	): LuaTuple<[isStored: boolean, problem?: TradeProblem]>;
}

export interface ProfileStoreModule {
	readonly IsClosing: boolean;
	readonly IsCriticalState: boolean;
	readonly DataStoreState: DataStoreState;
	/** A request has failed, or a value cannot be stored. */
	readonly OnError: ProfileSignal<[message: string, storeName: string, key: string]>;
	/** A key held something other than a profile. That value is kept in the record's field `Overwritten`. */
	readonly OnOverwrite: ProfileSignal<[storeName: string, key: string]>;
	readonly OnCriticalToggle: ProfileSignal<[isCritical: boolean]>;
	/** Does not yield. Throws if the name is invalid, or a `DataDriver` of this server has it. */
	readonly New: <T extends object, Metadata = object>(
		storeName: string,
		template?: T,
	) => StoreOfProfiles<T, Metadata>;
	readonly SetConstant: (name: ProfileConstant, value: number) => void;
}
