import type { ExpectedFailure } from "../../../../tools/suite/releasedFailures.ts";

// Read "Released tests" in CONTRIBUTING.md before you add an entry.

const COVERAGE = "test/node/integration/kit/chaosCoverage.long.test.ts";

/** The specs of the last release that fail on today's code. */
export const EXPECTED_SPEC_FAILURES: ReadonlyArray<ExpectedFailure> = [];

/** The Node tests of the last release that fail on today's code. */
export const EXPECTED_TEST_FAILURES: ReadonlyArray<ExpectedFailure> = [
	...[
		"a player uses prompts, click detectors and parts by name, path or instance",
		"dataOf reveals the remotes that change nothing, despite passive income and yields",
	].map((spec): ExpectedFailure => ({
		file: COVERAGE,
		spec,
		asserts: "wording",
		why: "The last line claimed that no handler was left out, and now counts what was reached.",
	})),
	{
		file: COVERAGE,
		spec: "trigger explains a target that it cannot use",
		asserts: "wrong result",
		why: "A name that several clones share failed the search of a correct game, although the summary printed it.",
	},
];
