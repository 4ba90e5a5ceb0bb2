import { DataStoreService } from "@rbxts/services";
import { ROSTER_NAME } from "../../../src/wal/roster";
import { CheckStore, STORE_NAME } from "../checkStore";
import { retried } from "./retried";

/** With slow services, one thread would need half a minute. */
const THREADS = 4;

/** Removes all that this or an earlier run has stored, and answers how many keys. Yields, and throws if any is left. */
export function removeAll(stored: CheckStore, hasStore = true): number {
	// The noted ones first: a list may lag behind.
	const noted = stored.noted().size();
	let running = THREADS;
	for (let index = 1; index <= THREADS; index++) {
		task.spawn(() => {
			stored.clean("");
			running -= 1;
		});
	}
	while (running > 0) task.wait();
	// Roblox does not document what listing a missing store returns, so a first run does not rely on it.
	const listed = hasStore ? retried(() => stored.cleanLeftOvers()) : 0;
	if (stored.left > 0) error(`${stored.left} keys could not be removed`, 0);
	const roster = DataStoreService.GetOrderedDataStore(STORE_NAME, ROSTER_NAME);
	stored.waitForBudget(Enum.DataStoreRequestType.OrderedList, 1);
	const servers = retried(() => roster.GetSortedAsync(true, 100)).GetCurrentPage() as Array<{ key: string }>;
	for (const { key } of servers) retried(() => roster.RemoveAsync(key));
	return noted + listed + servers.size();
}
