import { BackendFactory } from "../backend/factory";
import { Handoff } from "../handoff/handoff";
import { Platform } from "../platform/platform";
import { formatOf, ImportLegacy } from "../legacy/importLegacy";
import { checkName } from "../backend/limits";
import { Codec, SHARED_CODEC } from "../record/payload";
import { MARKER_STORE } from "../recovery/markerStore";
import { Migration } from "../data/migrations";
import { Draft } from "../session/editing";
import { MetricHandler } from "../util/metrics";
import { checkOptions, isA, mustBe, oneOf, positiveInteger, Rule, Rules, seconds } from "../util/options";
import { DEFAULT_RETRY, Retry } from "../util/retry";
import { DEFAULTS } from "../util/timing";
import { SessionEndHandler } from "./sessionEnd";

/**
 * Which data a play test in Studio uses: `"separate"` data of its own, the `"live"` game's data, or data in `"memory"`
 * that are gone when the test stops.
 */
export type StudioMode = "separate" | "live" | "memory";

/** A part of the data: any field may be left out, at any depth. */
export type Starter<T> = T extends
	ReadonlyArray<unknown> | ReadonlyMap<unknown, unknown> | ReadonlySet<unknown> | buffer
	? T
	: { readonly [K in keyof T]?: Starter<T[K]> };

