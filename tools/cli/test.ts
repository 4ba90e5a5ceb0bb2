import { availableParallelism } from "node:os";
import { checkCostTable } from "../bench/check.ts";
import { checkCloudRun } from "../cloud/check.ts";
import { checkDesk } from "../cloud/checkDesk.ts";
import { checkReleasedExample } from "../compat/examples.ts";
import { runSpecs } from "../host/runSpecs.ts";
import { checkDocCode } from "../docs/check.ts";
import { checkImpatientPlayer } from "../docs/impatient.ts";
import { checkPictures } from "../docs/picture.ts";
import { checkFormat, checkToolTypes, lint } from "../lib/checks.ts";
import { compilePackage } from "../lib/compile.ts";
import { checkConsumer } from "../lib/consumer.ts";
import { checkExample } from "../lib/example.ts";
import { textOf } from "../lib/failure.ts";
import { checkLivePlace } from "../lib/livePlace.ts";
import { runNodeTests } from "../lib/nodeTests.ts";
import { whilePacked } from "../lib/packedGame.ts";
import { RELEASES } from "../lib/releases.ts";
import { type Failure, note, print, printFailures, step } from "../lib/report.ts";
import { checkStudioScript } from "../lib/studio.ts";
import { checkLuau } from "../release/checkLuau.ts";
import { makeSpecPlace, sourceOf } from "../lib/testPlace.ts";

// `npm test` checks everything; `npm test -- <words>` runs only the specs whose path holds all of the words. With --times,
// it tells how long each spec file took.
const TIMES = "--times";
const words = process.argv.slice(2).flatMap((word) => (word === TIMES ? [] : [word.toLowerCase()]));
const isPartial = words.length > 0;

let passed = 0;
const failures: Array<Failure> = [];

/** A step that counts as one test. Answers whether it went well. */
async function check(title: string, work: (progress: (text: string) => void) => Promise<void>): Promise<boolean> {
	try {
		await step(title, work);
		passed += 1;
		return true;
	} catch (error) {
		failures.push({ path: "", name: title, message: textOf(error), trace: "" });
		return false;
	}
}

/** A step without a count of its own: only its failure counts. Answers what it came to, undefined where it failed. */
async function guard<R>(title: string, work: () => Promise<R>): Promise<R | undefined> {
	try {
		return await work();
	} catch (error) {
		failures.push({ path: "", name: title, message: textOf(error), trace: "" });
		return undefined;
	}
}

async function specs(place: string): Promise<void> {
	const run = await step("specs", (progress) =>
		runSpecs({
			place,
			accepts: (path) => words.every((word) => sourceOf(path).toLowerCase().includes(word)),
			workers: Math.min(2, availableParallelism()),
			limitSeconds: Number(process.env.BATON_SPEC_SECONDS ?? 120),
			onLog: (text, isWarning) => {
				note(isWarning ? `warning: ${text}` : text);
			},
			onProgress: (done, total, path) => {
				progress(`${done}/${total} ${sourceOf(path)}`);
			},
		}),
	);
	passed += run.passed;
	failures.push(...run.failures.map((failure) => ({ ...failure, path: sourceOf(failure.path) })));
	if (run.skipped > 0) note(`${run.skipped} specs are skipped`);
	if (process.argv.includes(TIMES)) {
		for (const { path, seconds } of run.times) note(`${seconds.toFixed(1).padStart(6)} s  ${sourceOf(path)}`);
	}
	for (const { name, seconds } of run.slowest) if (seconds > 5) note(`slow: ${seconds.toFixed(1)} s ${name}`);
}

/** The test place, once it is built; undefined where that failed. */
const placeReady = guard("test place", makeSpecPlace);

async function specLane(): Promise<void> {
	const place = await placeReady;
	if (place !== undefined) await guard("specs", () => specs(place));
}

/** What needs the test place beside the specs. */
async function placeLane(): Promise<void> {
	const testPlace = await placeReady;
	if (isPartial || testPlace === undefined) return;
	await check("cost tables of the docs", (progress) => checkCostTable(testPlace, progress));
	await check("picture of a crash", () => checkPictures(testPlace));
	await check("Studio script", checkStudioScript);
	await check("live check", async () => {
		await checkLivePlace();
	});
	await check("specs by way of Open Cloud's double", () => checkCloudRun(testPlace));
	await check("the desk, as it is published", checkDesk);
	if (!(await check("compile the package", compilePackage))) return;
	await check("Luau games", () => checkLuau(testPlace));
	await guard("packed games", () =>
		whilePacked(async (packed) => {
			await check("consumer", (progress) => checkConsumer(packed, testPlace, progress));
			await check("example", (progress) => checkExample(packed, progress));
			await check("examples with an impatient player", (progress) => checkImpatientPlayer(packed, progress));
			for (const release of RELEASES) {
				await check(`example of ${release}`, (progress) => checkReleasedExample(release, packed, progress));
			}
		}, testPlace),
	);
}

async function toolLane(): Promise<void> {
	if (isPartial) return;
	await check("lint", lint);
	await check("format", checkFormat);
	await check("types of the tools and the page", checkToolTypes);
	await check("code in the documentation", checkDocCode);
	await guard("tests of the tools", async () => {
		const run = await step("tests of the tools", runNodeTests);
		passed += run.passed;
		failures.push(...run.failures);
	});
	await placeLane();
}

// The specs take longest, on both cores. Everything else is done beside them.
await Promise.all([specLane(), toolLane()]);

printFailures(failures);
print(`${passed} passed, ${failures.length} failed`);
process.exitCode = failures.length > 0 ? 1 : 0;
