import { readFileSync } from "node:fs";
import { StepFailure } from "../lib/failure.ts";
import { type Failure, print, printFailures } from "../lib/report.ts";
import { fromRoot } from "../lib/root.ts";
import type { OpenCloud, TaskEnd } from "./openCloud.ts";

/** The longest that Roblox lets a task run. */
const TASK_SECONDS = 300;
/** The tasks that share the short specs. Roblox runs at most 10 at once for a place. */
const TASKS = 8;

/** What the specs' script returns: see `test/studio/specs.ts`. */
interface Summary {
	readonly passed: number;
	readonly failed: number;
	readonly skipped: number;
	readonly failures: Array<string>;
}

interface Totals {
	readonly passed: number;
	readonly skipped: number;
	readonly failures: Array<Failure>;
}

/** Returns how many tasks run the specs that `words` select. */
export function taskCountOf(words: ReadonlyArray<string>): number {
	return words.length > 0 ? 1 : TASKS;
}

/**
 * The Luau of one task: every `parts`th spec module, from the `part`th on, of those whose path holds all words.
 * Without words it runs only the short specs, as `npm test` does, because the long ones do not fit the tasks' time.
 */
export function scriptOf(words: ReadonlyArray<string>, part: number, parts: number): string {
	const list = words.map((word) => `"${word.toLowerCase()}"`).join(", ");
	const filter = words.length > 0 ? "return nil" : readFileSync(fromRoot("tools/host/luau/quick.luau"), "utf8");
	return [
		`local leavesOut = (function()\n${filter}\nend)()`,
		`local test = game:GetService("ServerScriptService").Baton.test`,
		`local runSpecs = require(test.studio.specs).runSpecs`,
		`return runSpecs(test.specs, { words = { ${list} }, part = ${part}, parts = ${parts}, leavesOut = leavesOut })`,
	].join("\n");
}

function asSummary(value: unknown): Summary | undefined {
	const summary = value as Partial<Summary> | undefined;
	const isSummary = typeof summary?.passed === "number" && typeof summary.failed === "number";
	// Luau's empty table is any of the two in JSON.
	const failures = Array.isArray(summary?.failures) ? summary.failures : [];
	return isSummary
		? { passed: summary.passed, failed: summary.failed, skipped: summary.skipped ?? 0, failures }
		: undefined;
}

/** Runs spec modules of a version of the test place, spread over so many tasks at once. */
export async function runCloudSpecs(
	cloud: Pick<OpenCloud, "run">,
	version: number,
	words: ReadonlyArray<string>,
	parts: number,
	progress: (text: string) => void,
): Promise<Totals> {
	const odd = words.find((word) => !/^[\w./-]+$/.test(word));
	if (odd !== undefined) throw new StepFailure(`"${odd}" is no part of a path`);
	let passed = 0;
	let skipped = 0;
	let ended = 0;
	const failures: Array<Failure> = [];
	const fail = (name: string, message: string, logs: ReadonlyArray<string> = []): void => {
		failures.push({ path: "", name, message, trace: logs.slice(-20).join("\n") });
	};
	const take = (name: string, end: TaskEnd): void => {
		const summary = asSummary(end.results[0]);
		if (end.error !== undefined) return fail(name, end.error, end.logs);
		if (summary === undefined) return fail(name, "the task returned no summary", end.logs);
		passed += summary.passed;
		skipped += summary.skipped;
		for (const text of summary.failures) fail(name, text);
		const untold = summary.failed - summary.failures.length;
		if (untold > 0) fail(name, `${untold} more have failed`);
	};
	const tasks = Array.from({ length: parts }, async (_, index) => {
		const name = `task ${index + 1} of ${parts}`;
		try {
			take(name, await cloud.run(version, scriptOf(words, index + 1, parts), TASK_SECONDS));
		} catch (error) {
			if (!(error instanceof StepFailure)) throw error;
			fail(name, error.message);
		}
		ended += 1;
		progress(`${ended}/${parts} tasks, ${passed} passed`);
	});
	await Promise.all(tasks);
	if (passed + skipped + failures.length === 0) fail("specs", "no spec ran");
	return { passed, skipped, failures };
}

/** Prints the failures and the totals, and sets the exit code. */
export function printTotals({ passed, skipped, failures }: Totals): void {
	printFailures(failures);
	if (skipped > 0) print("The skipped specs need the Node host. npm run test:all runs them.");
	print(`${passed} passed, ${failures.length} failed${skipped > 0 ? `, ${skipped} skipped` : ""}`);
	if (failures.length > 0) process.exitCode = 1;
}
