import { compileEditedTests, compilePackage, compileTests } from "../lib/compile.ts";
import { StepFailure } from "../lib/failure.ts";
import { compileReleases, type Release, unbuiltReleases } from "../lib/releases.ts";
import { logProgress, print, printFailures, step } from "../lib/report.ts";
import { makePlaceWithReleases, makeTestPlace } from "../lib/testPlace.ts";
import { readDeferred, writeDeferred } from "./deferred.ts";
import { finish } from "./finish.ts";
import { checkAreas } from "./leftOut.ts";
import { runNodeTests } from "./nodeTests.ts";
import { type Scope, SCOPE_VARIABLE } from "./scope.ts";
import { checkSpecs, type Selection, selectionOf } from "./specs.ts";
import { Tally } from "./tally.ts";
import { filesMatching, nodeFilesOf, onlyReadsBuilds, titlesOf, usesBuilds } from "./testFiles.ts";

/** How many files the slow suites list with their times. */
const SLOWEST_FILES = 20;

/**
 * Runs the selected specs, and compiles only the releases that they ask for, since each takes half a minute. A spec
 * ends at the first release that it lacks, so one that needs several takes several passes.
 */
async function runSelectedSpecs(tally: Tally, selection: Selection, compile: () => Promise<void>): Promise<void> {
	const outsideHistory = new Set<Release>();
	for (let pass = selection; ;) {
		const deferred = new Map<string, Release>();
		const defer = (name: string, release: Release, file: string): unknown =>
			outsideHistory.has(release) ? tally.lack(release, file) : deferred.set(name, release);
		await checkSpecs(tally, await makeTestPlace(compile), unbuiltReleases(), { ...pass, defer });
		if (deferred.size === 0) return;
		for (const release of await compileReleases([...new Set(deferred.values())])) outsideHistory.add(release);
		pass = { ...selection, leavesOut: "deferred", deferred: [...deferred.keys()] };
	}
}

async function runSelected(tally: Tally, selection: Selection): Promise<void> {
	const { specs, node } = filesMatching(selection.words);
	if (specs.length + node.length === 0) {
		const words = selection.words.map((word) => `"${word}"`).join(" and ");
		throw new StepFailure(`No test file has ${words} in its path. The tests are in test/specs and test/node.`);
	}
	const integration = node.filter(usesBuilds);
	// An integration test would discard a partial build.
	const compile = integration.length > 0 ? compileTests : compileEditedTests;
	if (specs.length > 0) await runSelectedSpecs(tally, selection, compile);
	for (const files of [node.filter((file) => !usesBuilds(file)), integration])
		await runNodeTests(tally, files, { listsTests: true });
}

async function runSpecsOf(tally: Tally, scope: Scope, place: string, selection: Selection): Promise<void> {
	if (scope !== "short") {
		await checkSpecs(tally, place, unbuiltReleases(), selection);
		return;
	}
	const deferred: Array<string> = [];
	const defer = (name: string) => deferred.push(name);
	const results = await checkSpecs(tally, place, unbuiltReleases(), { ...selection, leavesOut: "quick", defer });
	writeDeferred(deferred);
	checkAreas(tally, results);
}

async function runScope(tally: Tally, scope: Scope, selection: Selection): Promise<void> {
	process.env[SCOPE_VARIABLE] = scope;
	const rest = scope === "rest" ? { leavesOut: "rest", deferred: readDeferred() } : {};
	const files = nodeFilesOf(scope);
	const options = { listsTests: selection.tellsTimes, titles: titlesOf(scope) };
	const placeReady = tally.guard("test place", async () =>
		scope === "short" ? makeTestPlace() : (await makePlaceWithReleases()).place,
	);
	const specs = tally.guard("specs", async () => {
		const place = await placeReady;
		if (place !== undefined) await runSpecsOf(tally, scope, place, { ...selection, ...rest });
	});
	const packageReady = tally.guard("package", () => step("compile the package", compilePackage).then(() => true));
	const runIntegration = (selected: ReadonlyArray<string>): Promise<void> =>
		tally.guard("integration tests", async () => {
			// Wait for both builds, or the first test would start a second compiler on the same folder.
			if ((await packageReady) && (await placeReady)) await runNodeTests(tally, selected, options);
		});
	const independent = files.filter((file) => !usesBuilds(file));
	await Promise.all([
		// This overlaps the last integration tests, which run one at a time and would leave cores idle.
		specs.then(() => runIntegration(files.filter(onlyReadsBuilds))),
		runIntegration(files.filter((file) => usesBuilds(file) && !onlyReadsBuilds(file))),
		runNodeTests(tally, independent, options),
	]);
}

/** Runs the tests of a scope. If `args` has words, runs instead all tests of the files whose path contains every word. */
export async function runSuite(scope: Scope, args: ReadonlyArray<string>): Promise<void> {
	const selection = selectionOf(args);
	const hasWords = selection.words.length > 0;
	const tally = new Tally({ onFailures: printFailures });
	logProgress();
	await tally.guard("tests", () => (hasWords ? runSelected(tally, selection) : runScope(tally, scope, selection)));
	finish(tally, selection.tellsTimes ? Infinity : scope === "short" || hasWords ? 0 : SLOWEST_FILES);
	if (scope === "short" && !hasWords) print("npm run test:all also runs the slow tests, lint and format.");
}

/** Runs one Node test file as a command, or only its tests whose title contains `title`. Returns whether all passed. */
export async function runTestFile(file: string, title?: string): Promise<boolean> {
	const tally = new Tally({ onFailures: printFailures });
	logProgress();
	await runNodeTests(tally, [file], { listsTests: true, titles: { [file]: title } });
	finish(tally);
	return tally.failures().length === 0;
}
