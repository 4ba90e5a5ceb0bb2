import type { ExpectedFailure } from "../../../../tools/suite/releasedFailures.ts";

// Read "Released tests" in CONTRIBUTING.md before you add an entry.

/** The specs of the last release that fail on today's code. */
export const EXPECTED_SPEC_FAILURES: ReadonlyArray<ExpectedFailure> = [];

/** The Node tests of the last release that fail on today's code. */
export const EXPECTED_TEST_FAILURES: ReadonlyArray<ExpectedFailure> = [];
