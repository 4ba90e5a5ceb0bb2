import { compileEditedTests } from "../lib/compile.ts";
import { unbuiltReleases } from "../lib/releases.ts";
import { logProgress, print, printFailures } from "../lib/report.ts";
import { makePlaceWithReleases, makeTestPlace } from "../lib/testPlace.ts";
import { readDeferred, writeDeferred } from "./deferred.ts";
import { finish } from "./finish.ts";
import { checkAreas, leftOutText } from "./leftOut.ts";
import { LONG_FILES } from "./nodeTests.ts";
import type { Scope } from "./scope.ts";
import { checkSpecs, type Selection, selectionOf } from "./specs.ts";
import { Tally } from "./tally.ts";

/** The steps load compilers and database drivers, which would add seconds to a run of selected specs. */
const loadSteps = () => import("./steps.ts");

async function runSelected(tally: Tally, selection: Selection): Promise<void> {
	// Few specs need an earlier release, and compiling those takes minutes. So the first pass runs without them.
	const deferred: Array<string> = [];
	const defer = (name: string) => deferred.push(name);
	await checkSpecs(tally, await makeTestPlace(compileEditedTests), unbuiltReleases(), { ...selection, defer });
	if (deferred.length === 0) return;
	const { place, missing } = await makePlaceWithReleases(compileEditedTests);
	await checkSpecs(tally, place, missing, { ...selection, leavesOut: "deferred", deferred });
}

async function runShort(tally: Tally, selection: Selection): Promise<void> {
	const placeReady = tally.guard("test place", makeTestPlace);
	const deferred: Array<string> = [];
	const specs = tally.guard("specs", async () => {
		const place = await placeReady;
		if (place === undefined) return undefined;
		const defer = (name: string) => deferred.push(name);
		const results = await checkSpecs(tally, place, unbuiltReleases(), { ...selection, leavesOut: "quick", defer });
		writeDeferred(deferred);
		checkAreas(tally, results);
		return results;
	});
	const { LONG_STEPS, runSteps } = await loadSteps();
	const [results] = await Promise.all([specs, runSteps(tally, "short", placeReady)]);
	print("\nLeft to npm run test:all:");
	if (results !== undefined) print(`- ${leftOutText(results)}`);
	if (deferred.length > 0) print(`- ${deferred.length} specs that need the build of an earlier release`);
	print(`- the slow files of tools/test: ${LONG_FILES.join(", ")}`);
	print(`- ${LONG_STEPS}\n`);
}

async function runLong(tally: Tally, scope: Scope, selection: Selection): Promise<void> {
	const rest = scope === "rest" ? { leavesOut: "rest", deferred: readDeferred() } : {};
	const placeReady = tally.guard("test place", async () => (await makePlaceWithReleases()).place);
	const specs = tally.guard("specs", async () => {
		const place = await placeReady;
		if (place !== undefined) await checkSpecs(tally, place, unbuiltReleases(), { ...selection, ...rest });
	});
	const { runSteps } = await loadSteps();
	await Promise.all([specs, runSteps(tally, scope, placeReady)]);
}

/** Runs the tests of a scope. If `args` has words, runs instead all specs of the files whose path contains every word. */
export async function runSuite(scope: Scope, args: ReadonlyArray<string>): Promise<void> {
	const selection = selectionOf(args);
	const tally = new Tally({ onFailures: printFailures });
	logProgress();
	await tally.guard("tests", () => {
		if (selection.words.length > 0) return runSelected(tally, selection);
		return scope === "short" ? runShort(tally, selection) : runLong(tally, scope, selection);
	});
	finish(tally);
}
