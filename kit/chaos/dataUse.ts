import { Trace } from "../cloud/trace";
import { isInternal } from "./internalNames";
import { User } from "./users";

/**
 * How much a game used its stores:
 *
 * - `loads`: successful requests named at least two players, or the only one.
 * - `stores`: it loaded no players, but wrote something.
 * - `none`: its rules had no data to check.
 */
export type DataUse = "loads" | "stores" | "none";

const holds = (text: string, pattern: string): boolean => text.match(pattern)[0] !== undefined;

/** Returns true if a key contains the user's id or name. */
export function isUsersKey({ id, name }: User, key: string): boolean {
	return holds(key, `%f[%d]${id}%f[%D]`) || holds(key, `%f[%a]${name}%f[%A]`);
}

export function dataUseOf({ calls }: Trace, users: ReadonlyArray<User>): DataUse {
	// Some libraries give each player a data store, and number its keys. A version, as in `Data_v1`, is no user id.
	const isUsersStore = ({ id }: User, store: string): boolean => holds(store, `%f[%w]${id}%f[%W]`);
	const named = new Set<User>();
	let use: DataUse = "none";
	for (const { service, store = "", key = "", outcome, wrote } of calls) {
		const isOfStore = service === "DataStore" || service === "MemoryStore";
		if (!isOfStore || outcome === "failed" || outcome === "pending" || isInternal(store, key)) continue;
		for (const user of users) if (isUsersKey(user, key) || (wrote && isUsersStore(user, store))) named.add(user);
		// One match may be chance, as with `Season_1`.
		if (named.size() >= math.clamp(users.size(), 1, 2)) return "loads";
		if (wrote) use = "stores";
	}
	return use;
}
