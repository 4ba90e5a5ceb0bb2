import {
	Backend,
	BackendFactory,
	BatonError,
	ResolverContext,
	DataGate,
	DEFAULT_RETRY,
	err,
	GatedData,
	Handoff,
	HttpResponse,
	Keys,
	MARKER_STORE,
	MarkerStore,
	MessageRules,
	Messenger,
	ok,
	ownMigrations,
	Platform,
	Reach,
	RecordRules,
	Result,
	sharedBackend,
	STOCK_STORE,
	Store,
	StoreClock,
	StoredRecord,
	TIMES,
} from "../src/internal";
import { Guard, PatientStore } from "./patientStore";
import { Publisher } from "./publisher";
import { unmovedBackend } from "./unmoved";

/** Which records a desk works on. */
export interface DeskOptions {
	/** The name of the driver, which is that of its store. */
	readonly store: string;
	readonly scope?: string;
	/** The key of a user's record, with `{UserId}` in it. Default: `Player_{UserId}`. */
	readonly key?: string;
	readonly backend: BackendFactory;
	/** Roblox's data stores, if they can be reached: spills are there, wherever the records are. */
	readonly dataStores?: BackendFactory;
	/** Asks the record server to erase a user from all stores and versions. Yields; throws without an answer. */
	readonly purge?: (userId: number) => HttpResponse;
	/** Sends a text to the game servers that listen to a topic. Returns whether Roblox has taken it. Yields. */
	readonly publish?: (topic: string, text: string) => boolean;
}

/** After how long a lock is old: as in the driver's options, by default. */
export const LOCK_AGE = { ttlSeconds: 180, skewSeconds: 60 };

/**
 * Data of a format that this desk does not know: they are stored as they came. No record is made where none is, since only
 * the game knows how one begins.
 */
class UnknownData extends DataGate<object> {
	public override readonly rules: RecordRules;

	public constructor(name: string, migrations: ReadonlyArray<string>, platform: Platform) {
		const same = migrations.map((each) => ({ name: each, migrate: (data: unknown) => data }));
		super({ name, defaults: {}, migrations: same }, platform);
		this.rules = { defaults: undefined, migrations };
	}

	/** Whether data are valid is for the game to say. */
	public override fromRecord(_key: string, { Data }: StoredRecord): Result<GatedData<object>> {
		return ok({ data: Data as object, stored: Data as object });
	}
}

/** One store of records, seen from outside the game: without its defaults, migrations and messages. */
export class DeskStore {
	public readonly store: PatientStore;
	/** The same keys, with their values as they are stored. */
	public readonly raw: PatientStore;
	public readonly markerStore: PatientStore;
	/** The shards of the stocks that these players buy from. */
	public readonly stocks: PatientStore;
	public readonly keys: Keys;
	/** Tells game servers to look at a record. */
	public readonly handoff: Handoff;
	public readonly publisher: Publisher;
	/** Sends messages into records of any format: they wait there, since nothing here knows what they do. */
	public readonly messenger: Messenger<object>;
	public readonly markers: MarkerStore;

	public constructor(
		public readonly platform: Platform,
		public readonly options: DeskOptions,
	) {
		const { store, scope, key, backend, publish } = options;
		const clock = new StoreClock(platform.clock);
		this.raw = new PatientStore(store, platform, backend({ platform, store, scope }), clock, scope);
		this.store = new PatientStore(store, platform, this.translated(false), clock, scope);
		this.markerStore = new PatientStore(MARKER_STORE, platform, backend({ platform, store: MARKER_STORE }), clock);
		this.markers = new MarkerStore(this.markerStore);
		this.stocks = new PatientStore(
			STOCK_STORE,
			platform,
			backend({ platform, store: STOCK_STORE, scope }),
			clock,
			scope,
		);
		const keyOf = ({ UserId }: { readonly UserId: number }): string => key!.gsub("{UserId}", `${UserId}`)[0];
		this.keys = new Keys(platform, { name: store, key: key !== undefined ? keyOf : undefined });
		this.publisher = new Publisher(platform, publish);
		this.handoff = new Handoff(platform, { jobId: platform.jobId, messages: this.publisher });
		this.messenger = this.messengerOver(this.store);
	}

	/** The same store for one call, whose updates pass `guard`. Does not yield. */
	public guarded(guard: Guard, changesUnmoved = false): Store {
		const { name, platform, clock, scope } = this.store;
		const store = new PatientStore(name, platform, this.translated(changesUnmoved), clock, scope);
		store.guard = guard;
		return store;
	}

	public messengerOver(store: Store): Messenger<object> {
		return new Messenger({ ...this.context([]), store, handoff: this.handoff }, new NoSessions(this.keys));
	}

	/** Learns the store's time, which every write needs. Yields. Errors: `roblox`. */
	public learnTime(): Result<number> {
		const { store } = this;
		return store.retried(() => {
			if (store.learnTime()) return ok(store.now()!);
			const cause = store.lastError;
			const message = `Baton: store "${store.name}" is not accepting writes, so no record was changed. Try again later. ${cause?.message ?? ""}`;
			return err(new BatonError("roblox", message, { store: store.name, retryable: cause?.retryable, cause }));
		});
	}

	/** What a driver would work with whose game has written a record with these migrations. Does not yield. */
	public context(migrations: ReadonlyArray<string>): ResolverContext<object> {
		const { platform, store, markers } = this;
		const gate = new UnknownData(store.name, ownMigrations(migrations), platform);
		return {
			store,
			markers,
			gate,
			messages: new MessageRules(gate, platform),
			jobId: platform.jobId,
			retry: DEFAULT_RETRY,
			...LOCK_AGE,
			takesAnyLock: false,
			metric: () => {},
			userOf: (key, userIds) => this.keys.userOf(key, userIds),
			saved: () => {},
			isClosing: false,
		};
	}

	private translated(changesUnmoved: boolean): Backend {
		const { backend, clock } = this.raw;
		return sharedBackend(unmovedBackend(backend, changesUnmoved), {
			// This machine's clock ends no session: until the store has told the time, all count as alive.
			translation: () => ({ now: clock.now() ?? 0, placeId: 0, times: TIMES.ProfileStore, isOpaque: true }),
			onlyShared: true,
		});
	}
}

/** What messages need of a server, where no profile is ever open. */
class NoSessions implements Reach {
	public constructor(private readonly keys: Keys) {}

	public keyOf(to: number | string): Result<string> {
		return this.keys.of(to);
	}

	public hand(): boolean {
		return false;
	}

	public takeOver(): boolean {
		return false;
	}

	public awaitEarlier(): void {}

	public poll(): void {}

	public save(): boolean {
		return false;
	}
}
