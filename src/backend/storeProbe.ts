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
/** The timeout of a probe, and the life of its MemoryStore key. */
export const PROBE_SECONDS = 10;

/** Returns true if a small request of this kind succeeds. For an OrderedDataStore, it uses a standard one. Yields. */
export function probe(platform: Platform, { service, store, isWrite }: StoreAccess): boolean {
	const { dataStores, memoryStores } = platform;
	const key = clockKeyOf(platform.jobId);
	const request = (): void => {
		if (service === "MemoryStore") memoryStores.GetHashMap(store).UpdateAsync(key, () => 0, PROBE_SECONDS);
		else if (isWrite) dataStores.GetDataStore(store, PROBE_NAME).UpdateAsync(key, () => $tuple(0));
		else dataStores.GetDataStore(store, PROBE_NAME).GetAsync(key, platform.uncachedRead);
	};
	return answerWithin(platform, PROBE_SECONDS, () => pcall(request)[0]) === true;
}
