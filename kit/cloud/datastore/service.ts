import { DataStoresService } from "../../../src/platform/platform";
import { ServiceServer } from "../surroundings";
import { StoreWorld } from "./cloud";
import { listDataStores } from "./listDataStores";
import { ListPages } from "./pages";
import { ServerBudget } from "./budget";
import { NAME_BYTES, RequestKind } from "./errors";
import { OrderedStoreHandle } from "./ordered";
import { StoreHandle } from "./store";

/** The budgets behind the older items of `Enum.DataStoreRequestType`. */
const OLDER_KINDS: Readonly<Record<string, ReadonlyArray<RequestKind>>> = {
	GetAsync: ["StandardRead"],
	SetIncrementAsync: ["StandardWrite"],
	UpdateAsync: ["StandardRead", "StandardWrite"],
	GetSortedAsync: ["OrderedList"],
	SetIncrementSortedAsync: ["OrderedWrite"],
	ListAsync: ["StandardList"],
	GetVersionAsync: ["StandardRead"],
	RemoveVersionAsync: ["StandardRemove"],
};

/** An `Enum.DataStoreRequestType`, or its name. */
type RequestTypeName = { readonly Name: string } | string;

function nameOf(kind: RequestTypeName): string {
	return typeIs(kind, "string") ? kind : kind.Name;
}

/** `DataStoreService` as one server sees it. */
export class ServerDataStores implements DataStoresService {
	public readonly budget: ServerBudget;
	/** The lowest result of `GetRequestBudgetForRequestType` in each second in which it was called. */
	public readonly budgetsTold = new Map<number, number>();
	private readonly handles = new Map<string, StoreHandle>();
	private readonly orderedHandles = new Map<string, OrderedStoreHandle>();

	public constructor(
		private readonly world: StoreWorld,
		private readonly server: ServiceServer,
	) {
		this.budget = new ServerBudget(
			world,
			() => server.playerCount(),
			(message) => server.platform.warn(message),
		);
	}

	/** The data stores that were ever written. Yields. */
	public ListDataStoresAsync(): ListPages<{ readonly DataStoreName: string }> {
		return listDataStores(this.world, this.server);
	}

	/** The same object for the same name and scope. Throws in an unpublished place. */
	public GetDataStore(name: string, scope = "global"): StoreHandle {
		const id = this.idOf(name, scope);
		let handle = this.handles.get(id);
		if (handle === undefined) {
			handle = new StoreHandle(this.world, this.server, this.budget, name, scope);
			this.handles.set(id, handle);
		}
		return handle;
	}

	/** Like {@link GetDataStore}. Ordered stores have a separate namespace. */
	public GetOrderedDataStore(name: string, scope = "global"): OrderedStoreHandle {
		const id = this.idOf(name, scope);
		let handle = this.orderedHandles.get(id);
		if (handle === undefined) {
			handle = new OrderedStoreHandle(this.world, this.server, this.budget, name, scope);
			this.orderedHandles.set(id, handle);
		}
		return handle;
	}

	/** Requests of a kind that are left on this server, by the name of its `Enum.DataStoreRequestType`. */
	public GetRequestBudgetForRequestType(kind: RequestTypeName): number {
		const name = nameOf(kind);
		let least = math.huge;
		for (const each of OLDER_KINDS[name] ?? [name as RequestKind]) least = math.min(least, this.budget.left(each));
		const second = math.floor(this.world.scheduler.now);
		this.budgetsTold.set(second, math.min(least, this.budgetsTold.get(second) ?? least));
		return least;
	}

	/** Sets this server's per-minute limit. It can be set once for each kind, normally at startup. */
	public SetRateLimitForRequestType(kind: RequestTypeName, baseLimit: number, perPlayerLimit: number): void {
		this.budget.configure(nameOf(kind) as RequestKind, baseLimit, perPlayerLimit);
	}

	/** Credits budgets at the present rates, before the number of players changes. */
	public beforePlayersChange(): void {
		this.budget.fill();
		this.world.dataStores.budget.fill();
	}

	private idOf(name: string, scope: string): string {
		if (!this.server.published) error("You must publish this place to the web to access DataStore.", 0);
		checkName("DataStore name", name);
		checkName("DataStore scope", scope);
		return `${name}\n${scope}`;
	}
}

function checkName(what: string, name: string): void {
	if (name.size() === 0) error(`${what} can't be empty.`, 0);
	if (name.size() > NAME_BYTES) error(`${what} exceeds the ${NAME_BYTES} character limit.`, 0);
}
