import { isUsersKey } from "./dataUse";
import { Scene } from "./scene";
import { dataIn, inboxOf, isRecordWithoutData, textOf } from "./stored";
import { StoredKey, StoredKeys } from "./storedKeys";

/** The text of each field of a record, by its path. The items of a list share a path, as do fields named by ids. */
export type Fields = Record<string, string>;

/** One record as the live version left it, and after its player's idle visit to the new version. */
export interface UpdatedRecord {
	readonly before: Fields;
	readonly after: Fields;
}

/**
 * Returns the players' keys that only old servers have written, and for which no message or purchase waits. Whatever
 * the last visit changes in those is the work of the update.
 */
export function untouchedKeys({ world, servers, users }: Scene, keys: StoredKeys): StoredKeys {
	const ofNew = world.trace.calls.filter(({ wrote, server }) => wrote && !servers.isOld(server));
	return keys.filter(
		({ store, key, value }) =>
			users.all.some((user) => isUsersKey(user, key)) &&
			!isRecordWithoutData(value) &&
			inboxOf(value).isEmpty() &&
			!users.orders.some(({ user, isGranted }) => !isGranted && isUsersKey(user, key)) &&
			!ofNew.some((call) => call.store === store && call.key === key),
	);
}

/** Pairs each of the `untouched` keys with its value in `keys`, if the server `last` has written that. */
export function updatedRecords(untouched: StoredKeys, keys: StoredKeys, last: string): Array<UpdatedRecord> {
	return untouched.mapFiltered((old) => {
		const now = keys.find(({ store, scope, key }) => store === old.store && scope === old.scope && key === old.key);
		return now?.writer === last ? { before: fieldsOf(old), after: fieldsOf(now) } : undefined;
	});
}

function fieldsOf({ store, value }: StoredKey): Fields {
	const fields: Fields = {};
	const visit = (item: unknown, path: string): void => {
		fields[path] ??= textOf(item);
		if (!typeIs(item, "table")) return;
		const entries = [...(item as Map<string | number, unknown>)].sort(([a], [b]) => `${a}` < `${b}`);
		for (const [name, inner] of entries) visit(inner, `${path}.${isId(`${name}`) ? "*" : name}`);
	};
	visit(dataIn(value), store);
	return fields;
}

/** Returns true for an index, a user id or a GUID. */
function isId(name: string): boolean {
	return name.match("^[%x{}-]*%d[%x{}-]*$")[0] !== undefined;
}
