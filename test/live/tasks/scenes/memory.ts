import { HashMap } from "../../../../src/platform/platform";
import { MEMORY_VALUES, roundTrip } from "../../facts/valueFacts";
import { retried } from "../retried";
import { Scene, Stage } from "../stage";

/** Two such values and a third of up to 32,000 bytes exceed the quota of an experience without players. */
const [FILLER_BYTES, MOST_BYTES] = [25_000, 32_000];
const ENTRIES = 30;
const LIFE_SECONDS = 60;
/** Roblox may enforce the quota late, so up to this many values are written, a second apart. */
const MAX_FILLERS = 8;

/** Returns "succeeds", or the name of the limit that rejects the call, or any other error's text. Yields. */
function outcomeOf(call: () => unknown): string {
	const [isOk, cause] = pcall(call);
	const text = tostring(cause);
	return isOk ? "succeeds" : tostring(text.match("%a+OverLimit")[0] ?? text.match("RequestThrottled")[0] ?? text);
}

export const memoryValues: Scene = {
	title: "MemoryStore's values",
	requests: 0,
	a: ({ platform, found }) => {
		const map = platform.memoryStores.GetHashMap("values");
		const answers = [1, 2].map((value) => tostring(map.SetAsync("twice", value, LIFE_SECONDS)));
		found.fact("A map's SetAsync answers, at a new key and at an old one", answers.join(", "));
		for (const [what, value] of MEMORY_VALUES) {
			const [, result] = pcall(() => retried(() => roundTrip(map, "value", value)));
			found.fact(`MemoryStore returns ${what}`, tostring(result));
		}
	},
};

/** While MemoryStore is full, proving a crash needs the error `MemoryOverLimit`, and heartbeats must still succeed. */
export const fullMemory: Scene = {
	title: "A full MemoryStore",
	requests: 0,
	a: ({ platform, found }) => {
		const map = platform.memoryStores.GetHashMap("full");
		const filler = "x".rep(MOST_BYTES);
		map.SetAsync("heartbeat", 1, LIFE_SECONDS);
		let [count, first] = [0, "succeeds"];
		while (first === "succeeds" && count < MAX_FILLERS) {
			if (++count > 3) task.wait(1);
			first = outcomeOf(() => map.SetAsync(`filler${count}`, filler, LIFE_SECONDS));
		}
		const report = (what: string, value: string): void =>
			found.fact(`In a full MemoryStore, ${what}`, first === "succeeds" ? undefined : value);
		report("the first error", first);
		report(
			"an update of a new key",
			outcomeOf(() => map.UpdateAsync("filler0", () => filler, LIFE_SECONDS)),
		);
		report(
			"a heartbeat",
			outcomeOf(() => map.SetAsync("heartbeat", 2, LIFE_SECONDS)),
		);
		// If removals are throttled too, the entries expire.
		for (let index = 0; index <= count; index++) pcall(() => map.RemoveAsync(`filler${index}`));
	},
};

/** Fills the quota, once without and once with many small entries. The room that they take shows their overhead. */
function entryOverhead(stage: Stage, map: HashMap): number | undefined {
	const fits = (key: string, bytes: number): boolean => {
		const [fine, cause] = pcall(() => map.SetAsync(key, "x".rep(bytes), LIFE_SECONDS));
		if (fine || tostring(cause).find("TotalMemoryOverLimit")[0] !== undefined) return fine;
		error(cause, 0);
	};
	/** The longest value that still fits. Only values that grow are refused, and `low` only grows. */
	const room = (): number => {
		let [low, high] = [0, MOST_BYTES + 1];
		while (high - low > 1) {
			const middle = math.floor((low + high) / 2);
			if (fits("rest", middle)) low = middle;
			else high = middle;
		}
		map.RemoveAsync("rest");
		return low;
	};
	const fillers = ["first", "second"];
	for (const key of fillers) fits(key, FILLER_BYTES);
	const before = room();
	// A key of two digits, and one digit as the value.
	stage.together(ENTRIES, (index) => map.SetAsync(`${10 + index}`, 1, LIFE_SECONDS));
	const after = room();
	for (const key of fillers) map.RemoveAsync(key);
	// A quota that is enforced late shows as all room or none.
	const isExact = before < MOST_BYTES && after > 0 && after < before;
	return isExact ? (before - after) / ENTRIES - 3 : undefined;
}

export const memory: Scene = {
	title: "MemoryStore's quota",
	requests: 0,
	a: (stage) => {
		const map = stage.platform.memoryStores.GetHashMap("quota");
		let overhead: number | undefined;
		const outcome = outcomeOf(() => (overhead = entryOverhead(stage, map)));
		// A throttled call does not show whether its value would fit, so the overhead stays unknown.
		if (outcome !== "succeeds" && outcome !== "RequestThrottled") error(outcome, 0);
		stage.found.figure("A map's entry takes, beyond its key and value", overhead, "bytes");
	},
};
