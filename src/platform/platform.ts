/**
 * The Roblox services, clocks and threads that Baton uses. Tests pass a driver an emulated platform. Per-server state,
 * such as the list of drivers, is stored on the platform, so one test can run several servers.
 */
export interface Platform {
	/** `game.JobId`: unique per server, `""` in Studio. */
	readonly jobId: string;
	/** `game.PlaceId`. */
	readonly placeId: number;
	/** `RunService:IsStudio()`. */
	readonly isStudio: boolean;
	readonly dataStores: DataStoresService;
	readonly messaging: MessageService;
	readonly memoryStores: MemoryStoresService;
	readonly http: HttpsService;
	readonly players: PlayersService;
	/** Holds Baton's per-server state. It starts empty. */
	readonly shared: Map<unknown, object>;
	/** The threads of `robloxPlatform().task` outlive the script that starts them. Those of the global `task` do not. */
	readonly task: TaskLibrary;
	/** The `DataStoreGetOptions` for a read that bypasses the 4 s cache. */
	readonly uncachedRead: ReadOptions;
	/** Returns monotonic seconds (`os.clock`), for measuring durations on this server. */
	readonly clock: () => number;
	/** Returns fractional Unix seconds by this server's clock, which may be wrong or jump. */
	readonly time: () => number;
	/** A random number from 0 to 1. */
	readonly random: () => number;
	/** Runs `callback` when the server closes. The server waits for 30 s at most. */
	readonly bindToClose: (callback: () => void) => void;
	/** Writes to the server's output as a warning. */
	readonly warn: (message: string) => void;
	/** `ServerStorage`, whose attributes all copies of Baton on a server share, even under an Actor. */
	readonly attributes?: {
		GetAttribute(name: string): unknown;
		SetAttribute(name: string, value: number | undefined): void;
	};
	/** `game.ServerRestartScheduled`: Roblox will restart this server soon. */
	readonly restartScheduled: RobloxSignal<(restartTime: RestartTime) => void>;
}

/** The functions of Roblox's `task` library that Baton uses. */
export interface TaskLibrary {
	/** Resumes a function or a thread at once and returns its thread. */
	readonly spawn: <T extends Array<unknown>>(target: thread | ((...args: T) => void), ...args: T) => thread;
	/** Resumes a function or a thread at the end of the current resumption cycle. */
	readonly defer: <T extends Array<unknown>>(target: thread | ((...args: T) => void), ...args: T) => thread;
	/** Resumes a function or a thread on the first frame at least `seconds` from now. */
	readonly delay: <T extends Array<unknown>>(
		seconds: number,
		target: thread | ((...args: T) => void),
		...args: T
	) => thread;
	/** Yields for at least `seconds` and returns the seconds that passed. */
	readonly wait: (seconds?: number) => number;
	/** Closes a thread that is not running. */
	readonly cancel: (thread: thread) => void;
}

/** `RBXScriptConnection`. */
export interface Connection {
	Disconnect(): void;
}

/** `RBXScriptSignal`, as far as Baton uses it. */
export interface RobloxSignal<T extends Callback> {
	Connect(callback: T): Connection;
}

/** The `DateTime` of a restart: the server lives at least until then. */
export interface RestartTime {
	readonly UnixTimestampMillis: number;
}

/** `DataStoreService`. */
export interface DataStoresService {
	GetDataStore(name: string, scope?: string): Store;
	GetOrderedDataStore(name: string, scope?: string): OrderedStore;
}

/** `DataStoreGetOptions`. */
export interface ReadOptions {
	UseCache: boolean;
}

/** `DataStoreKeyInfo`. Times are milliseconds since the epoch on the store's clock. */
export interface KeyInfo {
	readonly CreatedTime: number;
	readonly UpdatedTime: number;
	readonly Version: string;
	GetUserIds(): Array<number>;
	GetMetadata(): object;
}

/** What a transform of `UpdateAsync` returns: the new value (undefined cancels), user ids, metadata. */
export type TransformReturn = LuaTuple<[newValue: unknown, userIds?: Array<number>, metadata?: object]>;

