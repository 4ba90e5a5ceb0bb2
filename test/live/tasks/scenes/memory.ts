import { Scene } from "../stage";

/** Two such values and a third of up to 32,000 bytes exceed the quota of an experience without players. */
const [FILLER_BYTES, MOST_BYTES] = [25_000, 32_000];
const ENTRIES = 30;
const LIFE_SECONDS = 60;

/** Fills the quota, once without and once with many small entries. The room that they take shows their overhead. */
export const memory: Scene = {
	title: "MemoryStore's quota",
	requests: 0,
	a: (stage) => {
		const map = stage.platform.memoryStores.GetHashMap("quota");
		const answers = [1, 2].map((value) => tostring(map.SetAsync("twice", value, LIFE_SECONDS)));
		stage.found.fact("A map's SetAsync answers, at a new key and at an old one", answers.join(", "));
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
		const overhead = isExact ? (before - after) / ENTRIES - 3 : undefined;
		stage.found.figure("A map's entry takes, beyond its key and value", overhead, "bytes");
	},
};
