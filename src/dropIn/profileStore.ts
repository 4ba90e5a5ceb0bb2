import { readView } from "./baseProfile";
import { checkColon, checkDot, Platform } from "./core";
import { Emitter } from "./emitter";
import { Library } from "./library";
import { StoreHost } from "./storeProfile";
import { StoreContext, storeOpener } from "./stores";
import {
	ProfileStoreModule,
	StartSessionParams,
	StoreOfProfiles,
	StoreProfile,
	StoreVersionQuery,
	Trader,
} from "./storeTypes";
import { trade, TradeAnswer } from "./trade";
import { TradeMessages } from "./tradeMessages";
import { Versions } from "./versions";

class Store<T extends object, M> implements StoreOfProfiles<T, M> {
	public readonly Name: string;
	public readonly Mock: StoreOfProfiles<T, M>;
	public readonly OnEscrow: StoreOfProfiles<T, M>["OnEscrow"];

	public constructor(
		private readonly _baton: StoreContext,
		mock?: StoreContext,
	) {
		this.Name = _baton.driver.id.name;
		this.OnEscrow = _baton.driver.onEscrow as Emitter<[StoreProfile<T, M>]>;
		this.Mock = mock !== undefined ? new Store(mock) : this;
	}

	public StartSessionAsync(key: string, params: StartSessionParams = {}): StoreProfile<T, M> {
		checkColon(this, Store);
		const { driver, loads, template } = this._baton;
		driver.checkKey(key);
		if (!typeIs(params, "table")) error("Baton: the params of StartSessionAsync must be a table", 2);
		return loads.start(key, {
			template,
			onLocked: params.Steal === true ? "Steal" : "ForceLoad",
			cancel: params.Cancel,
			makeHost: (session) => new StoreHost(this, this._baton, key, session.loaded, session),
		})?.profile as StoreProfile<T, M>;
	}

	public MessageAsync(key: string, message: defined): boolean {
		checkColon(this, Store);
		const { driver, records } = this._baton;
		driver.checkKey(key);
		if (!typeIs(message, "table")) error("Baton: the message of MessageAsync must be a table", 2);
		const messages = TradeMessages.current(driver.library.platform);
		return messages !== undefined ? messages.add(this._baton, key, [[message]]) : records.append(key, [[message]]);
	}

	public GetAsync(key: string, version?: string): StoreProfile<T, M> | undefined {
		checkColon(this, Store);
		this._baton.driver.checkKey(key);
		const stored = readView(this._baton, key, version);
		return stored !== undefined ? new StoreHost(this, this._baton, key, stored).profile : undefined;
	}

	public VersionQuery(
		key: string,
		direction?: Enum.SortDirection,
		minDate?: DateTime | number,
		maxDate?: DateTime | number,
	): StoreVersionQuery<T, M> {
		checkColon(this, Store);
		this._baton.driver.checkKey(key);
		return new Versions(this._baton.driver, key, [direction, minDate, maxDate], (version) =>
			this.GetAsync(key, version),
		);
	}

	public TradeAsync(profiles: ReadonlyArray<Trader>, change: () => unknown): TradeAnswer {
		checkColon(this, Store);
		return trade(this._baton.driver.library, profiles, change);
	}

	public RemoveAsync(key: string): boolean {
		checkColon(this, Store);
		this._baton.driver.checkKey(key);
		return this._baton.records.remove(key);
	}
}

/** Creates the `ProfileStore` module for a server. Call it only once. Does not yield. */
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
		New: (name, template) => {
			checkDot(name, "ProfileStore.New");
			return new Store(
				open({ name, isMock: false }, template ?? {}),
				open({ name, isMock: true }, template ?? {}),
			);
		},
		SetConstant: (name, value) => {
			checkDot(name, "ProfileStore.SetConstant");
			library.setConstant(name, value);
		},
	};
	library.onChanged.connect(() => {
		api.IsClosing = library.isClosing;
		api.IsCriticalState = library.isCritical;
		api.DataStoreState = library.access;
	});
	return api;
}
