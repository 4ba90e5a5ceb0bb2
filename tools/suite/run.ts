import { compileEditedTests, compilePackage, compileTests } from "../lib/compile.ts";
import { StepFailure } from "../lib/failure.ts";
import { logProgress, print, printFailures, step } from "../lib/report.ts";
import { makeSpecPlace } from "../lib/testPlace.ts";
import { finish } from "./finish.ts";
import { checkAreas } from "./leftOut.ts";
import { runNodeTests } from "./nodeTests.ts";
import { checkSpecs, type Selection, selectionOf } from "./specs.ts";
import { Tally } from "./tally.ts";
import { filesMatching, nodeFilesOf, type Scope, usesBuilds } from "./testFiles.ts";

/** How many files the slow suites list with their times. */
const SLOWEST_FILES = 20;
/** The file of `tools/host/luau` that chooses the specs that a scope leaves out. */
const LEAVES_OUT = { short: "quick", rest: "rest", all: undefined };

async function runSelected(tally: Tally, selection: Selection): Promise<void> {
	const { words, title } = selection;
	const matching = filesMatching(words);
	const { specs } = matching;
	// A Node test file must run to tell its titles, and many first build something.
	const node = title !== undefined && specs.length > 0 ? [] : matching.node;
	if (specs.length + node.length === 0) {
		const quoted = words.map((word) => `"${word}"`).join(" and ");
		throw new StepFailure(
			`No test file has ${quoted} in its path. The tests are in test/specs and test/node. To select by title, use --title.`,
		);
	}
	const integration = node.filter(usesBuilds);
	// An integration test would discard a partial build.
	const compile = integration.length > 0 ? compileTests : compileEditedTests;
	if (specs.length > 0) await checkSpecs(tally, await makeSpecPlace(compile), selection);
	for (const files of [node.filter((file) => !usesBuilds(file)), integration])
		await runNodeTests(tally, files, { listsTests: true, title });
}

async function runScope(tally: Tally, scope: Scope, selection: Selection): Promise<void> {
	const files = nodeFilesOf(scope);
	const options = { listsTests: selection.tellsTimes };
	const placeReady = tally.guard("test place", makeSpecPlace);
	const specs = tally.guard("specs", async () => {
		const place = await placeReady;
		if (place === undefined) return;
		const results = await checkSpecs(tally, place, { ...selection, leavesOut: LEAVES_OUT[scope] });
		if (scope === "short") checkAreas(tally, results);
	});
	const packageReady = tally.guard("package", () => step("compile the package", compilePackage).then(() => true));
	const integration = tally.guard("integration tests", async () => {
		// Wait for both builds, or the first test would start a second compiler on the same folder.
		if ((await packageReady) && (await placeReady)) await runNodeTests(tally, files.filter(usesBuilds), options);
	});
	const independent = files.filter((file) => !usesBuilds(file));
	await Promise.all([specs, integration, runNodeTests(tally, independent, options)]);
}

/** Runs the tests of a scope. If `args` has words or a title, runs instead the tests that those select. */
export async function runSuite(scope: Scope, args: ReadonlyArray<string>): Promise<void> {
	const selection = selectionOf(args);
	const isSelected = selection.words.length > 0 || selection.title !== undefined;
	const tally = new Tally({ onFailures: printFailures });
	logProgress();
	await tally.guard("tests", () => (isSelected ? runSelected(tally, selection) : runScope(tally, scope, selection)));
	finish(tally, selection.tellsTimes ? Infinity : scope === "short" || isSelected ? 0 : SLOWEST_FILES);
	if (scope === "short" && !isSelected) print("npm run test:all also runs the slow tests, lint and format.");
}

/** Runs one Node test file as a command, or only its tests whose title contains `title`. Returns whether all passed. */
export async function runTestFile(file: string, title?: string): Promise<boolean> {
	const tally = new Tally({ onFailures: printFailures });
	logProgress();
	await runNodeTests(tally, [file], { listsTests: true, title });
	finish(tally);
	return tally.failures().length === 0;
}
