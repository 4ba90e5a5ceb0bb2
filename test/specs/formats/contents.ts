import { Shelf } from "../../../kit/cloud/datastore/cloud";
import { unpackStored } from "../../../kit/cloud/datastore/json-copy";
import { encodeJson } from "../../../kit/cloud/json";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";

/** A version of a DataStore key. `time` is in Unix seconds. One without `value` marks a removal. */
interface Version {
	readonly time: number;
	readonly value?: unknown;
	readonly userIds?: ReadonlyArray<number>;
	readonly metadata?: object;
}

/** A MemoryStore value. `expires` is in Unix seconds. */
interface Expiring {
	readonly value: unknown;
	readonly expires: number;
}

/** One key of a service. `store` is a DataStore's name and scope, joined by a slash, or the name of a map. */
export type Entry =
	| readonly [service: "DataStore", store: string, key: string, versions: ReadonlyArray<Version>]
	| readonly [service: "OrderedDataStore", store: string, key: string, value: number]
	| readonly [service: "MemoryStore", store: string, key: string, value: Expiring];

/** Everything that an experience has stored at `time`, in Unix seconds. */
export interface Contents {
	readonly time: number;
	readonly entries: ReadonlyArray<Entry>;
}

/** The emulator's tables of stores and maps. It keeps them private, since Roblox cannot list them all either. */
interface Stores {
	readonly shelves: ReadonlyMap<string, Shelf>;
	readonly ordered: ReadonlyMap<string, ReadonlyMap<string, number>>;
	readonly maps: ReadonlyMap<string, unknown>;
}

/** Differs from the seeds of the scenes, so that new servers and locks get other ids than the stored ones. */
const SEED = 1000;

const toMilliseconds = (seconds: number): number => math.ceil(seconds * 1000) / 1000;
const unlessEmpty = <T extends object>(value: T): T | undefined => (next(value)[0] !== undefined ? value : undefined);

export function idOf([service, store, key]: Entry): string {
	return `${service} ${store} ${key}`;
}

/** Returns what the world's DataStores, ordered stores and MemoryStore hold now, sorted by store and key. */
export function contentsOf(world: World): Contents {
	const { shelves, ordered } = world.dataStores as unknown as Stores;
	const { memory } = world.services.memory;
	const entries = new Array<Entry>();
	for (const [, { name, scope, keys }] of shelves) {
		for (const [key, history] of keys) {
			const versions = history.readable(world.dataStores.now()).map(({ time, packed, userIds, metadata }) => ({
				time: time / 1000,
				value: unpackStored(packed),
				userIds: unlessEmpty(userIds),
				metadata: unlessEmpty(metadata),
			}));
			if (!versions.isEmpty()) entries.push(["DataStore", `${name}/${scope}`, key, versions]);
		}
	}
	for (const [id, values] of ordered)
		for (const [key, value] of values) entries.push(["OrderedDataStore", id.split("\n").join("/"), key, value]);
	for (const [map] of (memory as unknown as Stores).maps) {
		for (const key of memory.keys(map)) {
			const { value, secondsLeft } = memory.inspect(map, key)!;
			entries.push([
				"MemoryStore",
				map,
				key,
				{ value, expires: toMilliseconds(world.cloudTime() + secondsLeft) },
			]);
		}
	}
	return { time: toMilliseconds(world.cloudTime()), entries: entries.sort((a, b) => idOf(a) < idOf(b)) };
}

/** Runs `body` in a new world that has these contents, their time, and no server. Returns its result. */
export function withContents<R>({ time, entries }: Contents, body: (world: World) => R): R {
	let startTime = time;
	for (const entry of entries) if (entry[0] === "DataStore") startTime = math.min(startTime, entry[3][0].time);
	let result!: R;
	simulate({ seed: SEED, startTime }, (world) => {
		for (const entry of entries) store(world, entry, time);
		world.wait(time - startTime + 0.001);
		result = body(world);
	});
	return result;
}

/** Schedules the writes of an entry: each version at its own time, and anything else at `now`. */
function store(world: World, entry: Entry, now: number): void {
	// Half a millisecond keeps the store's clock from rounding down.
	const at = (time: number, write: () => void) => world.after(time - world.cloudTime() + 0.0005, write);
	const [name, scope] = entry[1].split("/");
	const key = entry[2];
	if (entry[0] === "DataStore") {
		const keys = world.store(name, scope);
		for (const version of entry[3])
			at(version.time, () =>
				version.value !== undefined ? keys.set(key, version.value, version) : keys.remove(key),
			);
	} else if (entry[0] === "OrderedDataStore") {
		world.dataStores.orderedValues(name, scope).set(key, entry[3]);
	} else {
		const { value, expires } = entry[3];
		at(now, () => world.services.memory.memory.write(entry[1], key, encodeJson(value), expires - now));
	}
}
