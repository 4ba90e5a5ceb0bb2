import { test } from "node:test";
import { RESULTS_PAGE, staleTableIn } from "../../../../tools/bench/document.ts";
import { playBench, playReplay } from "../../../../tools/bench/play.ts";
import { benchMarkdown } from "../../../../tools/bench/show.ts";
import { makeTestPlace } from "../../../../tools/lib/testPlace.ts";

const place = await makeTestPlace();

test("the cost tables in the docs match the benchmark", async () => {
	for (const [what, play] of [
		["the replay", playReplay],
		["the requests and waits", playBench],
	] as const) {
		const tables = benchMarkdown(await play(place, { seed: 1, onProgress: () => {}, onLog: () => {} }));
		const problem = staleTableIn(RESULTS_PAGE, what, tables);
		if (problem !== undefined) throw new Error(problem);
	}
});
