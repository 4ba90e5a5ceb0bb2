import { DataStoreService } from "@rbxts/services";
import { STORE_NAME } from "../checkStore";
import { SIDE_BY_SIDE, TWO_WRITES, twoWrites } from "../twoWrites";
import { Fact, fails, Measuring, read, show, update } from "./fact";

/** The number of threads that write one key at the same time, and how often each does. */
const WRITERS = 4;
const TURNS = 5;

/** Stores a value and answers what is read back. */
function stored(value: unknown): (measuring: Measuring) => string {
	return (measuring) => {
		measuring.store.SetAsync(measuring.key, value);
		return show(read(measuring));
	};
}

/** What an update answers whose transform goes wrong, on a key that holds 1. */
function broken(transform: () => unknown): (measuring: Measuring) => string {
	return (measuring) => {
		measuring.store.SetAsync(measuring.key, 1);
		const { value, runs } = update(measuring, transform);
		return `answers ${show(value)} after ${runs} run, keeps ${show(read(measuring))}`;
	};
}

function writesAtOnce(): string {
	const writes = DataStoreService.GetRequestBudgetForRequestType(Enum.DataStoreRequestType.StandardWrite);
	return writes >= 600 ? "600 or more" : tostring(writes);
}

function callSeconds(measuring: Measuring): number {
	const seconds = new Array<number>();
	for (let call = 1; call <= 9; call++) {
		const began = measuring.platform.clock();
		update(measuring, () => call);
		seconds.push(measuring.platform.clock() - began);
	}
	seconds.sort();
	return seconds[4];
}

/**
 * Several writers count one key up, each again and again. An update that writes over a version that its transform has not
 * seen makes the count too low. One that is shown an older copy of what this server has written gets a lower count.
 */
function counting(measuring: Measuring): string {
	const { platform, store, key } = measuring;
	let [newest, answered, older, working] = [0, 0, 0, WRITERS];
	const countUp = (): void => {
		const known = newest;
		const { value } = update(measuring, (old) => {
			const count = (old as number | undefined) ?? 0;
			if (count < known) older += 1;
			return count + 1;
		});
		answered += 1;
		newest = math.max(newest, value as number);
	};
	for (let writer = 1; writer <= WRITERS; writer++) {
		platform.task.spawn(() => {
			pcall(() => {
				for (let turn = 1; turn <= TURNS; turn++) {
					// Now this server has a copy in its read cache.
					store.GetAsync(key);
					countUp();
				}
			});
			working -= 1;
		});
	}
	while (working > 0) platform.task.wait(0.1);
	// While others write, the copy that is one write old may be newer than what this server knew.
	for (let turn = 1; turn <= TURNS; turn++) countUp();
	return `${answered} updates count to ${show(read(measuring))}, ${older} saw an older copy`;
}

function versionOfSameHour({ store, key }: Measuring): string {
	const first = store.SetAsync(key, 1);
	store.SetAsync(key, 2);
	return show(store.GetVersionAsync(key, first)[0]);
}

function tombstone({ store, key }: Measuring): string {
	store.SetAsync(key, 1);
	const [before] = store.RemoveAsync(key);
	const versions = store.ListVersionsAsync(key, Enum.SortDirection.Descending).GetCurrentPage();
	const { IsDeleted, Version } = versions[0];
	return `answers ${show(before)}, deleted ${IsDeleted}, reads ${show(store.GetVersionAsync(key, Version)[0])}`;
}

function leftOut({ store, key }: Measuring): string {
	store.UpdateAsync(key, () => $tuple(1, [7], { a: "b" }));
	const [, info] = store.UpdateAsync(key, () => $tuple(2));
	return `${show(info!.GetUserIds())} and ${show(info!.GetMetadata())}`;
}

function tableInMetadata({ store, key }: Measuring): string {
	const [, info] = store.UpdateAsync(key, () => $tuple(1, [], { a: { b: 1 } }));
	return show(info!.GetMetadata());
}

