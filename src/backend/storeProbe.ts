import { Platform } from "../platform/platform";
import { answerWithin } from "../util/threads/timeLimit";
import { clockKeyOf } from "./limits";

/** One kind of request to one store. */
export interface StoreAccess {
	readonly service: "DataStore" | "OrderedDataStore" | "MemoryStore";
	readonly store: string;
	readonly isWrite: boolean;
}

/** The scope of all probes, which nothing else reads or lists. Also the name of a store that only probes use. */
export const PROBE_NAME = "CKProbe";
/** A probe's timeout is no longer than that of a log write, or a slow service would seem to fail only for the log. */
const TIMEOUT_SECONDS = { dataStore: 2, memoryStore: 1 };
const KEY_LIFE_SECONDS = 10;

/** Returns true if a small request of this kind succeeds. A probe of an OrderedDataStore always writes. Yields. */
export function probe(platform: Platform, { service, store, isWrite }: StoreAccess): boolean {
	const { dataStores, memoryStores } = platform;
	const key = clockKeyOf(platform.jobId);
	const request = (): void => {
		if (service === "MemoryStore") memoryStores.GetHashMap(store).UpdateAsync(key, () => 0, KEY_LIFE_SECONDS);
		else if (service === "OrderedDataStore") dataStores.GetOrderedDataStore(store, PROBE_NAME).SetAsync(key, 0);
		else if (isWrite) dataStores.GetDataStore(store, PROBE_NAME).UpdateAsync(key, () => $tuple(0));
		else dataStores.GetDataStore(store, PROBE_NAME).GetAsync(key, platform.uncachedRead);
	};
	const seconds = service === "MemoryStore" ? TIMEOUT_SECONDS.memoryStore : TIMEOUT_SECONDS.dataStore;
	return answerWithin(platform, seconds, () => pcall(request)[0]) === true;
}
