import { decodeJson } from "../json";
import { MapCalls } from "./calls";
import { MAX_KEY_CHARACTERS } from "./limits";
import { SortKey } from "./memory";
import { takeNumberKeys } from "../numberKeys";

/** Most items of one `GetRangeAsync`. */
const MAX_RANGE = 200;

/** An exclusive bound of a range. */
export interface SortedBound {
	readonly key?: string;
	readonly sortKey?: SortKey;
}

/** One item of a range. */
export interface SortedItem {
	readonly key: string;
	readonly value: unknown;
	readonly sortKey?: SortKey;
}

/** Numbers come first, then strings, then items without a sort key. */
function rankOf(sortKey: SortKey | undefined): number {
	return typeIs(sortKey, "number") ? 1 : typeIs(sortKey, "string") ? 2 : 3;
}

/** Below 0 where `one` comes first. A bound without a key is equal to all items of its sort key. */
function compare(one: SortedBound, other: SortedBound): number {
	const ranks = rankOf(one.sortKey) - rankOf(other.sortKey);
	if (ranks !== 0) return ranks;
	if (one.sortKey !== other.sortKey) return (one.sortKey as number) < (other.sortKey as number) ? -1 : 1;
	if (one.key === undefined || other.key === undefined || one.key === other.key) return 0;
	return one.key < other.key ? -1 : 1;
}

/** `MemoryStoreSortedMap` as one server sees it. */
export class EmulatedSortedMap {
	public constructor(private readonly calls: MapCalls) {}

	public GetAsync(key: string): LuaTuple<[value: unknown, sortKey: SortKey | undefined]> {
		const { calls } = this;
		const { id, cloud } = calls;
		const found = calls.make<{ readonly text?: string; readonly sortKey?: SortKey }>(
			{ operation: "Get", key, problem: calls.keyProblem("Get", key) },
			() => ({ answer: { text: cloud.memory.read(id, key), sortKey: cloud.memory.sortKeyOf(id, key) } }),
		);
		return $tuple(found.text === undefined ? undefined : decodeJson(found.text), found.sortKey);
	}

	public SetAsync(key: string, value: unknown, expiration: number, sortKey?: SortKey): boolean {
		this.checkSortKey("Set", sortKey);
		return this.calls.set(key, value, expiration, sortKey);
	}

	public UpdateAsync(
		key: string,
		transform: (
			value: unknown,
			sortKey: SortKey | undefined,
		) => LuaTuple<[value: unknown, sortKey?: SortKey | undefined]>,
		expiration: number,
	): LuaTuple<[value: unknown, sortKey: SortKey | undefined]> {
		const written = this.calls.update(key, expiration, 1, (value, old) => {
			const [changed, sortKey] = transform(value, old);
			return { value: changed, sortKey };
		});
		return $tuple(written.value, written.sortKey);
	}

	public RemoveAsync(key: string): void {
		this.calls.remove(key);
	}

	/** The items between two bounds, neither included; costs a unit for each. */
	public GetRangeAsync(
		direction: Enum.SortDirection,
		count: number,
		lower?: SortedBound,
		upper?: SortedBound,
	): Array<SortedItem> {
		const { calls } = this;
		const fits = count >= 1 && count <= MAX_RANGE;
		const problem = fits ? undefined : calls.failure("InvalidRequest", "GetRange", "The count must be 1 to 200.");
		const isDescending = (direction as { Name?: string }).Name === "Descending";
		return calls.make<Array<SortedItem>>({ operation: "GetRange", problem }, () => {
			const found = this.items().filter(
				(item) =>
					(lower === undefined || compare(item, lower) > 0) &&
					(upper === undefined || compare(item, upper) < 0),
			);
			found.sort((one, other) => (isDescending ? compare(other, one) < 0 : compare(one, other) < 0));
			const answer = found.filter((_item, index) => index < count);
			// `make` has already charged one unit.
			if (answer.size() > 1 && calls.world.switches.limits) {
				calls.takeUnits("GetRange", undefined, answer.size() - 1);
			}
			return { answer };
		});
	}

	public GetSizeAsync(): number {
		return this.calls.make<number>({ operation: "GetSize" }, () => ({ answer: this.items().size() }));
	}

	private items(): Array<SortedItem> {
		const { id, cloud } = this.calls;
		return cloud.memory.keys(id).map((key) => ({
			key,
			value: cloud.memory.inspect(id, key)?.value,
			sortKey: cloud.memory.sortKeyOf(id, key),
		}));
	}

	private checkSortKey(operation: string, sortKey: unknown): void {
		const isNumber = typeIs(sortKey, "number") && sortKey === sortKey;
		const isText = typeIs(sortKey, "string") && sortKey.size() <= MAX_KEY_CHARACTERS;
		if (sortKey === undefined || isNumber || isText) return;
		error(
			this.calls.failure("InvalidRequest", operation, "Unable to convert sortKey to a valid number or string."),
			0,
		);
	}
}

takeNumberKeys(EmulatedSortedMap, ["GetAsync", "SetAsync", "UpdateAsync", "RemoveAsync"]);