/** What `new DataDriver` takes. Names that are not listed here are refused. */
export interface DriverOptions<T extends object> {
	/** The name of the data store, 1 to 50 bytes. A server has one driver for each name and scope. */
	readonly name: string;
	/** The data of a new player. A player who lacks one of these fields gets it from here, too. */
	readonly defaults: T;
	/**
	 * What only a new record gets, once, on top of `defaults`. Put here what a player can lose or give away: `defaults`
	 * would bring it back at the next load. Players who are imported do not get it.
	 */
	readonly starter?: Starter<NoInfer<T>>;
	/** The scope of the data store, 1 to 50 bytes. Default: Roblox's `global`. */
	readonly scope?: string;
	/**
	 * Returns whether data are valid. Baton calls it at each load and each update, and refuses data that are not valid. You
	 * can use a check of `@rbxts/t`. May return a reason as its second value. Must not yield.
	 */
	readonly check?: (value: unknown) => boolean;
	/**
	 * Functions that turn old data into today's format, the oldest first. Each runs once for each record. Add new ones at
	 * the end, and never remove, rename or reorder one.
	 */
	readonly migrations?: ReadonlyArray<Migration>;
	/**
	 * Adds or mends values that `defaults` cannot reach, such as a new field of each pet. It changes a draft at every load,
	 * after migrations and defaults and before `check`, and after each message and each step of an escrow. So it must leave
	 * its own result alone. Nothing marks the record, so the update can be reverted. Must not yield. If it fails, a load
	 * answers `migration_failed`.
	 */
	readonly fill?: (data: Draft<NoInfer<T>>) => void;
	/**
	 * Turns a stored value that Baton has not written into data, or returns undefined to refuse that value. A refused value
	 * stays as it is. The function may run more than once, so it must not yield or change anything else. To move over
	 * from another library, use `fromProfileStore`, `fromLapis`, `fromDataStore2` or a {@link LegacyFormat} of your own.
	 */
	readonly importLegacy?: ImportLegacy<NoInfer<T>>;
	/**
	 * Which `migrations` the data of `importLegacy` still need: all (`true`), none (`false`), or the one of this name and
	 * those after it. Default: none, with a warning at the first import if there are migrations.
	 */
	readonly migrateImports?: boolean | string;
	/**
	 * Keeps records in this library's format, so that its servers can run beside Baton's, and the game can go back to it.
	 * Profiles are written at least every 300 s for `"ProfileStore"`, and every 30 s for `"ProfileService"`. Keep the
	 * option once it is published: a driver without it answers `outdated` for these records.
	 */
	readonly shareWith?: "ProfileStore" | "ProfileService";
	/**
	 * With `shareWith`: which `migrations` a record still needs that has had none, as when the other library wrote it. All
	 * (`true`), none (`false`), or the one of this name and those after it. If you add a migration later, replace `false` by
	 * its name. Default: all, with a warning at start-up if there are migrations.
	 */
	readonly migrateShared?: boolean | string;
	/** Where records are kept. Default: `"DataStore"`. */
	readonly backend?: "DataStore" | "Memory" | BackendFactory;
	/** Which data a play test in Studio uses. Default: `"separate"`, in the scope `Studio` of the same store. */
	readonly studio?: StudioMode;
	/**
	 * Gives the key of a user's record, 1 to 50 bytes. Use only `UserId`: of a user who is not here, nothing else is known.
	 * It must not yield. The key must not be `CKClock`, or begin with `CKTxn_` or `CKProbe_`. Default:
	 * `Player_<UserId>`.
	 */
	readonly key?: (user: Player) => string;
	/**
	 * Seconds between two saves of a profile that has changed. Default: about 430 while `tails` keep the changes, else 60.
	 * Profiles with large changes may be saved sooner.
	 */
	readonly autosaveSeconds?: number;
	/** Seconds until the updates of a lockless profile are written. Default: 30. */
	readonly flushSeconds?: number;
	/** How often Baton tries a write before your call hears that it failed. Default: 5. */
	readonly retryAttempts?: number;
	/** Seconds between the first try and the second one. Each further pause is twice as long. Default: 1. */
	readonly retryBase?: number;
	/**
	 * Where transactions keep their decisions, in a store named `CKMarkers`. If a transaction has profiles of several
	 * drivers, this option must be the same for all of them. `"Memory"` needs the `backend` `"Memory"`. Stocks and the
	 * archive of escrows are kept there too, so it must not change later. Default: the driver's own `backend`.
	 */
	readonly markers?: "DataStore" | "Memory" | BackendFactory;
	/** How many seconds a join waits for another server, or for a failing store, before the player is kicked. Default: 15. */
	readonly lockWaitSeconds?: number;
	/**
	 * How many seconds a load waits while this server still loads or releases the same key. Default: `lockWaitSeconds` for
	 * a player, and 0 for other loads.
	 */
	readonly localHandoffSeconds?: number;
	/**
	 * After how many seconds without a write another server may take a lock. `lockSkewSeconds` are added. It is 2.5 times
	 * as long if the lock says that its server gives signs of life. Default: 180.
	 */
	readonly lockTtlSeconds?: number;
	/** Seconds that are added to `lockTtlSeconds`, because clocks differ. Default: 60. */
	readonly lockSkewSeconds?: number;
	/**
	 * Whether servers ask each other for players' data. Default: on, if the driver is attached on a live server, does not
	 * keep its records in memory, and has no `jobId`. `false` turns it off. You can also give a {@link Handoff} of your
	 * own.
	 */
	readonly handoff?: boolean | Handoff;
	/**
	 * Whether unsaved changes are written ahead every 3 s, to MemoryStore or the data store `CKTails`. With `false`, handoff
	 * works without that, profiles are saved every minute, and a crash costs up to that minute. Default: true.
	 */
	readonly tails?: boolean;
	/** Another name for this server in place of `game.JobId`. It also turns handoff off. */
	readonly jobId?: string;
	/** Runs instead of a kick if a player can no longer play here. */
	readonly onSessionEnd?: SessionEndHandler;
	/** Gets measured values, such as how many seconds each join took. */
	readonly onMetric?: MetricHandler;
	/** For tests: replaces Roblox's services. Default: the running server. */
	readonly platform?: Platform;
}

/**
 * While MemoryStore keeps a profile's changes, the profile is saved once its lock is this many times as old as a lock
 * without presence may become: 400 s. A lock whose holder beats may become 600 s old, so two tries may fail.
 */
const COVERED_SHARE = 5 / 3;

/** Options with every default filled in. */
export interface DriverSettings<T extends object> extends DriverOptions<T> {
	readonly migrations: ReadonlyArray<Migration>;
	readonly backend: "DataStore" | "Memory" | BackendFactory;
	readonly studio: StudioMode;
	readonly markers: "DataStore" | "Memory" | BackendFactory;
	readonly autosaveSeconds: number;
	/** As in `AutosaveOptions`; undefined if the game has set `autosaveSeconds`. */
	readonly coveredSeconds?: number;
	readonly flushSeconds: number;
	/** As in `GateOptions`. */
	readonly codec?: Codec;
	/** As in `GateOptions`. */
	readonly maxDataBytes?: number;
	/** As in `SharingParts`. */
	readonly hasForeignApi?: boolean;
	/** Whether only this server has the records, so that the stores beside them are in memory too. */
	readonly isLocal?: boolean;
	/** As in `SharedBackendOptions`. */
	readonly templateOf?: (key: string) => object | undefined;
	readonly retry: Retry;
	readonly lockWaitSeconds: number;
	readonly lockTtlSeconds: number;
	readonly lockSkewSeconds: number;
}

