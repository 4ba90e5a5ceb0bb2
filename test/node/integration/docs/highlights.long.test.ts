import assert from "node:assert/strict";
import { test } from "node:test";
import { HIGHLIGHTS } from "../../../../tools/scenarios/highlights.ts";
import { makeScenarioPlace } from "../../../../tools/scenarios/place.ts";
import { listCases } from "../../../../tools/scenarios/play.ts";

test("each scenario that npm start prints exists", async () => {
	const known = new Set((await listCases(await makeScenarioPlace())).map(({ id }) => id));
	const missing = HIGHLIGHTS.map(({ id }) => id).filter((id) => !known.has(id));
	assert.deepEqual(missing, []);
});
