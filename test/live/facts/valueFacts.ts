import { HashMap } from "../../../src/platform/platform";
import { STORE_NAME } from "../checkStore";
import { Fact, show } from "./fact";

/** How long an entry of MemoryStore lives if its removal fails. */
const LIFE_SECONDS = 10;

/** Stores `value` in an ordered store, and looks for it between bounds: exactly there, and one `step` above. */
function ordered(what: string, value: number, step: number): Fact {
	return {
		what: `An ordered store has ${what} within its exact bounds, and above them`,
		expected: "true, false",
		measure: ({ platform, key }) => {
			const store = platform.dataStores.GetOrderedDataStore(STORE_NAME);
			store.SetAsync(key, value);
			const isAt = (bound: number) =>
				store
					.GetSortedAsync(false, 100, bound, bound)
					.GetCurrentPage()
					.some((entry) => entry.key === key && entry.value === value);
			const [, found] = pcall(() => `${isAt(value)}, ${isAt(value + step)}`);
			store.RemoveAsync(key);
			return tostring(found);
		},
	};
}

/** Writes a value and reads it back. Returns "unchanged", or what it has become. Yields. */
export function roundTrip(map: HashMap, key: string, value: unknown): string {
	map.SetAsync(key, { value }, LIFE_SECONDS);
	const back = show(map.GetAsync(key));
	map.RemoveAsync(key);
	return back === show({ value }) ? "unchanged" : back.sub(1, 100);
}

function throughMemory(what: string, value: unknown): Fact {
	return {
		what: `MemoryStore gives back ${what}`,
		expected: "unchanged",
		measure: ({ platform, key }) => roundTrip(platform.memoryStores.GetHashMap(STORE_NAME), key, value),
	};
}

function nested(depth: number): object {
	return { inner: depth > 1 ? nested(depth - 1) : true };
}

export const MEMORY_VALUES: ReadonlyArray<[what: string, value: unknown]> = [
	["a buffer", buffer.fromstring("bytes")],
	["numbers of 17 digits", [0.1 + 0.2, 2 ** 54 + 4]],
	["tables 100 deep", nested(100)],
	// Escaped a second time, these would be 36 KB.
	["18 KB of JSON that is all escapes", '"'.rep(9000)],
];

/** The extreme values that leaderboards and tails store. */
export const valueFacts: ReadonlyArray<Fact> = [
	ordered("a weekly score, near 3.3e15,", 3000 * 2 ** 40 + 1, 1),
	ordered("a huge score, near 1.5e16,", 1.5e16 + 2, 2),
	ordered("a negative score", -1.5e16 - 2, 2),
	...MEMORY_VALUES.map(([what, value]) => throughMemory(what, value)),
];
