import { denialOf, robloxErrorKind } from "../backend/robloxErrors";
import { Store } from "../backend/store";
import { formatOf, FoundElsewhere } from "../importers/importLegacy";
import { unreadElsewhere } from "../record/recordErrors";
import { err, ok, Result } from "../result";
import { withinSeconds } from "../util/threads/timeLimit";
import { ResolverContext } from "./context";

/** The prefix of the key that records a user's erasure, so that the old library's data is not imported again. */
const ERASED_PREFIX = "CKErased_";

/** Makes {@link findLegacyData} find nothing for this user from now on. Yields. Errors: `roblox`. */
export function forbidImport(store: Store, userId: number): Result<unknown> {
	const change = { write: { Kind: "CKErased" }, userIds: [], metadata: {}, report: undefined };
	return store.update(`${ERASED_PREFIX}${userId}`, "caller", () => change);
}

/**
 * Searches the old library's own store for a user's data, with the `find` function of `importLegacy`. Yields. Errors:
 * `roblox`.
 */
export function findLegacyData<T extends object>(
	{ store, gate, userOf }: Pick<ResolverContext<T>, "store" | "gate" | "userOf">,
	key: string,
	userIds?: ReadonlyArray<number>,
): Result<FoundElsewhere> {
	const { platform } = store;
	const { find } = formatOf(gate.rules.importLegacy)!;
	const userId = userOf(key, userIds);
	if (userId === undefined) return ok({});
	const dataStores = platform.dataStores as unknown as DataStoreService;
	const [isOk, found] = pcall(() =>
		withinSeconds(platform, store.timeout("caller"), (): FoundElsewhere => ({ value: find!(userId, dataStores) })),
	);
	if (isOk && found !== undefined && found.value === undefined) return ok(found);
	const erased = store.read(`${ERASED_PREFIX}${userId}`, "caller");
	if (erased.success && erased.value !== undefined) return ok({});
	if (isOk && found !== undefined) return erased.success ? ok(found) : erased;
	const reason = isOk ? `there was no response within ${store.timeout("caller")} s` : tostring(found);
	const isErased = denialOf(reason, key) === "deleted";
	// Without API access, Studio keeps the driver's records in memory, so starting without the old data loses nothing.
	const isOutOfReach = platform.isStudio && robloxErrorKind(reason, true) === "noAccess";
	return isErased || isOutOfReach ? ok({}) : err(unreadElsewhere(store.name, key, reason));
}
