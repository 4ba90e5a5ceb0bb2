import { ProfileSignal } from "./emitter";
import { ProfileConstant, TradeProblem, Trader } from "./storeTypes";

export interface GlobalUpdateData {
	[field: string]: unknown;
	Type: string;
}

export type ListedUpdate = [id: number, data: GlobalUpdateData];
export type ActiveSession = [placeId: number, jobId: string];
export type NotReleasedHandler = (placeId: number, jobId: string) => "Repeat" | "Cancel" | "ForceLoad" | "Steal";

/** A signal of `ProfileService`. `@rbxts/profileservice` declares it as one of Roblox, so it has their methods. */
export interface ServiceSignal<T extends Array<unknown>> extends ProfileSignal<T> {
	/** Calls `listener` for the next event only. */
	Once(listener: (...args: T) => void): RBXScriptConnection;
	/** The same as `Connect`: the listener runs in serial. */
	ConnectParallel(listener: (...args: T) => void): RBXScriptConnection;
}

/** Only a connection. `@rbxts/profileservice` declares it as a signal, and its games must compile. */
export type ServiceConnection = RBXScriptConnection & RBXScriptSignal;

/** Only the tags. `@rbxts/profileservice` declares them as the whole `MetaData`, and its games must compile. */
export type LatestTags = Map<string, unknown> & ServiceMetaData;

/** The messages of a `ProfileService` profile. No method yields. Each throws where it is not allowed. */
export interface ServiceGlobalUpdates {
	GetActiveUpdates(): Array<ListedUpdate>;
	GetLockedUpdates(): Array<ListedUpdate>;
	/** This and the next three need a session. */
	ListenToNewActiveUpdate(listener: (id: number, data: GlobalUpdateData) => void): ServiceConnection;
	ListenToNewLockedUpdate(listener: (id: number, data: GlobalUpdateData) => void): ServiceConnection;
	LockActiveUpdate(id: number): void;
	ClearLockedUpdate(id: number): void;
	/** This and the next two are for the handler of `GlobalUpdateProfileAsync`. */
	AddActiveUpdate(data: GlobalUpdateData): void;
	ChangeActiveUpdate(id: number, data: GlobalUpdateData): void;
	ClearActiveUpdate(id: number): void;
}

export interface ServiceMetaData {
	/** Unix seconds. */
	readonly ProfileCreateTime: number;
	readonly SessionLoadCount: number;
	readonly ActiveSession: ActiveSession | undefined;
	/** Saved together with `Data`. */
	MetaTags: Map<string, unknown>;
	/** The tags that the data store has confirmed. */
	MetaTagsLatest: Map<string, unknown>;
}

/** A profile of `ProfileService`. Only `OverwriteAsync` yields. */
export interface ServiceProfile<T extends object, Metadata = unknown> {
	/** A plain table: change it in place, or assign another. */
	Data: T;
	readonly MetaData: ServiceMetaData;
	readonly MetaTagsUpdated: ServiceSignal<[latest: LatestTags]>;
	RobloxMetaData: Metadata;
	UserIds: Array<number>;
	readonly KeyInfo: DataStoreKeyInfo;
	readonly KeyInfoUpdated: ServiceSignal<[keyInfo: DataStoreKeyInfo]>;
	readonly GlobalUpdates: ServiceGlobalUpdates;
	IsActive(): boolean;
	GetMetaTag(name: string): unknown;
	/** `GetMetaTag`, as `@rbxts/profileservice` spells it. */
	GetMetaTags(name: string): unknown;
	SetMetaTag(name: string, value: unknown): void;
	/** Copies the template's named fields that `Data` lacks, at any depth. */
	Reconcile(): void;
	/** Calls `listener` when the session ends, or at once if it has. */
	ListenToRelease(listener: (placeId?: number, jobId?: string) => void): RBXScriptConnection;
	/** Calls `listener` when the release is stored, or at once if it is. */
	ListenToHopReady(listener: () => void): ServiceConnection;
	Release(): void;
	AddUserId(userId: number): void;
	RemoveUserId(userId: number): void;
	/** Names the store, scope and key. */
	Identify(): string;
	/** Starts a save. Throws without a session. */
	Save(): void;
	/** Empties the messages of a viewed profile. Throws for other profiles. */
	ClearGlobalUpdates(): void;
	/** Stores a viewed profile, and ends any session of its key. Throws for other profiles. */
	OverwriteAsync(): void;
}

export interface ServiceVersionQuery<T extends object, Metadata = unknown> {
	/** Undefined after the last version. Yields. */
	NextAsync(): ServiceProfile<T, Metadata> | undefined;
}

/** What `GetProfileStore` gives. All methods but `ProfileVersionQuery` yield, and all throw for an invalid key. */
export interface ServiceStore<T extends object, Metadata = unknown> {
	/** The same in this server's memory. */
	readonly Mock: ServiceStore<T, Metadata>;
	/** Undefined if the load fails, is cancelled, or a newer call takes over. Throws if the key has a session here. */
	LoadProfileAsync(
		key: string,
		onLocked?: "ForceLoad" | "Steal" | NotReleasedHandler,
	): ServiceProfile<T, Metadata> | undefined;
	/** `handler` may run several times, and must not yield. Undefined if it throws, or the server closes. */
	GlobalUpdateProfileAsync(
		key: string,
		handler: (updates: ServiceGlobalUpdates) => void,
	): ServiceGlobalUpdates | undefined;
	/** The saved profile, without a session. */
	ViewProfileAsync(key: string, version?: string): ServiceProfile<T, Metadata> | undefined;
	/** Numbers are Unix milliseconds. */
	ProfileVersionQuery(
		key: string,
		direction?: Enum.SortDirection,
		minDate?: DateTime | number,
		maxDate?: DateTime | number,
	): ServiceVersionQuery<T, Metadata>;
	WipeProfileAsync(key: string): boolean;
	/** As `OnEscrow` of a `ProfileStore`. The original has no such signal. */
	readonly OnEscrow: ServiceSignal<[profile: ServiceProfile<T, Metadata>]>;
	/** As `TradeAsync` of a `ProfileStore`. The original has no such method. */
	TradeAsync(
		profiles: ReadonlyArray<Trader>,
		change: () => defined | void,
	): LuaTuple<[isStored: boolean, problem?: TradeProblem]>;
}

export type ServiceStoreIndex = string | { readonly Name: string; readonly Scope?: string };

export interface ProfileServiceModule {
	/** Whether the server is closing. */
	readonly ServiceLocked: boolean;
	/** A request has failed, or a value cannot be stored. */
	readonly IssueSignal: ServiceSignal<[message: string, storeName: string, key: string]>;
	/** A key held something other than a profile. That value is kept in the record's field `Overwritten`. */
	readonly CorruptionSignal: ServiceSignal<[storeName: string, key: string]>;
	readonly CriticalStateSignal: ServiceSignal<[isCritical: boolean]>;
	/** Does not yield. Throws if the name is invalid, or a `DataDriver` of this server has it. */
	readonly GetProfileStore: <T extends object, Metadata = unknown>(
		index: ServiceStoreIndex,
		template: T,
	) => ServiceStore<T, Metadata>;
	/** Whether data stores can be reached. May yield in Studio. */
	readonly IsLive: () => boolean;
	/** As `ProfileStore.SetConstant`. The original has no such function. */
	readonly SetConstant: (name: ProfileConstant, value: number) => void;
}
