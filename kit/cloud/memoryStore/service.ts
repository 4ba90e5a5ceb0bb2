import { HashMap, MemoryStoresService } from "../../../src/platform/platform";
import { ServiceServer, ServiceWorld } from "../surroundings";
import { memoryStoreError } from "./errors";
import { MapCalls, MapKind } from "./calls";
import { EmulatedHashMap } from "./hashMap";
import { MemoryCloud } from "./memoryCloud";
import { EmulatedSortedMap } from "./sortedMap";

/** `MemoryStoreService` of one server. */
export class EmulatedMemoryStores implements MemoryStoresService {
	private readonly hashMaps = new Map<string, HashMap>();
	private readonly sortedMaps = new Map<string, EmulatedSortedMap>();

	public constructor(
		private readonly world: ServiceWorld,
		private readonly server: ServiceServer,
		private readonly cloud: MemoryCloud,
	) {}

	/** Does not yield. The same object for the same name. */
	public GetHashMap(name: string): HashMap {
		const map = this.hashMaps.get(name) ?? new EmulatedHashMap(this.callsOf("HashMap", name));
		this.hashMaps.set(name, map);
		return map;
	}

	/** Does not yield. The same object for the same name. */
	public GetSortedMap(name: string): EmulatedSortedMap {
		const map = this.sortedMaps.get(name) ?? new EmulatedSortedMap(this.callsOf("SortedMap", name));
		this.sortedMaps.set(name, map);
		return map;
	}

	private callsOf(kind: MapKind, name: string): MapCalls {
		if (!this.server.published) error(memoryStoreError("UnpublishedPlace", `${kind}.Get`), 0);
		return new MapCalls(this.world, this.server, this.cloud, kind, name);
	}
}
