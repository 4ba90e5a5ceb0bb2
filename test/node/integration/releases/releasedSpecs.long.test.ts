import assert from "node:assert/strict";
import { test } from "node:test";
import { compileReleases, lackOf, LAST_RELEASE } from "../../../../tools/lib/releases.ts";
import { checkFailures } from "../../../../tools/suite/releasedFailures.ts";
import { runReleasedSpecs } from "../../../../tools/suite/releasedSpecs.ts";
import { EXPECTED_SPEC_FAILURES } from "./expectedFailures.ts";

test(`the specs of ${LAST_RELEASE} pass on today's code, except for the listed ones`, async (t) => {
	const [missing] = await compileReleases();
	if (missing !== undefined) return t.skip(lackOf(missing));
	const run = await runReleasedSpecs(LAST_RELEASE);
	checkFailures(run, EXPECTED_SPEC_FAILURES);
	// Today's runner selects the short specs, so an edit there could leave them all out.
	assert.ok(run.passed > 3000, `only ${run.passed} released specs have passed`);
});
