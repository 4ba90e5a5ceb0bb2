import assert from "node:assert/strict";
import { test } from "node:test";
import { makeTestPlace } from "../../../tools/lib/testPlace.ts";
import { checkSoak } from "../../../tools/soak/check.ts";
import { shortPlans } from "../../../tools/soak/plans.ts";

test("nothing that a server holds grows in the other short runs of test:soak", async () => {
	assert.deepEqual(await checkSoak(await makeTestPlace(), shortPlans(1).slice(1)), []);
});
