import { fillKey, FULL_KEY, FULL_KEY_WRITES } from "../../fullKey";
import { Scene } from "../stage";

export const fullKey: Scene = {
	title: "A key over its throughput",
	requests: FULL_KEY_WRITES,
	a: (stage) => {
		// A call through the stage's cloud would never return once that is cut off, and the cleaning waits for this one.
		const { stored } = stage.cloud;
		stage.fullKey = fillKey(stage.platform, stored.store, stored.note("raw/full"));
		stage.found.fact(FULL_KEY, stage.fullKey.answer);
	},
};
