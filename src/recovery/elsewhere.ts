import { robloxErrorKind } from "../backend/robloxErrors";
import { Store } from "../backend/store";
import { formatOf, FoundElsewhere } from "../legacy/importLegacy";
import { unreadElsewhere } from "../record/recordErrors";
import { err, ok, Result } from "../result";
import { withinSeconds } from "../util/timeLimit";
import { ClearingContext } from "./context";

/** Begins the key that says of a user: erased, so what the old library still has must not be imported. */
const ERASED_PREFIX = "CKErased_";

/** From now on {@link findElsewhere} finds nothing of the user. Yields. Errors: `roblox`. */
export function forbidImport(store: Store, userId: number): Result<unknown> {
	const change = { write: { Kind: "CKErased" }, userIds: [], metadata: {}, report: undefined };
	return store.update(`${ERASED_PREFIX}${userId}`, "caller", () => change);
}

/**
 * Looks for what the old library has left of a key's user outside the driver's own records, by the `find` of the
 * driver's `importLegacy`. Yields. Errors: `roblox`.
 */
export function findElsewhere<T extends object>(
	{ store, gate, userOf }: Pick<ClearingContext<T>, "store" | "gate" | "userOf">,
	key: string,
	userIds?: ReadonlyArray<number>,
): Result<FoundElsewhere> {
	const { platform } = store;
	const { find } = formatOf(gate.rules.importLegacy)!;
	const userId = userOf(key, userIds);
	if (userId === undefined) return ok({});
	const dataStores = platform.dataStores as unknown as DataStoreService;
	const [fine, found] = pcall(() =>
		withinSeconds(platform, store.timeout("caller"), (): FoundElsewhere => ({ value: find!(userId, dataStores) })),
	);
	if (fine && found !== undefined && found.value === undefined) return ok(found);
	const erased = store.read(`${ERASED_PREFIX}${userId}`, "caller");
	if (erased.success && erased.value !== undefined) return ok({});
	if (fine && found !== undefined) return erased.success ? ok(found) : erased;
	const reason = fine ? `there was no answer within ${store.timeout("caller")} s` : tostring(found);
	const isErased = reason.find("DatastoreDeleted", 1, true)[0] !== undefined;
	// In Studio without access to the data stores, the driver's own records are kept in memory, too.
	const isOutOfReach = platform.isStudio && robloxErrorKind(reason, true) === "noAccess";
	return isErased || isOutOfReach ? ok({}) : err(unreadElsewhere(store.name, key, reason));
}
