import { cachedKeysOf, Carried, KeyInfo, RawRecord, recordOf, Store } from "../frontEnd/entry";
import { Library } from "./library";
import { Found, KeyValueStore, MockStore } from "./mockStore";

/** Which data store. */
export interface StoreId {
	readonly name: string;
	readonly scope?: string;
	readonly isMock: boolean;
}

/** What the data store has answered. */
export interface Stored {
	readonly record: RawRecord;
	readonly info: KeyInfo;
	/** For a view: what the record's holder has changed beside the data, and has not saved. */
	readonly carried?: Carried;
	/** For a view of the newest version: when it was read, on the platform's clock. */
	readonly readAt?: number;
}

/** The data store of one name, or its stand-in in memory. Views read it directly, since games get its `KeyInfo`. */
export class RawStore {
	private opened?: KeyValueStore;

	public constructor(
		private readonly library: Library,
		private readonly id: StoreId,
	) {}

	/** Roblox's data store; undefined if the records are in memory. May yield. */
	public live(): Store | undefined {
		const { name, scope, isMock } = this.id;
		return !isMock && this.library.isLive()
			? this.library.platform.dataStores.GetDataStore(name, scope)
			: undefined;
	}

	/** Where the records are. May yield. */
	public open(): KeyValueStore {
		const store = this.opened ?? this.live();
		this.opened ??= store ?? new MockStore(this.library.platform);
		return this.opened;
	}

	/** Undefined if nothing is stored. Yields. Throws if the request fails. */
	public read(key: string): Stored | undefined {
		const [value, info] = this.request(key, (store) => store.GetAsync(key, this.library.platform.uncachedRead));
		return info !== undefined ? { record: recordOf(value), info } : undefined;
	}

	/** Yields. Throws if the request fails. */
	public remove(key: string): void {
		this.request(key, (store) => store.RemoveAsync(key));
	}

	private request(key: string, call: (store: KeyValueStore) => Found): Found {
		const ended = cachedKeysOf(this.library.platform, this.id.name, this.id.scope).begin(key);
		const [fine, value, info] = pcall(() => call(this.open()));
		ended();
		if (fine) return $tuple(value, info);
		this.library.fail(tostring(value), this.id.name, key);
		error(value, 0);
	}
}
