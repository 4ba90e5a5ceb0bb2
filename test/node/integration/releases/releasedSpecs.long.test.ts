import { test } from "node:test";
import { StepFailure } from "../../../../tools/lib/failure.ts";
import { compileReleases, lackOf, LAST_RELEASE } from "../../../../tools/lib/releases.ts";
import { mismatchesOf, runReleasedSpecs } from "../../../../tools/suite/releasedSpecs.ts";
import { EXPECTED_FAILURES } from "./expectedFailures.ts";

test(`the specs of ${LAST_RELEASE} pass on today's src, except for the listed ones`, async (t) => {
	const [missing] = await compileReleases();
	if (missing !== undefined) return t.skip(lackOf(missing));
	const { passed, failures } = await runReleasedSpecs(LAST_RELEASE);
	console.log(`${passed} released specs pass, and ${failures.length} fail`);
	const mismatches = mismatchesOf(failures, EXPECTED_FAILURES);
	if (mismatches.length === 0) return;
	throw new StepFailure(
		`The failures of ${LAST_RELEASE}'s specs differ from expectedFailures.ts. See "Released specs" in CONTRIBUTING.md.`,
		mismatches.join("\n\n"),
	);
});
