import { settledValue } from "../editing/promises";
import { deepClone } from "../util/deepClone";
import { noYield } from "../util/noYield";

/** A session lock that another library holds on a record. */
export interface LegacyLock {
	/** The name of the server that holds the lock, for error messages. */
	readonly holder: string;
	/** Seconds after the record's last write at which Baton takes the lock. */
	readonly deadAfterSeconds: number;
}

/** A key's user ids and metadata. Both are empty for a value that `find` returned. */
export interface LegacyKeyInfo {
	readonly userIds: ReadonlyArray<number>;
	readonly metadata: object;
}

/** The result of {@link LegacyFormat.read}. */
export interface LegacyRecord<T> {
	/** The player's data. It must be in the current format, unless the driver sets `migrateImports`. */
	readonly data: T;
	/** The `PurchaseId`s that were already granted, newest last. `receipts` does not grant the last 200 again. */
	readonly purchaseIds?: ReadonlyArray<string>;
	/** True if the user has never played. The driver's `starter` then fills the fields that `data` lacks. */
	readonly isNew?: boolean;
	/** The other library's lock, if the record has one. Ignored for a value that `find` returned. */
	readonly lock?: LegacyLock;
	/** Fields that Baton writes to this record. They override fields of the same name in `keepOut`. */
	readonly keeps?: Readonly<Record<string, unknown>>;
}

/**
 * Describes how to import another library's records. `fromProfileStore`, `fromLapis` and `fromDataStore2` return one.
 * Write your own for any other library.
 */
export interface LegacyFormat<T> {
	/** The name of the library, for error messages. */
	readonly library: string;
	/**
	 * Parses a stored value, or returns undefined if it is not in this format. Baton always passes `key`. Must not
	 * yield or have side effects.
	 */
	readonly read: (value: unknown, key?: LegacyKeyInfo) => LegacyRecord<T> | undefined;
	/**
	 * Fields that Baton adds to every record so that the other library rejects it instead of overwriting it. They
	 * cannot be named `Data`, `Lock`, `Pending` or `Meta`. Without `keepOut`, shut down the old servers first.
	 */
	readonly keepOut?: Readonly<Record<string, unknown>>;
	/**
	 * Reads the old data, if it is in another DataStore or under another key. Baton calls it for a user who has no
	 * record yet, and passes the result to `read`. Return undefined for a new user. May yield. If it throws, Baton
	 * creates no record and retries.
	 */
	readonly find?: (userId: number, dataStores: DataStoreService) => unknown;
}

/** A format that is known to have `keepOut`. */
export type WithKeepOut<F> = F & { readonly keepOut: Readonly<Record<string, unknown>> };

/** What {@link LegacyFormat.find} has found: `value` is undefined for a new user. */
export interface FoundElsewhere {
	readonly value?: unknown;
}

/**
 * How to import values that Baton did not write: a function that converts a value to data, or a {@link LegacyFormat}.
 */
export type ImportLegacy<T> = ((value: unknown, key?: LegacyKeyInfo) => T | undefined) | LegacyFormat<T>;

/** How a driver imports values that are not Baton records. All functions are pure. */
export interface LegacyRules {
	/** Converts a stored value to data, or returns undefined to reject it. */
	readonly importLegacy?: ImportLegacy<unknown>;
	/** Brings imported data to today's format. Throws if a migration fails. */
	readonly upgradeImported?: (data: defined, isNew: boolean) => defined;
	/** Returns an error message if the `data` imported from `value` is invalid. */
	readonly checkImported?: (data: unknown, value: unknown) => string | undefined;
	/** Converts validated data to its stored form. */
	readonly packImported?: (data: defined) => defined;
}

/** The imported data, or the reason why the value was rejected. */
export type ImportResult =
	(LegacyRecord<defined> & { readonly reason?: undefined }) | { readonly data?: undefined; readonly reason: string };

export function formatOf(importLegacy: ImportLegacy<unknown> | undefined): LegacyFormat<unknown> | undefined {
	return typeIs(importLegacy, "function") ? undefined : importLegacy;
}

/** The advice for a game without `importLegacy` that loads a value that is not a record. */
export const IMPORT_ADVICE =
	"If ProfileStore or ProfileService wrote it, set the option shareWith. Otherwise give " +
	"the driver an importLegacy function that converts it, or use another key";

/** For a value that does not come from the driver's own key. */
export const NO_KEY_INFO: LegacyKeyInfo = { userIds: [], metadata: {} };

/** Detects a damaged Baton record. Importing it would fill in the defaults and so reset the player's data. */
function isDamagedRecord(value: unknown): boolean {
	const meta = typeIs(value, "table") ? (value as { Meta?: unknown }).Meta : undefined;
	return typeIs(meta, "table") && "Turn" in meta && "Migrations" in meta;
}

/**
 * Imports a stored value that is not a Baton record, for the reason `why`. If one of the game's functions throws or
 * yields, rejects the value with a `reason` that includes the fix. Pure; does not yield.
 */
export function importedFrom(value: unknown, why: string, rules: LegacyRules, key = NO_KEY_INFO): ImportResult {
	const { importLegacy, upgradeImported, checkImported, packImported } = rules;
	if (importLegacy === undefined) return { reason: `${why}. ${IMPORT_ADVICE}` };
	if (isDamagedRecord(value)) {
		return {
			reason: `${why}. Unless a newer version of Baton wrote it, restore an earlier version with restoreAt`,
		};
	}
	// Give the game a copy, because the originals are written back to the store.
	const info = deepClone({ userIds: key.userIds, metadata: key.metadata }) as LegacyKeyInfo;
	const result = noYield((): LegacyRecord<unknown> | undefined => {
		const read = typeIs(importLegacy, "function")
			? { data: importLegacy(value, info) }
			: settledValue(importLegacy.read(value, info));
		return typeIs(read, "table") ? { ...read, data: settledValue(read.data) } : read;
	});
	if (!result.ok) return { reason: `importLegacy failed on it: ${result.message}. Correct that function` };
	const found = result.value;
	if (found?.data === undefined) {
		return { reason: "importLegacy returned nothing for it. Correct that function, or the stored value" };
	}
	const prepared = noYield((): ImportResult => {
		const data = upgradeImported?.(found.data as defined, found.isNew === true) ?? (found.data as defined);
		const problem = checkImported?.(data, value);
		if (problem !== undefined) error(problem, 0);
		return { ...found, data: packImported?.(data) ?? data, purchaseIds: checkedIds(found.purchaseIds) };
	});
	if (prepared.ok) return prepared.value;
	return { reason: `the result of importLegacy was rejected: ${prepared.message}. Correct that function` };
}

/** Throws unless `ids` are a list of strings: a set would count as empty, and its purchases be granted again. */
export function checkedIds(ids: unknown = []): ReadonlyArray<string> {
	const wrong = "purchaseIds must return a list of strings";
	if (!typeIs(ids, "table")) error(wrong, 0);
	for (const [index, id] of pairs(ids as Map<unknown, unknown>)) {
		if (!typeIs(index, "number") || !typeIs(id, "string")) error(wrong, 0);
	}
	return [...(ids as ReadonlyArray<string>)];
}