/** A standard `DataStore`. Every method yields and throws when the call fails. */
export interface Store {
	GetAsync(key: string, options?: ReadOptions): LuaTuple<[value: unknown, info: KeyInfo | undefined]>;
	UpdateAsync(
		key: string,
		transform: (value: unknown, info: KeyInfo | undefined) => TransformReturn,
	): LuaTuple<[value: unknown, info: KeyInfo | undefined]>;
	RemoveAsync(key: string): LuaTuple<[value: unknown, info: KeyInfo | undefined]>;
	ListVersionsAsync(
		key: string,
		sortDirection?: Enum.SortDirection,
		minDate?: number,
		maxDate?: number,
		pageSize?: number,
	): VersionPages;
	GetVersionAsync(key: string, version: string): LuaTuple<[value: unknown, info: KeyInfo | undefined]>;
	GetVersionAtTimeAsync(key: string, timestamp: number): LuaTuple<[value: unknown, info: KeyInfo | undefined]>;
	ListKeysAsync(prefix?: string, pageSize?: number, cursor?: string, excludeDeleted?: boolean): KeyPages;
}

/** `OrderedDataStore`: whole numbers by key. Every method yields and throws. */
export interface OrderedStore {
	SetAsync(key: string, value: number): void;
	UpdateAsync(key: string, transform: (value: number | undefined) => number | undefined): void;
	RemoveAsync(key: string): void;
	GetSortedAsync(ascending: boolean, pageSize: number, minValue?: number, maxValue?: number): ScorePages;
}

/** The first page of what `GetSortedAsync` gives. */
export interface ScorePages {
	GetCurrentPage(): Array<{ readonly key: string; readonly value: number }>;
}

/** `DataStoreKeyPages`. */
export interface KeyPages {
	readonly IsFinished: boolean;
	GetCurrentPage(): Array<{ readonly KeyName: string }>;
	AdvanceToNextPageAsync(): void;
}

/** `DataStoreObjectVersionInfo`. `CreatedTime` is milliseconds since the epoch. */
export interface VersionInfo {
	readonly Version: string;
	readonly CreatedTime: number;
	readonly IsDeleted: boolean;
}

/** `DataStoreVersionPages`. */
export interface VersionPages {
	readonly IsFinished: boolean;
	GetCurrentPage(): Array<VersionInfo>;
	AdvanceToNextPageAsync(): void;
}

/** `MessagingService`. Both methods yield and throw. */
export interface MessageService {
	PublishAsync(topic: string, message: unknown): void;
	SubscribeAsync(topic: string, callback: (message: ReceivedMessage) => void): Connection;
}

/** What a subscription's callback receives; `Sent` is Unix seconds. */
export interface ReceivedMessage {
	readonly Data: unknown;
	readonly Sent: number;
}

/** `MemoryStoreService`. */
export interface MemoryStoresService {
	GetHashMap(name: string): HashMap;
}

/** `MemoryStoreHashMap`. Every method yields and throws; `expiration` is seconds. */
export interface HashMap {
	GetAsync(key: string): unknown;
	/** True when it overwrote a value, false when it created the key. */
	SetAsync(key: string, value: unknown, expiration: number): boolean;
	UpdateAsync(key: string, transform: (value: unknown) => unknown, expiration: number): unknown;
	RemoveAsync(key: string): void;
}

/** What `HttpService:GetSecret` gives: opaque, good for URLs and headers only. */
export interface HttpSecret {
	AddPrefix(prefix: string): HttpSecret;
	AddSuffix(suffix: string): HttpSecret;
}

/** `HttpService`. */
export interface HttpsService {
	GenerateGUID(wrapInCurlyBraces?: boolean): string;
	JSONEncode(value: unknown): string;
	JSONDecode(text: string): unknown;
	UrlEncode(text: string): string;
	GetSecret(key: string): HttpSecret;
	RequestAsync(request: HttpRequest): HttpResponse;
}

export interface HttpRequest {
	readonly Url: string | HttpSecret;
	readonly Method: "GET" | "PUT" | "POST" | "DELETE";
	readonly Headers?: Record<string, string | HttpSecret>;
	readonly Body?: string;
}

export interface HttpResponse {
	readonly Success: boolean;
	readonly StatusCode: number;
	readonly StatusMessage: string;
	readonly Headers: Record<string, string>;
	readonly Body: string;
}

/** `Players`. */
export interface PlayersService {
	readonly PlayerAdded: RobloxSignal<(player: Player) => void>;
	readonly PlayerRemoving: RobloxSignal<(player: Player) => void>;
	GetPlayers(): Array<Player>;
}