const migrationList: Rule = (value) => {
	const wrong = "must be a list of tables with a name and a function migrate";
	if (!typeIs(value, "table")) return wrong;
	for (const [place, each] of pairs(value as Map<unknown, unknown>)) {
		if (!typeIs(place, "number") || !typeIs(each, "table")) return wrong;
		const { name, migrate } = each as { name?: unknown; migrate?: unknown };
		if (!typeIs(name, "string") || !typeIs(migrate, "function")) return wrong;
	}
	return undefined;
};

const firstMigration = mustBe(
	"a boolean or the name of a migration",
	(value) => typeIs(value, "boolean") || typeIs(value, "string"),
);

const backendRule: Rule = (value) =>
	typeIs(value, "function") || value === "DataStore" || value === "Memory"
		? undefined
		: 'must be "DataStore", "Memory" or what httpBackend and memoryBackend give';

const legacyRule: Rule = (value) => {
	const wrong = "must be a function, or what fromProfileStore, fromLapis and fromDataStore2 give";
	if (typeIs(value, "function")) return undefined;
	if (!typeIs(value, "table")) return wrong;
	const { library, read, keepOut = {}, find } = value as Partial<Record<string, unknown>>;
	const isFormat = typeIs(library, "string") && library !== "" && typeIs(read, "function");
	if (!isFormat || !typeIs(keepOut, "table") || !(find === undefined || typeIs(find, "function"))) return wrong;
	const own = ["Data", "Lock", "Pending", "Meta"].find((name) => (keepOut as Map<string, unknown>).has(name));
	return own === undefined ? undefined : `must not have ${own} in its keepOut: Baton has a field of that name`;
};

const RULES: Rules<DriverOptions<object>> = {
	name: (value) =>
		value === MARKER_STORE
			? `must not be "${MARKER_STORE}", which Baton keeps for itself`
			: checkName("the store name", value),
	scope: (value) => checkName("the scope", value),
	defaults: isA("table"),
	starter: isA("table"),
	check: isA("function"),
	migrations: migrationList,
	fill: isA("function"),
	importLegacy: legacyRule,
	migrateImports: firstMigration,
	migrateShared: firstMigration,
	shareWith: oneOf("ProfileStore", "ProfileService"),
	backend: backendRule,
	markers: backendRule,
	studio: oneOf("separate", "live", "memory"),
	key: isA("function"),
	autosaveSeconds: seconds(1),
	flushSeconds: seconds(1),
	retryAttempts: positiveInteger,
	retryBase: seconds(0),
	lockWaitSeconds: seconds(0),
	localHandoffSeconds: seconds(0),
	lockTtlSeconds: seconds(1),
	lockSkewSeconds: seconds(0),
	handoff: mustBe("a boolean or a Handoff", (value) => typeIs(value, "boolean") || value instanceof Handoff),
	jobId: mustBe("a string that is not empty", (value) => typeIs(value, "string") && value !== ""),
	tails: isA("boolean"),
	onSessionEnd: isA("function"),
	onMetric: isA("function"),
	platform: isA("table"),
};

/** The most user ids that a data store takes with a value; it refuses every write with more. */
const USER_IDS = 4;

const userIdList: Rule = (value) => {
	const wrong = `must be a list of at most ${USER_IDS} whole numbers`;
	if (!typeIs(value, "table") || (value as Array<unknown>).size() > USER_IDS) return wrong;
	for (const [place, id] of pairs(value as Map<unknown, unknown>)) {
		if (!typeIs(place, "number") || !typeIs(id, "number") || id % 1 !== 0) return wrong;
	}
	return undefined;
};

