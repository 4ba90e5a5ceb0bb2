import { DEFAULT_SCOPE } from "../backend/limits";
import { Store } from "../backend/store";
import { isInMemory } from "../backend/studioFallback";
import { OrderedStore, ScorePages } from "../platform/platform";
import { perPlatform } from "../util/perPlatform";

/** An ordered store in this server's memory. */
class MemoryOrderedStore implements OrderedStore {
	private readonly values = new Map<string, number>();

	public SetAsync(key: string, value: number): void {
		this.values.set(key, value);
	}

	public UpdateAsync(key: string, transform: (value: number | undefined) => number | undefined): void {
		const value = transform(this.values.get(key));
		if (value !== undefined) this.values.set(key, value);
	}

	public RemoveAsync(key: string): void {
		this.values.delete(key);
	}

	public GetSortedAsync(ascending: boolean, pageSize: number, min = -math.huge, max = math.huge): ScorePages {
		const page = [...this.values]
			.mapFiltered(([key, value]) => (value >= min && value <= max ? { key, value } : undefined))
			.sort((a, b) => (a.value === b.value ? a.key < b.key : ascending ? a.value < b.value : a.value > b.value))
			.filter((_, index) => index < pageSize);
		return {
			GetCurrentPage() {
				return page;
			},
		};
	}
}

const memoryStores = perPlatform(() => new Map<string, OrderedStore>());

/** Opens the OrderedDataStore `name` in the records' scope, or in memory if they are. May yield and throw. */
export function orderedStoreBeside({ platform, backend, scope = DEFAULT_SCOPE }: Store, name: string): OrderedStore {
	if (!isInMemory(backend, platform)) return platform.dataStores.GetOrderedDataStore(name, scope);
	const id = `${name}\n${scope}`;
	const store = memoryStores(platform).get(id) ?? new MemoryOrderedStore();
	memoryStores(platform).set(id, store);
	return store;
}
