import { test } from "node:test";
import { compileReleases, lackOf, LAST_RELEASE } from "../../../../tools/lib/releases.ts";
import { checkFailures } from "../../../../tools/suite/releasedFailures.ts";
import { runReleasedSpecs } from "../../../../tools/suite/releasedSpecs.ts";
import { EXPECTED_SPEC_FAILURES } from "./expectedFailures.ts";

test(`the specs of ${LAST_RELEASE} pass on today's code, except for the listed ones`, async (t) => {
	const [missing] = await compileReleases();
	if (missing !== undefined) return t.skip(lackOf(missing));
	checkFailures(await runReleasedSpecs(LAST_RELEASE), EXPECTED_SPEC_FAILURES);
});