/** What `driver.load` and `driver.restoreAt` take beside the key. */
export interface LoadOptions {
	/**
	 * At most 4 user ids that Roblox keeps with the record, for the right to erasure. Default: the user id that you have
	 * given to `load`, otherwise those that are stored.
	 */
	readonly userIds?: ReadonlyArray<number>;
	/**
	 * If another server has the record: whether to wait up to `lockWaitSeconds` until that server gives it up. A player who
	 * is there is kicked (`maintenance`). Default: false, so the load answers `profile_locked` at once.
	 */
	readonly waitForLock?: boolean;
	/** Seconds to wait for a load or release of the same key on this server. Default: `localHandoffSeconds`, else 0. */
	readonly handoffSeconds?: number;
	/**
	 * Only for a record that cannot be loaded because of a broken trade or transaction. Gives up that trade (its token) or
	 * transaction (its id). The record keeps its data, and a warning says so.
	 */
	readonly abandonTransaction?: string;
}

const LOAD_RULES: Rules<LoadOptions> = {
	userIds: userIdList,
	waitForLock: isA("boolean"),
	handoffSeconds: seconds(0),
	abandonTransaction: isA("string"),
};

/** What `driver.peek` takes beside the key. */
export interface PeekOptions {
	/**
	 * Gives the data as they were at this time, in Unix seconds. Changes nothing. Roblox keeps the last write of every hour
	 * for 30 days.
	 */
	readonly at?: number;
	/**
	 * If the player is on a server, waits up to 5 s until that server has saved the newest data.
	 * Default: false.
	 */
	readonly savesFirst?: boolean;
}

const PEEK_RULES: Rules<PeekOptions> = {
	at: isA("number"),
	savesFirst: isA("boolean"),
};

/** Checks the options of a peek. Throws a message that names the option. */
export function readPeekOptions(options: PeekOptions): PeekOptions {
	checkOptions("driver.peek", options, PEEK_RULES, 3);
	return options;
}

/** Checks the options of a load. Throws a message that names the option. */
export function readLoadOptions(what: string, options: LoadOptions): LoadOptions {
	checkOptions(what, options, LOAD_RULES, 3);
	return options;
}

/** Checks the options and fills in the defaults. Throws a message that names the option. */
export function readOptions<T extends object>(options: DriverOptions<T>): DriverSettings<T> {
	// One more than it looks like: a class is made by two functions, `new` and its constructor.
	checkOptions("DataDriver", options, RULES, 4);
	for (const required of ["name", "defaults"]) {
		if ((options as unknown as Record<string, unknown>)[required] === undefined) {
			error(`Baton: DataDriver needs the option "${required}"`, 4);
		}
	}
	if (options.markers === "Memory" && (options.backend ?? "DataStore") !== "Memory") {
		error('Baton: DataDriver: option "markers" can be "Memory" only if "backend" is "Memory", too', 4);
	}
	if (options.shareWith !== undefined && formatOf(options.importLegacy)?.keepOut !== undefined) {
		error(
			'Baton: DataDriver: option "shareWith" lets old servers in, and this "importLegacy" keeps them out; remove one',
			4,
		);
	}
	if (options.migrateShared !== undefined && options.shareWith === undefined)
		error(
			'Baton: DataDriver: option "migrateShared" needs "shareWith". For "importLegacy", set "migrateImports"',
			4,
		);
	const lockTtlSeconds = options.lockTtlSeconds ?? DEFAULTS.lockTtl;
	const lockSkewSeconds = options.lockSkewSeconds ?? DEFAULTS.lockSkew;
	return {
		...options,
		migrations: options.migrations ?? [],
		backend: options.backend ?? "DataStore",
		studio: options.studio ?? "separate",
		markers: options.markers ?? options.backend ?? "DataStore",
		autosaveSeconds: options.autosaveSeconds ?? DEFAULTS.autosave,
		coveredSeconds:
			options.autosaveSeconds === undefined ? (lockTtlSeconds + lockSkewSeconds) * COVERED_SHARE : undefined,
		codec: options.shareWith !== undefined ? SHARED_CODEC : undefined,
		flushSeconds: options.flushSeconds ?? DEFAULTS.flush,
		retry: {
			attempts: options.retryAttempts ?? DEFAULT_RETRY.attempts,
			base: options.retryBase ?? DEFAULT_RETRY.base,
		},
		lockWaitSeconds: options.lockWaitSeconds ?? DEFAULTS.lockWait,
		lockTtlSeconds,
		lockSkewSeconds,
	};
}
