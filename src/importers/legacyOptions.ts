import { Platform } from "../platform/platform";
import { logWarning } from "../util/diagnostics/warnings";
import { gameLine } from "../util/gameLine";
import { checkOptions, isA, isNumber } from "../util/options";
import { checkedIds } from "./importLegacy";

/** Options of `fromProfileStore`, `fromLapis` and `fromDataStore2`. */
export interface LegacyOptions {
	/**
	 * Seconds after a record's last write at which Baton takes the old library's lock. It must exceed the longest time
	 * between that library's saves (450 s for ProfileStore, 300 s for Lapis), or a running server may lose unsaved
	 * changes. Default: 630 for ProfileStore, 1800 for Lapis.
	 */
	readonly deadAfterSeconds?: number;
	/**
	 * Receives the old data and the whole stored value, and returns the `PurchaseId`s that your game has already
	 * granted, newest last. `receipts` does not grant them again. `fromProfileStore` finds `PurchaseIdCache` and the
	 * meta tag `ProfilePurchaseIds` automatically.
	 */
	readonly purchaseIds?: (data: unknown, record: unknown) => ReadonlyArray<string> | undefined;
}

/** Reads the purchase ids of old data. Call it before `convert`, which may remove them. Throws if the option is wrong. */
export function purchaseReader(
	recipe: string,
	{ purchaseIds }: LegacyOptions = {},
): (data: unknown, record: unknown) => ReadonlyArray<string> {
	checkOptions(recipe, { purchaseIds }, { purchaseIds: isA("function") }, 3);
	return (data, record) => checkedIds(data !== undefined ? purchaseIds?.(data, record) : undefined);
}

/** Returns the `deadAfterSeconds` option, or the library's default, `own`. Throws if the option is invalid. */
export function deadAfter(recipe: string, own: number, { deadAfterSeconds = own }: LegacyOptions = {}): number {
	const rule = isNumber("a number of seconds, 1 or more", (value) => value >= 1);
	checkOptions(recipe, { deadAfterSeconds }, { deadAfterSeconds: rule }, 3);
	return deadAfterSeconds;
}

interface UnknownOptions {
	readonly recipe: string;
	readonly place: string;
	readonly names: ReadonlyArray<string>;
	readonly known: ReadonlyArray<string>;
}

/** Unknown options by format. Functions such as `fromLapis` have no platform, so the driver warns for them. */
const unknownOptions = new WeakMap<object, UnknownOptions>();

/** Records the unknown options passed to the function `recipe`, whose extra options are `own`. Returns `format`. */
export function noteUnknownOptions<F extends object>(
	format: F,
	recipe: string,
	options: LegacyOptions = {},
	...own: Array<string>
): F {
	const known = ["deadAfterSeconds", "purchaseIds", ...own];
	const names = [...(options as Map<string, unknown>)].map(([name]) => name).filter((name) => !known.includes(name));
	unknownOptions.set(format, { recipe, place: gameLine(), names, known });
	return format;
}

/** Warns of the options that `noteUnknownOptions` recorded for `importLegacy`. Does not yield. */
export function warnOfUnknownOptions(platform: Platform, importLegacy: unknown): void {
	const noted = typeIs(importLegacy, "table") ? unknownOptions.get(importLegacy) : undefined;
	if (noted === undefined) return;
	for (const name of noted.names) {
		logWarning(
			platform,
			"unknown_option",
			`Baton: ${noted.recipe} at ${noted.place} has no option "${name}", and ignores it. Check its spelling: it has ` +
				noted.known.join(", "),
		);
	}
}
