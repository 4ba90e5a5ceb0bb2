import { Carried, GlobalUpdate, holderOf, Platform, updatesOf } from "../frontEnd/entry";
import { BaseProfile, readView } from "./baseProfile";
import { Emitter } from "./emitter";
import { Library } from "./library";
import { copyOf } from "./copy";
import { Stored } from "./rawStore";
import { Session, SessionHost } from "./session";
import { StoreContext, storeOpener } from "./stores";
import {
	LastSaveReason,
	ProfileStoreModule,
	StartSessionParams,
	StoreOfProfiles,
	StoreProfile,
	StoreVersionQuery,
} from "./storeTypes";
import { Versions } from "./versions";

type Handler = (message: unknown, processed: () => void) => void;

class Profile<T extends object, M> extends BaseProfile<T, M> implements StoreProfile<T, M>, SessionHost {
	public LastSavedData: T;
	public readonly FirstSessionTime: number;
	public readonly SessionLoadCount: number;
	public readonly Session: { PlaceId: number; JobId: string } | undefined;
	public readonly OnSave: Emitter<[]>;
	public readonly OnLastSave: Emitter<[reason: LastSaveReason]>;
	public readonly OnSessionEnd: Emitter<[]>;
	public readonly OnAfterSave: Emitter<[lastSavedData: T]>;
	public readonly ProfileStore: StoreOfProfiles<T, M>;
	private messages: ReadonlyArray<GlobalUpdate>;
	private handlers: ReadonlyArray<Handler> = [];
	private readonly processed = new Array<number>();

	public constructor(store: Store<T, M>, key: string, stored: Stored, session?: Session) {
		super(store.context, key, stored, session);
		const { platform } = store.context.driver.library;
		const { record } = stored;
		const holder = holderOf(record);
		this.ProfileStore = store;
		this.LastSavedData = copyOf((session?.stored() ?? stored).record.Data as T);
		this.FirstSessionTime = record.MetaData?.ProfileCreateTime ?? 0;
		this.SessionLoadCount = record.MetaData?.SessionLoadCount ?? 0;
		this.Session = holder !== undefined ? { PlaceId: holder[0], JobId: holder[1] } : undefined;
		this.OnSave = new Emitter(platform);
		this.OnLastSave = new Emitter(platform);
		this.OnSessionEnd = new Emitter(platform);
		this.OnAfterSave = new Emitter(platform);
		this.messages = updatesOf(record)[1];
	}

	public EndSession(): void {
		this.session?.finish("Manual");
	}

	public SetAsync(): void {
		this.requireView("SetAsync");
		this.OnSave.fire();
		this.overwrite();
	}

	public MessageHandler<V>(handler: (message: V, processed: () => void) => void): void {
		if (!typeIs(handler, "function")) error("Baton: MessageHandler needs a function", 2);
		this.handlers = [...this.handlers, handler as Handler];
		for (const message of this.messages) this.offer(message, handler as Handler);
	}

	public fields(): Carried {
		return { UserIds: this.UserIds, RobloxMetaData: this.RobloxMetaData as object, Cleared: this.processed };
	}

	public fillsOnSave(): boolean {
		return this.OnSave.GetListenerCount() > 0;
	}

	public beforeSave(reason?: LastSaveReason): void {
		this.OnSave.fire();
		if (reason !== undefined) this.OnLastSave.fire(reason);
	}

	public onEnded(): void {
		this.OnSessionEnd.fire();
	}

	public afterSave({ record, info }: Stored): void {
		const { handlers } = this;
		const known = new Set(this.messages.map(([id]) => id));
		this.KeyInfo = info as DataStoreKeyInfo;
		this.LastSavedData = copyOf((record.Data ?? this.LastSavedData) as T);
		this.messages = updatesOf(record)[1];
		for (const message of this.messages) {
			if (!known.has(message[0])) for (const handler of handlers) this.offer(message, handler);
		}
		this.OnAfterSave.fire(this.LastSavedData);
	}

	private offer(message: GlobalUpdate, handler: Handler): void {
		const { processed } = this;
		const id = message[0] as number;
		if (processed.includes(id) || this.session?.isActive() === false) return;
		this.context.driver.library.platform.task.spawn(handler, copyOf(message[message.size() - 1]), () => {
			if (!processed.includes(id)) processed.push(id);
		});
	}
}

class Store<T extends object, M> implements StoreOfProfiles<T, M> {
	public readonly Name: string;
	public readonly Mock: StoreOfProfiles<T, M>;

	public constructor(
		public readonly context: StoreContext,
		mock?: StoreContext,
	) {
		this.Name = context.driver.id.name;
		this.Mock = mock !== undefined ? new Store(mock) : this;
	}

	public StartSessionAsync(key: string, params: StartSessionParams = {}): StoreProfile<T, M> {
		const { driver, loads, template } = this.context;
		driver.checkKey(key);
		if (!typeIs(params, "table")) error("Baton: the params of StartSessionAsync must be a table", 2);
		return loads.start(key, {
			template,
			onLocked: params.Steal === true ? "Steal" : "ForceLoad",
			cancel: params.Cancel,
			makeProfile: (session) => new Profile(this, key, session.loaded, session),
		})!;
	}

	public MessageAsync(key: string, message: defined): boolean {
		const { driver, records } = this.context;
		driver.checkKey(key);
		if (!typeIs(message, "table")) error("Baton: the message of MessageAsync must be a table", 2);
		const { MAX_MESSAGE_QUEUE } = driver.library.constants;
		const posted = records.post(key, ([lastId, waiting]) => {
			const all = [...waiting, [lastId + 1, message]];
			return [lastId + 1, all.filter((_, index) => index >= all.size() - MAX_MESSAGE_QUEUE)];
		});
		return posted !== undefined;
	}

	public GetAsync(key: string, version?: string): StoreProfile<T, M> | undefined {
		this.context.driver.checkKey(key);
		const stored = readView(this.context, key, version);
		return stored !== undefined ? new Profile(this, key, stored) : undefined;
	}

	public VersionQuery(
		key: string,
		direction?: Enum.SortDirection,
		minDate?: DateTime | number,
		maxDate?: DateTime | number,
	): StoreVersionQuery<T, M> {
		this.context.driver.checkKey(key);
		return new Versions(this.context.driver, key, [direction, minDate, maxDate], (version) =>
			this.GetAsync(key, version),
		);
	}

	public RemoveAsync(key: string): boolean {
		this.context.driver.checkKey(key);
		return this.context.records.remove(key);
	}
}

/** Makes a server's `ProfileStore`. Call it once. Does not yield. */
export function create(platform: Platform): ProfileStoreModule {
	const library = new Library(platform, "ProfileStore");
	const open = storeOpener(library);
	const api: Writable<ProfileStoreModule> = {
		IsClosing: library.isClosing,
		IsCriticalState: library.isCritical,
		DataStoreState: library.access,
		OnError: library.onError,
		OnOverwrite: library.onOverwrite,
		OnCriticalToggle: library.onCriticalToggle,
		New: (name, template) =>
			new Store(open({ name, isMock: false }, template ?? {}), open({ name, isMock: true }, template ?? {})),
		SetConstant: (name, value) => library.setConstant(name, value),
	};
	library.onChanged.connect(() => {
		api.IsClosing = library.isClosing;
		api.IsCriticalState = library.isCritical;
		api.DataStoreState = library.access;
	});
	return api;
}
