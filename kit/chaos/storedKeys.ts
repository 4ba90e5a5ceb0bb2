import { World } from "../cloud/world";
import { isInternal } from "./internalNames";

/** What one of the game's keys holds. */
export interface StoredKey {
	readonly store: string;
	readonly scope: string;
	readonly key: string;
	readonly value: unknown;
	/** The name of the server that wrote it. */
	readonly writer?: string;
}

export type StoredKeys = ReadonlyArray<StoredKey>;

/** Returns what is now stored under the game's keys, without Baton's own. */
export function storedKeysOf({ dataStores }: World): StoredKeys {
	const all = new Array<StoredKey>();
	for (const { name: store, scope, keys } of dataStores.openedShelves()) {
		for (const [key, history] of [...keys].sort(([a], [b]) => a < b)) {
			const version = history.live();
			if (version !== undefined && !isInternal(store, key))
				all.push({ store, scope, key, value: version.packed.value, writer: version.writer });
		}
	}
	return all;
}
