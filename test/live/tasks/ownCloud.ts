import { DataStoreService } from "@rbxts/services";
import {
	HashMap,
	KeyInfo,
	KeyPages,
	OrderedStore,
	Platform,
	ReadOptions,
	ScorePages,
	Store,
	TransformReturn,
} from "../../../src/platform/platform";
import { CheckStore, STORE_NAME } from "../checkStore";

/** The longest that anything stays in MemoryStore, also after an interruption. */
const MOST_LIFE_SECONDS = 600;

type ReadAnswer = LuaTuple<[value: unknown, info: KeyInfo | undefined]>;

/** What stands for a store's name before its keys. It is short, since a key has 50 bytes and a journal's takes 42. */
function prefixOf(name: string): string {
	let hash = 0;
	for (const [, code] of utf8.codes(name)) hash = (hash * 31 + code) % 4093;
	return string.format("%03x/", hash);
}

/**
 * The real services, narrowed to what the check owns. Baton has stores with fixed names, which a game may use even if it
 * has no other data store. So each store becomes a prefix in the check's own, and each map gets the check's name.
 */
export class OwnCloud {
	/** While true, calls never return, as on a server that has crashed. */
	public isCut = false;
	/** Every update of this key fails. */
	public failingKey?: string;
	/** Hears of each update that has written. */
	public onWritten?: () => void;
	private readonly real: Platform;

	/** Changes `platform` in place: the drop-in takes no other than `robloxPlatform()`. */
	public constructor(
		platform: Writable<Platform>,
		public readonly stored: CheckStore,
	) {
		const real = { ...platform };
		this.real = real;
		// eslint-disable-next-line @typescript-eslint/no-this-alias -- the objects below have a `this` of their own
		const cloud = this;
		const dataStores = {
			GetDataStore(name: string, scope = "global") {
				return new OwnStore(cloud, prefixOf(`${name}/${scope}`));
			},
			GetOrderedDataStore(name: string) {
				return cloud.ordered(name);
			},
			// Without this method, Baton assumes an unlimited budget.
			GetRequestBudgetForRequestType(kind: Enum.DataStoreRequestType) {
				return DataStoreService.GetRequestBudgetForRequestType(kind);
			},
		};
		platform.dataStores = dataStores;
		platform.memoryStores = {
			GetHashMap(name) {
				return new OwnMap(cloud, real.memoryStores.GetHashMap(`${STORE_NAME}/${name}`));
			},
		};
		// Baton's topics have the server's JobId or a session's token in their names.
		platform.messaging = {
			PublishAsync(topic, message) {
				cloud.call(() => real.messaging.PublishAsync(topic, message));
			},
			SubscribeAsync(topic, callback) {
				return cloud.call(() =>
					real.messaging.SubscribeAsync(topic, (message) => cloud.isCut || callback(message)),
				);
			},
		};
	}

	public ordered(name: string): OwnOrderedStore {
		return new OwnOrderedStore(this, this.real.dataStores.GetOrderedDataStore(STORE_NAME, name));
	}

	/** Yields, for ever once the server is cut off. */
	public call<T>(make: () => T): T {
		while (this.isCut) coroutine.yield();
		const answer = make();
		while (this.isCut) coroutine.yield();
		return answer;
	}
}

/** The keys of the check's store that begin with a prefix. */
export class OwnStore implements Store {
	private readonly real: Store;

	public constructor(
		private readonly cloud: OwnCloud,
		private readonly prefix: string,
	) {
		this.real = cloud.stored.store as unknown as Store;
	}

	public GetAsync(key: string, options?: ReadOptions): ReadAnswer {
		return this.answerOf(() => this.real.GetAsync(this.prefix + key, options));
	}

