import type { ExpectedFailure } from "../../../../tools/suite/releasedSpecs.ts";

/** The specs of the last release that fail on today's `src`. Read CONTRIBUTING.md before you add one. */
export const EXPECTED_FAILURES: ReadonlyArray<ExpectedFailure> = [];
