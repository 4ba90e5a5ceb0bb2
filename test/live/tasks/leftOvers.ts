import { DataStoreService } from "@rbxts/services";
import { ROSTER_NAME } from "../../../src/tails/roster";
import { CheckStore, STORE_NAME } from "../checkStore";

/** Removes all that this or an earlier run has stored, and answers how many keys. Yields, and throws if any is left. */
export function removeAll(stored: CheckStore): number {
	// The noted ones first: a list may lag behind.
	const noted = stored.noted().size();
	stored.clean("");
	const listed = stored.cleanLeftOvers();
	if (stored.left > 0) error(`${stored.left} keys could not be removed`, 0);
	const roster = DataStoreService.GetOrderedDataStore(STORE_NAME, ROSTER_NAME);
	stored.waitForBudget(Enum.DataStoreRequestType.OrderedList, 1);
	const servers = roster.GetSortedAsync(true, 100).GetCurrentPage() as Array<{ key: string }>;
	for (const { key } of servers) roster.RemoveAsync(key);
	return noted + listed + servers.size();
}
