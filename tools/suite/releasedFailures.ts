import { StepFailure } from "../lib/failure.ts";
import type { Failure } from "../lib/report.ts";

const REASONS = ["wrong result", "wording", "internals"] as const;

/** A spec or Node test of the last release that may fail on today's code. CONTRIBUTING.md defines the reasons. */
export interface ExpectedFailure {
	readonly file: string;
	/** The spec's full name, as its failure prints it. */
	readonly spec: string;
	readonly asserts: (typeof REASONS)[number];
	/** Why no correct program depends on what the spec asserts. */
	readonly why: string;
}

/** The result of running released tests on today's code. Paths start at the repository's top folder. */
export interface ReleasedRun {
	/** The test files that ran in full, because they count as edited. */
	readonly edited: ReadonlyArray<string>;
	readonly passed: number;
	readonly failures: ReadonlyArray<Failure>;
}

/** The names under which the runners report that a whole file or `describe` could not run. */
const WHOLE_FILE = /\((loading the module|describing the specs|running the specs|the file)\)/;

/** Describes each difference between the failures and the expected ones. */
export function mismatchesOf(
	failures: ReadonlyArray<Failure>,
	expected: ReadonlyArray<ExpectedFailure>,
): Array<string> {
	const matches = ({ path, name }: Failure, { file, spec }: ExpectedFailure): boolean =>
		path === file && name === spec;
	return [
		...failures
			.filter((failure) => !expected.some((entry) => matches(failure, entry)))
			.map(({ path, name, message }) => `${path}: "${name}" fails: ${message}`),
		...expected
			.filter((entry) => !failures.some((failure) => matches(failure, entry)))
			.map(({ file, spec }) => `${file}: "${spec}" is listed, but does not fail. Remove its entry.`),
		...expected
			.filter(({ asserts, why }) => !REASONS.includes(asserts) || why.trim() === "")
			.map(
				({ file, spec }) => `${file}: "${spec}" needs a why, and one of these reasons: ${REASONS.join(", ")}.`,
			),
		...expected
			.filter(({ spec }) => WHOLE_FILE.test(spec))
			.map(({ file, spec }) => `${file}: "${spec}" would excuse tests that never ran. Make the file load again.`),
	];
}

/** Prints a run's totals, and throws unless its failures are exactly the expected ones. */
export function checkFailures(
	{ edited, passed, failures }: ReleasedRun,
	expected: ReadonlyArray<ExpectedFailure>,
): void {
	for (const file of edited) console.log(`counts as edited: ${file}`);
	console.log(`${passed} released tests pass, and ${failures.length} fail`);
	const mismatches = mismatchesOf(failures, expected);
	if (mismatches.length === 0) return;
	throw new StepFailure(
		`The failures of the released tests differ from expectedFailures.ts. See "Released tests" in CONTRIBUTING.md.`,
		mismatches.join("\n\n"),
	);
}
