import { Backend } from "../backend/backend";
import { dataStoreBackend } from "../backend/dataStore";
import { BackendContext } from "../backend/factory";
import { DataStoresService, KeyInfo, ReadOptions, Store } from "../platform/platform";
import { Library } from "./library";
import { Found, KeyValueStore, MockStore, RawTransform } from "./mockStore";
import { isForeign, RawRecord, recordOf, Stored, withTemplate, withWholeLists } from "./stored";

/** Which data store. */
export interface StoreId {
	readonly name: string;
	readonly scope?: string;
	readonly isMock: boolean;
}

/** What a load or session knows of its key. */
export interface Watch {
	/** While a load runs: the data of a new profile. */
	template?: object;
	/** The newest answer. */
	stored?: Stored;
}

/** The data store below a driver. It sees what the driver hides: failed requests, whole records and their `KeyInfo`. */
export class Tap implements KeyValueStore {
	public readonly watches = new Map<string, Watch>();
	/** By key, the templates of failed loads: giving the lock back makes the record, so that a late try finds it. */
	public readonly abandoned = new Map<string, object>();
	private opened?: KeyValueStore;

	public constructor(
		private readonly library: Library,
		private readonly id: StoreId,
	) {}

	/** The driver's backend on this store. */
	public backend(context: BackendContext): Backend {
		const store = this as KeyValueStore as Store;
		const dataStores: DataStoresService = {
			GetDataStore(): Store {
				return store;
			},
		};
		const backend: Writable<Backend> = dataStoreBackend({
			...context,
			platform: { ...context.platform, dataStores },
		});
		if (this.id.isMock) backend.traits = { isShared: false, isDataStore: false, usesHttp: false };
		return backend;
	}

	/** Roblox's data store; undefined if the records are in memory. May yield. */
	public live(): Store | undefined {
		const { name, scope, isMock } = this.id;
		return !isMock && this.library.isLive()
			? this.library.platform.dataStores.GetDataStore(name, scope)
			: undefined;
	}

	public GetAsync(key: string, options?: ReadOptions): Found {
		return this.request(key, (store) => store.GetAsync(key, options));
	}

	public RemoveAsync(key: string): Found {
		return this.request(key, (store) => store.RemoveAsync(key));
	}

	public UpdateAsync(key: string, transform: RawTransform): Found {
		const watch = this.watches.get(key);
		const template = watch?.template ?? this.abandoned.get(key);
		const now = this.library.platform.time();
		const found: { value?: unknown; info?: KeyInfo } = {};
		const tapped: RawTransform = (value, info) => {
			found.value = value;
			found.info = info;
			return transform(
				template !== undefined ? withWholeLists(withTemplate(recordOf(value), template, now)) : value,
				info,
			);
		};
		const [value, info] = this.request(key, (store) => store.UpdateAsync(key, tapped));
		// An update that writes nothing may have found its own earlier try.
		const latest = value !== undefined ? { value, info } : found;
		if (recordOf(latest.value).Data !== undefined) this.abandoned.delete(key);
		if (watch !== undefined && (latest.info?.UpdatedTime ?? -1) >= (watch.stored?.info.UpdatedTime ?? 0)) {
			watch.stored = { record: recordOf(latest.value), info: latest.info! };
		}
		if ((value as RawRecord | undefined)?.Overwritten !== undefined && isForeign(found.value)) {
			const { name } = this.id;
			this.library.platform.warn(
				`Baton: "${key}" in store "${name}" held no profile. Its value is now in the record's field Overwritten`,
			);
			this.library.onOverwrite.fire(name, key);
		}
		return $tuple(value, info);
	}

	private request(key: string, call: (store: KeyValueStore) => Found): Found {
		const [fine, value, info] = pcall(() => {
			const store = this.opened ?? this.live();
			this.opened ??= store ?? new MockStore(this.library.platform);
			return call(this.opened);
		});
		if (fine) return $tuple(value, info);
		this.library.fail(tostring(value), this.id.name, key);
		error(value, 0);
	}
}