	public UpdateAsync(
		key: string,
		transform: (value: unknown, info: KeyInfo | undefined) => TransformReturn,
	): ReadAnswer {
		const { cloud } = this;
		if (key === cloud.failingKey) cloud.call(() => error("502: the check makes this key fail", 0));
		let isWritten = false;
		const [value, info] = this.answerOf(() =>
			this.real.UpdateAsync(this.prefix + key, (old, oldInfo) => {
				if (cloud.isCut) return $tuple(undefined);
				const [result, userIds, metadata] = transform(old, oldInfo);
				isWritten = result !== undefined;
				if (isWritten) cloud.stored.note(this.prefix + key);
				return $tuple(result, userIds, metadata);
			}),
		);
		if (isWritten) cloud.onWritten?.();
		return $tuple(value, info);
	}

	public RemoveAsync(key: string): ReadAnswer {
		return this.answerOf(() => this.real.RemoveAsync(this.prefix + key));
	}

	public ListKeysAsync(prefix = "", pageSize?: number, cursor?: string, excludeDeleted?: boolean): KeyPages {
		const { cloud } = this;
		const from = this.prefix.size() + 1;
		const real = cloud.call(() => this.real.ListKeysAsync(this.prefix + prefix, pageSize, cursor, excludeDeleted));
		const pages: Writable<KeyPages> = {
			IsFinished: real.IsFinished,
			GetCurrentPage() {
				return real.GetCurrentPage().map(({ KeyName }) => ({ KeyName: KeyName.sub(from) }));
			},
			AdvanceToNextPageAsync() {
				cloud.call(() => real.AdvanceToNextPageAsync());
				pages.IsFinished = real.IsFinished;
			},
		};
		return pages;
	}

	public ListVersionsAsync(key: string, direction?: Enum.SortDirection, from?: number, to?: number, size?: number) {
		return this.cloud.call(() => this.real.ListVersionsAsync(this.prefix + key, direction, from, to, size));
	}

	public GetVersionAsync(key: string, version: string): ReadAnswer {
		return this.answerOf(() => this.real.GetVersionAsync(this.prefix + key, version));
	}

	public GetVersionAtTimeAsync(key: string, timestamp: number): ReadAnswer {
		return this.answerOf(() => this.real.GetVersionAtTimeAsync(this.prefix + key, timestamp));
	}

	private answerOf(make: () => ReadAnswer): ReadAnswer {
		const answer = this.cloud.call(() => {
			const [value, info] = make();
			return { value, info };
		});
		return $tuple(answer.value, answer.info);
	}
}

class OwnOrderedStore implements OrderedStore {
	public constructor(
		private readonly cloud: OwnCloud,
		private readonly real: OrderedStore,
	) {}

	public SetAsync(key: string, value: number): void {
		this.cloud.call(() => this.real.SetAsync(key, value));
	}

	public UpdateAsync(key: string, transform: (value: number | undefined) => number | undefined): void {
		this.cloud.call(() => this.real.UpdateAsync(key, transform));
	}

	public RemoveAsync(key: string): void {
		this.cloud.call(() => this.real.RemoveAsync(key));
	}

	public GetSortedAsync(ascending: boolean, pageSize: number, least?: number, most?: number): ScorePages {
		return this.cloud.call(() => this.real.GetSortedAsync(ascending, pageSize, least, most));
	}
}

class OwnMap implements HashMap {
	public constructor(
		private readonly cloud: OwnCloud,
		private readonly real: HashMap,
	) {}

	public GetAsync(key: string): unknown {
		return this.cloud.call(() => this.real.GetAsync(key));
	}

	public SetAsync(key: string, value: unknown, expiration: number): boolean {
		return this.cloud.call(() => this.real.SetAsync(key, value, math.min(expiration, MOST_LIFE_SECONDS)));
	}

	public UpdateAsync(key: string, transform: (value: unknown) => unknown, expiration: number): unknown {
		const change = (old: unknown): unknown => (this.cloud.isCut ? undefined : transform(old));
		return this.cloud.call(() => this.real.UpdateAsync(key, change, math.min(expiration, MOST_LIFE_SECONDS)));
	}

	public RemoveAsync(key: string): void {
		this.cloud.call(() => this.real.RemoveAsync(key));
	}
}
