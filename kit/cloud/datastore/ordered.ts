import { ServiceServer } from "../surroundings";
import { ServerBudget } from "./budget";
import { describeCall, describeKeyCall } from "./call";
import { StoreWorld } from "./cloud";
import { ListPages } from "./pages";
import { takeNumberKeys } from "../numberKeys";

/** What an ordered store lists. */
export interface OrderedEntry {
	readonly key: string;
	readonly value: number;
}

const MOST_PER_PAGE = 100;

/** What is wrong with a value, or undefined: ordered stores hold whole numbers only. */
function valueProblem(value: unknown): string | undefined {
	if (value === undefined) return "Argument 2 missing or nil";
	const isWhole = typeIs(value, "number") && value % 1 === 0;
	if (isWhole) return undefined;
	const isArray = typeIs(value, "table") && (value as Array<unknown>).size() > 0;
	const kind = typeIs(value, "number") ? "double" : isArray ? "Array" : "Dictionary";
	return `103: ${typeIs(value, "table") || typeIs(value, "number") ? kind : typeOf(value)} is not allowed in data stores.`;
}

/** Hashes a key, so that equal values sort in a stable but not alphabetical order. */
function tieRank(key: string): number {
	let rank = 7;
	for (let index = 1; index <= key.size(); index++) rank = (rank * 48271 + string.byte(key, index)[0]) % 2147483647;
	// Twice more, so that keys which differ in their last letter only are far apart.
	for (let round = 0; round < 2; round++) rank = (rank * 48271) % 2147483647;
	return rank;
}

function comesFirst(one: OrderedEntry, other: OrderedEntry): boolean {
	if (one.value !== other.value) return one.value < other.value;
	const [rank, otherRank] = [tieRank(one.key), tieRank(other.key)];
	return rank !== otherRank ? rank < otherRank : one.key < other.key;
}

/** An `OrderedDataStore` on one server: whole numbers, without versions, user ids or metadata. */
export class OrderedStoreHandle {
	public readonly ClassName = "OrderedDataStore";
	private readonly values: Map<string, number>;

	public constructor(
		public readonly world: StoreWorld,
		public readonly server: ServiceServer,
		public readonly budget: ServerBudget,
		public readonly name: string,
		scope: string,
	) {
		this.values = world.dataStores.orderedValues(name, scope);
	}

	public GetAsync(key: string): number | undefined {
		const call = describeKeyCall(this, "GetAsync", key, ["OrderedRead"]);
		return this.world.requests.call<number | undefined>(this.server, call, () => ({
			answer: this.values.get(key),
		}));
	}

	public SetAsync(key: string, value: number): void {
		const call = describeKeyCall(this, "SetAsync", key, ["OrderedWrite"]);
		const problem = valueProblem(value);
		if (problem !== undefined) this.world.requests.refuse(this.server, call, problem);
		this.world.requests.call(this.server, call, () => ({ commit: () => this.write(key, value) }));
	}

	public IncrementAsync(key: string, delta = 1): number {
		const call = describeKeyCall(this, "IncrementAsync", key, ["OrderedWrite"]);
		const problem = valueProblem(delta);
		if (problem !== undefined) this.world.requests.refuse(this.server, call, problem);
		return this.world.requests.call(this.server, call, () => ({
			commit: () => this.write(key, (this.values.get(key) ?? 0) + delta),
		}));
	}

	/** As in standard DataStores, a transform that throws or yields logs an error and writes nothing. */
	public UpdateAsync(key: string, transform: (value: number | undefined) => number | undefined): number | undefined {
		const call = describeKeyCall(this, "UpdateAsync", key, ["OrderedRead", "OrderedWrite"]);
		return this.world.requests.call<number | undefined>(
			this.server,
			{ ...call, needsServer: () => true },
			({ call: entry }) => {
				const run = this.server.runner.callNow(() => transform(this.values.get(key)));
				if (run.kind !== "returned") {
					const cause = run.kind === "threw" ? tostring(run.cause) : "Callbacks cannot yield";
					this.world.threadError(this.server.name, `Transform function error ${cause}`, "");
				}
				const value = run.kind === "returned" ? run.value : undefined;
				if (value === undefined) {
					entry.outcome = "cancelled";
					return { answer: undefined };
				}
				const problem = valueProblem(value);
				if (problem !== undefined) error(problem, 0);
				return { commit: () => this.write(key, value) };
			},
		);
	}

	/** Leaves no tombstone. */
	public RemoveAsync(key: string): number | undefined {
		const call = describeKeyCall(this, "RemoveAsync", key, ["OrderedRemove"]);
		return this.world.requests.call<number | undefined>(this.server, call, () => ({
			commit: () => {
				const before = this.values.get(key);
				this.values.delete(key);
				return before;
			},
		}));
	}

	/** The entries from `minValue` to `maxValue`, by value; those of the same value in a fixed order of their own. */
	public GetSortedAsync(
		ascending: boolean,
		pageSize: number,
		minValue?: number,
		maxValue?: number,
	): ListPages<OrderedEntry> {
		const call = describeCall(this, "GetSortedAsync", undefined, ["OrderedList"]);
		const problem =
			pageSize < 1 || pageSize > MOST_PER_PAGE
				? "106: PageSize must be within a predefined range."
				: minValue !== undefined && maxValue !== undefined && minValue > maxValue
					? "107: MaxValue must be greater than or equal to MinValue."
					: undefined;
		if (problem !== undefined) this.world.requests.refuse(this.server, call, problem);
		const list = (): Array<OrderedEntry> =>
			this.world.requests.call(this.server, call, () => {
				const entries = new Array<OrderedEntry>();
				for (const [key, value] of this.values) {
					if (value < (minValue ?? -math.huge) || value > (maxValue ?? math.huge)) continue;
					entries.push(table.freeze({ key, value }));
				}
				entries.sort((one, other) => (ascending ? comesFirst(one, other) : comesFirst(other, one)));
				return { answer: entries };
			});
		return new ListPages(list(), pageSize, () => {
			list();
		});
	}

	private write(key: string, value: number): number {
		this.values.set(key, value);
		return value;
	}
}

takeNumberKeys(OrderedStoreHandle, ["GetAsync", "SetAsync", "IncrementAsync", "UpdateAsync", "RemoveAsync"]);
