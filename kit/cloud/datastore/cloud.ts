import { ServiceWorld } from "../surroundings";
import { ExperienceBudget } from "./budget";
import { JsonCopier, Packed } from "./json-copy";
import { KeyHistory, StoredVersion } from "./key-history";
import { copyMetadata } from "./key-info";

/** One data store and scope: its keys. */
export interface Shelf {
	readonly name: string;
	readonly scope: string;
	readonly keys: Map<string, KeyHistory>;
	/** The keys, in order of first use. */
	readonly order: Array<string>;
}

/** What is written with a value. */
export interface WriteExtras {
	readonly userIds?: ReadonlyArray<number>;
	readonly metadata?: object;
	/** Name of the server that writes. */
	readonly writer?: string;
}

/** What a server's data stores see of the `World`. */
export interface StoreWorld extends ServiceWorld {
	readonly dataStores: DataStoreCloud;
}

/** .NET ticks at the Unix epoch and per millisecond: version ids begin with them. */
const EPOCH_TICKS = 621355968000000000;
const TICKS_PER_MILLISECOND = 10000;

/** All data stores of the experience, shared by its servers. */
export class DataStoreCloud {
	public readonly copier: JsonCopier;
	public readonly budget: ExperienceBudget;
	/** Called for each new version as it is stored. Must not yield. */
	public onStored?: (shelf: Shelf, key: string, version: StoredVersion) => void;
	private readonly shelves = new Map<string, Shelf>();
	private readonly ordered = new Map<string, Map<string, number>>();
	private writes = 0;

	public constructor(private readonly world: ServiceWorld) {
		this.copier = new JsonCopier(world.switches.nanStorable, world.switches.oddTables === "refuse");
		this.budget = new ExperienceBudget(world);
	}

	/** Milliseconds since the epoch on the store's own clock. */
	public now(): number {
		return math.floor(this.world.cloudTime() * 1000);
	}

	public shelf(name: string, scope: string): Shelf {
		const id = `${name}\n${scope}`;
		let shelf = this.shelves.get(id);
		if (shelf === undefined) {
			shelf = { name, scope, keys: new Map(), order: [] };
			this.shelves.set(id, shelf);
		}
		return shelf;
	}

	/** Every store and scope that has been opened, sorted by both. */
	public openedShelves(): Array<Shelf> {
		return [...this.shelves].sort(([a], [b]) => a < b).map(([, shelf]) => shelf);
	}

	/** What an ordered store holds. */
	public orderedValues(name: string, scope: string): Map<string, number> {
		const id = `${name}\n${scope}`;
		const values = this.ordered.get(id) ?? new Map<string, number>();
		this.ordered.set(id, values);
		return values;
	}

	/** The history of a key, empty where nothing was ever stored. */
	public history(shelf: Shelf, key: string): KeyHistory {
		let history = shelf.keys.get(key);
		if (history === undefined) {
			history = new KeyHistory(this.world.switches.removalKeepsHour);
			history.onPush = (version) => this.onStored?.(shelf, key, version);
			shelf.keys.set(key, history);
			shelf.order.push(key);
		}
		return history;
	}

	/** Stores a value. Omitted user ids and metadata are cleared. */
	public write(history: KeyHistory, packed: Packed, extras: WriteExtras): StoredVersion {
		const time = this.now();
		const last = history.current;
		const keepsCreation = last !== undefined && (!last.deleted || this.world.switches.createdTimeSurvivesRemoval);
		const version: StoredVersion = {
			id: this.versionId(time),
			packed,
			createdTime: keepsCreation && last !== undefined ? last.createdTime : time,
			time,
			userIds: table.freeze([...(extras.userIds ?? [])]),
			metadata: table.freeze(copyMetadata(extras.metadata ?? {})),
			writer: extras.writer,
			deleted: false,
		};
		history.push(version);
		return version;
	}

	/** Puts a tombstone; returns what was there. */
	public remove(history: KeyHistory, writer?: string): StoredVersion | undefined {
		const last = history.live();
		if (last === undefined) return undefined;
		const time = this.now();
		history.push({
			id: this.versionId(time),
			packed: { value: undefined, bytes: 0 },
			createdTime: last.createdTime,
			time,
			userIds: [],
			metadata: {},
			writer,
			deleted: true,
		});
		return last;
	}

	/** Removes all keys of a store, in every scope. */
	public removeStore(name: string): void {
		for (const [, shelf] of this.shelves) {
			if (shelf.name === name) for (const [, history] of shelf.keys) this.remove(history);
		}
	}

	/** The names of the stores that were ever written, sorted. */
	public storeNames(): Array<string> {
		const names = new Array<string>();
		for (const [, { name, order }] of this.shelves) if (order.size() > 0 && !names.includes(name)) names.push(name);
		return names.sort();
	}

	private versionId(time: number): string {
		this.writes += 1;
		const ticks = EPOCH_TICKS + time * TICKS_PER_MILLISECOND;
		return string.format("%016X.%010X.%016X.01", ticks, this.writes, ticks);
	}
}
