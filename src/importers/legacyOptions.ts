import { isA, isNumber, Rules } from "../util/options";
import { checkedIds } from "./importLegacy";

/** Options of `fromProfileStore`, `fromLapis` and `fromDataStore2`. */
export interface LegacyOptions {
	/**
	 * Seconds after a record's last write, which includes ProfileStore's messages and load attempts, at which Baton
	 * takes the old library's lock. It must exceed the longest time between that library's saves (450 s for
	 * ProfileStore, 300 s for Lapis), or a running server may lose unsaved changes. Default: 630 for ProfileStore, 1800
	 * for Lapis.
	 */
	readonly deadAfterSeconds?: number;
	/**
	 * Receives the old data and the whole stored value, and returns the `PurchaseId`s that your game has already
	 * granted, newest last. `receipts` does not grant them again. `fromProfileStore` finds `PurchaseIdCache` and the
	 * meta tag `ProfilePurchaseIds` automatically.
	 */
	readonly purchaseIds?: (data: unknown, record: unknown) => ReadonlyArray<string> | undefined;
}

export const LEGACY_RULES: Rules<LegacyOptions> = {
	deadAfterSeconds: isNumber("a number of seconds, 1 or more", (value) => value >= 1),
	purchaseIds: isA("function"),
};

/** Returns the purchase ids of old data. Call it before `convert`, which may remove them. */
export function purchasesIn({ purchaseIds }: LegacyOptions, data: unknown, record: unknown): ReadonlyArray<string> {
	return checkedIds(data !== undefined ? purchaseIds?.(data, record) : undefined);
}
