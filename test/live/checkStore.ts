import { DataStoreService } from "@rbxts/services";

/** The one data store that the check writes: whatever is in it is the check's own. */
export const STORE_NAME = "BatonLiveCheck";
/** A data store that the check lists but never writes. */
export const UNWRITTEN_STORE = `${STORE_NAME}Unwritten`;
/** How often a key that cannot be removed is tried. */
const TRIES = 3;

/** The keys that the check writes, and their removal. */
export class CheckStore {
	public readonly store: DataStore;
	/** What all keys of this run begin with: a run that was stopped may have left others. */
	public readonly run = string.char(math.random(97, 122), math.random(97, 122));
	/** How many keys were written so far, and how many could not be removed. */
	public written = 0;
	public left = 0;
	private keys = new Set<string>();

	public constructor(scope?: string) {
		this.store = DataStoreService.GetDataStore(STORE_NAME, scope);
	}

	/** Yields until this server may make so many requests of a kind. */
	public waitForBudget(kind: Enum.DataStoreRequestType, requests: number): void {
		while (DataStoreService.GetRequestBudgetForRequestType(kind) < requests) task.wait(1);
	}

	/** From now on `key` is removed by {@link clean}. */
	public note(key: string): string {
		if (!this.keys.has(key)) this.written += 1;
		this.keys.add(key);
		return key;
	}

	/** Returns the keys that {@link clean} has yet to remove. */
	public noted(): Array<string> {
		return [...this.keys];
	}

	/** Removes the noted keys that begin with `prefix`, as fast as the budget allows. Yields. */
	public clean(prefix: string): void {
		for (const key of [...this.keys]) {
			if (key.sub(1, prefix.size()) !== prefix || !this.keys.delete(key)) continue;
			if (!this.remove(key)) this.left += 1;
		}
	}

	/** Removes what a run has left that was stopped; answers how many keys. Yields, and throws where it cannot look. */
	public cleanLeftOvers(): number {
		let count = 0;
		this.waitForBudget(Enum.DataStoreRequestType.StandardList, 1);
		const pages = this.store.ListKeysAsync("", 0, "", true);
		for (;;) {
			for (const { KeyName } of pages.GetCurrentPage() as Array<DataStoreKey>) {
				if (this.remove(KeyName)) count += 1;
				else this.left += 1;
			}
			if (pages.IsFinished) return count;
			this.waitForBudget(Enum.DataStoreRequestType.StandardList, 1);
			pages.AdvanceToNextPageAsync();
		}
	}

	private remove(key: string): boolean {
		this.waitForBudget(Enum.DataStoreRequestType.StandardRemove, 1);
		for (let left = TRIES; left > 0; left--) {
			if (pcall(() => this.store.RemoveAsync(key))[0]) return true;
			task.wait(1);
		}
		return false;
	}
}
