import { test } from "node:test";
import { isInHistory, lackOf, LAST_RELEASE } from "../../../../tools/lib/releases.ts";
import { checkFailures } from "../../../../tools/suite/releasedFailures.ts";
import { runReleasedTests } from "../../../../tools/suite/releasedTests.ts";
import { tempFolder } from "../../support/tempFolder.ts";
import { EXPECTED_TEST_FAILURES } from "./expectedFailures.ts";

test(`the edited Node tests and samples of ${LAST_RELEASE} pass on today's code, except for the listed ones`, async (t) => {
	if (!(await isInHistory(LAST_RELEASE))) return t.skip(lackOf(LAST_RELEASE));
	// With this variable, `node:test` would refuse to start files from within a test.
	delete process.env.NODE_TEST_CONTEXT;
	checkFailures(await runReleasedTests(LAST_RELEASE, tempFolder()), EXPECTED_TEST_FAILURES);
});