function ties({ key }: Measuring): string {
	const ordered = DataStoreService.GetOrderedDataStore(STORE_NAME);
	const keys = ["a", "b", "c", "d"].map((each) => key + each);
	for (const each of keys) ordered.SetAsync(each, 5);
	const [up, down] = [true, false].map((isAscending) =>
		(ordered.GetSortedAsync(isAscending, 10).GetCurrentPage() as Array<{ key: string }>).map((entry) => entry.key),
	);
	for (const each of keys) ordered.RemoveAsync(each);
	return up.every((each, index) => each === down[down.size() - 1 - index]) ? "the exact reverse" : "another order";
}

/** The facts about DataStores on which the emulator relies. */
export const dataStoreFacts: ReadonlyArray<Fact> = [
	// The first one, before the others have written.
	{ what: "A new server may write at once", expected: "600 or more", measure: writesAtOnce },
	{ what: "A call of a data store takes", expected: [0.3, 0.6], measure: callSeconds },
	{
		what: "A transform that throws",
		expected: "answers nil after 1 run, keeps 1",
		measure: broken(() => error("thrown on purpose: the live check measures what becomes of it", 0)),
	},
	{
		what: "A transform that yields",
		expected: "answers nil after 1 run, keeps 1",
		measure: (measuring) => broken(() => measuring.platform.task.wait())(measuring),
	},
	{
		what: "A transform that returns nil",
		expected: "answers nil after 1 run, keeps 1",
		measure: broken(() => undefined),
	},
	{
		what: "Four writers count one key up, then one alone",
		expected: "25 updates count to 25, 0 saw an older copy",
		measure: counting,
	},
	{
		what: TWO_WRITES,
		expected: SIDE_BY_SIDE,
		measure: ({ platform, store, key }) => twoWrites(platform, store, key),
	},
	{ what: "User ids and metadata that an update leaves out", expected: "{} and {}", measure: leftOut },
	{ what: "A table in the metadata", expected: `{["a"] = {["b"] = 1}}`, measure: tableInMetadata },
	{ what: "NaN and infinity are stored as", expected: "{[1] = nan, [2] = inf}", measure: stored([0 / 0, math.huge]) },
	{
		what: "A list with a name in it is stored as",
		expected: "{[1] = 1, [2] = 2}",
		measure: stored(new Map<unknown, unknown>([[1, 1], [2, 2], ["x", 3]])), // prettier-ignore
	},
	{
		what: "A list with a gap is stored as",
		expected: "{[1] = 1}",
		measure: stored(new Map([[1, 1], [3, 3]])), // prettier-ignore
	},
	{
		// Unlike the last one, it has the length 3.
		what: "The list {1, nil, 3} is stored as",
		expected: "{[1] = 1, [3] = 3}",
		measure: stored([1, undefined, 3]),
	},
	{
		what: "A key tagged with test player -1",
		expected: "works",
		measure: ({ store, key }) => fails(() => store.UpdateAsync(key, () => $tuple(1, [-1]))),
	},
	{ what: "The number 2.5 as a key is stored as", expected: `{["2"] = 1}`, measure: stored(new Map([[2.5, 1]])) },
	{
		what: "A boolean as a key",
		expected: "fails",
		measure: ({ store, key }) => fails(() => store.SetAsync(key, new Map([[true, 1]]))),
	},
	{ what: "A buffer is stored as", expected: `a buffer "abc"`, measure: stored(buffer.fromstring("abc")) },
	{
		what: "SetAsync without a value",
		expected: "fails",
		measure: ({ store, key }) => fails(() => store.SetAsync(key)),
	},
	{
		what: "A key of 51 bytes",
		expected: "fails",
		measure: ({ store }) => fails(() => store.SetAsync("x".rep(51), 1)),
	},
	{ what: "A version that the next write of its hour replaced reads", expected: "nil", measure: versionOfSameHour },
	{
		what: "A removal, and the version that it leaves",
		expected: "answers 1, deleted true, reads nil",
		measure: tombstone,
	},
	{
		what: "A version id that is none",
		expected: "fails",
		measure: ({ store, key }) => {
			store.SetAsync(key, 1);
			return fails(() => store.GetVersionAsync(key, "none"));
		},
	},
	{
		what: "The store's clock and this server's are apart by",
		expected: [0, 5],
		measure: (measuring) => {
			const { info } = update(measuring, () => 1);
			return math.abs(info!.UpdatedTime / 1000 - measuring.platform.time());
		},
	},
	{ what: "Ties of an ordered store, ascending and descending", expected: "the exact reverse", measure: ties },
];
