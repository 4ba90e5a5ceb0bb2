import { readView } from "./baseProfile";
import { checkColon, checkDot, GlobalUpdates, Platform } from "./core";
import { Emitter } from "./emitter";
import { Updates } from "./globalUpdates";
import { Library } from "./library";
import { LoadRequest, TakeoverMode } from "./loads";
import { ServiceHost } from "./serviceProfile";
import {
	NotReleasedHandler,
	ProfileServiceModule,
	ServiceGlobalUpdates,
	ServiceProfile,
	ServiceStore,
	ServiceVersionQuery,
} from "./serviceTypes";
import { StoreContext, storeOpener } from "./stores";
import { Trader } from "./storeTypes";
import { trade, TradeAnswer } from "./trade";
import { TradeMessages } from "./tradeMessages";
import { Versions } from "./versions";

const CHOICES = new Set<unknown>(["Repeat", "Cancel", "ForceLoad", "Steal"]);

function lockRule(given: TakeoverMode | NotReleasedHandler): LoadRequest["onLocked"] {
	if (given === "ForceLoad" || given === "Steal") return given;
	if (!typeIs(given, "function")) error('Baton: LoadProfileAsync takes "ForceLoad", "Steal" or a function', 3);
	return ([placeId, jobId]) => {
		const choice = given(placeId, jobId);
		if (CHOICES.has(choice)) return choice;
		error(`Baton: the handler of LoadProfileAsync returned ${choice}, not Repeat, Cancel, ForceLoad or Steal`, 0);
	};
}

class Store<T extends object, M> implements ServiceStore<T, M> {
	public readonly Mock: ServiceStore<T, M>;
	public readonly OnEscrow: ServiceStore<T, M>["OnEscrow"];

	public constructor(
		private readonly _baton: StoreContext,
		mock?: StoreContext,
	) {
		this.OnEscrow = _baton.driver.onEscrow as Emitter<[ServiceProfile<T, M>]>;
		this.Mock = mock !== undefined ? new Store(mock) : this;
	}

	public LoadProfileAsync(
		key: string,
		onLocked: TakeoverMode | NotReleasedHandler = "ForceLoad",
	): ServiceProfile<T, M> | undefined {
		checkColon(this, Store);
		const { driver, loads, template } = this._baton;
		driver.checkKey(key);
		return loads.start(key, {
			template,
			onLocked: lockRule(onLocked),
			makeHost: (session) => new ServiceHost<T, M>(this._baton, key, session.loaded, session),
		})?.profile;
	}

	public GlobalUpdateProfileAsync(
		key: string,
		handler: (updates: ServiceGlobalUpdates) => void,
	): ServiceGlobalUpdates | undefined {
		checkColon(this, Store);
		const { driver, records } = this._baton;
		const { platform } = driver.library;
		driver.checkKey(key);
		if (!typeIs(handler, "function")) error("Baton: GlobalUpdateProfileAsync needs a function", 2);
		const change = (stored: GlobalUpdates): GlobalUpdates => {
			const updates = new Updates(platform, stored, "sender");
			handler(updates);
			return updates.toStored();
		};
		const messages = TradeMessages.current(platform);
		// A trade cannot read a record that it has not locked, so inside one the handler sees no existing updates.
		const posted = messages !== undefined ? change([0, []]) : records.post(key, change);
		const added = messages && posted![1].map(([, version, isLocked, data]) => [version, isLocked, data]);
		if (messages?.add(this._baton, key, added!) === false) return undefined;
		return posted !== undefined ? new Updates(platform, posted, "view") : undefined;
	}

	public ViewProfileAsync(key: string, version?: string): ServiceProfile<T, M> | undefined {
		checkColon(this, Store);
		this._baton.driver.checkKey(key);
		const stored = readView(this._baton, key, version);
		return stored !== undefined ? new ServiceHost<T, M>(this._baton, key, stored).profile : undefined;
	}

	public ProfileVersionQuery(
		key: string,
		direction?: Enum.SortDirection,
		minDate?: DateTime | number,
		maxDate?: DateTime | number,
	): ServiceVersionQuery<T, M> {
		checkColon(this, Store);
		this._baton.driver.checkKey(key);
		return new Versions(this._baton.driver, key, [direction, minDate, maxDate], (version) =>
			this.ViewProfileAsync(key, version),
		);
	}

	public TradeAsync(profiles: ReadonlyArray<Trader>, change: () => unknown): TradeAnswer {
		checkColon(this, Store);
		return trade(this._baton.driver.library, profiles, change);
	}

	public WipeProfileAsync(key: string): boolean {
		checkColon(this, Store);
		this._baton.driver.checkKey(key);
		return this._baton.records.remove(key);
	}
}

/** Creates the `ProfileService` module for a server. Call it only once. Does not yield. */
export function create(platform: Platform): ProfileServiceModule {
	const library = new Library(platform, "ProfileService");
	const open = storeOpener(library);
	const api: Writable<ProfileServiceModule> = {
		ServiceLocked: library.isClosing,
		IssueSignal: library.onError,
		CorruptionSignal: library.onOverwrite,
		CriticalStateSignal: library.onCriticalToggle,
		GetProfileStore: (index, template) => {
			checkDot(index, "ProfileService.GetProfileStore");
			const id = typeIs(index, "table") ? { name: index.Name, scope: index.Scope } : { name: index };
			return new Store(open({ ...id, isMock: false }, template), open({ ...id, isMock: true }, template));
		},
		IsLive: () => library.isLive(),
		SetConstant: (name, value) => {
			checkDot(name, "ProfileService.SetConstant");
			library.setConstant(name, value);
		},
	};
	library.onChanged.connect(() => (api.ServiceLocked = library.isClosing));
	return api;
}
