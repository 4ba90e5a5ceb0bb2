import { resolve } from "node:path";
import { run } from "node:test";
import type { TestEvent } from "node:test/reporters";
import { step } from "../lib/report.ts";
import { root } from "../lib/root.ts";
import { NodeReport } from "./nodeReport.ts";
import type { Tally } from "./tally.ts";
import { usesBuilds } from "./testFiles.ts";

interface NodeOptions {
	/** Whether to print each test with its duration and output. */
	readonly listsTests?: boolean;
	/** Runs only the tests whose title contains this text, in any case. */
	readonly title?: string;
}

/** Ends a test that hangs. The slowest file takes about five minutes on a busy machine. */
const TIMEOUT_MINUTES = 30;

/** Runs test files on `node:test`, each in its own process, and counts their tests. Returns whether all passed. */
async function runFiles(
	tally: Tally,
	files: ReadonlyArray<string>,
	{ listsTests = false, title }: NodeOptions,
	progress: (text: string) => void,
): Promise<boolean> {
	const paths = files.map((file) => resolve(root, file));
	const literal = title?.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
	// The test processes inherit this process's TypeScript loader.
	const events: AsyncIterable<TestEvent> = run({
		files: paths,
		concurrency: files.some(usesBuilds) ? 1 : 2,
		timeout: TIMEOUT_MINUTES * 60_000,
		testNamePatterns: literal === undefined ? undefined : new RegExp(literal, "i"),
	});
	const report = new NodeReport(tally, paths, { listsTests, progress });
	for await (const event of events) report.add(event);
	return report.end();
}

/** Runs Node test files as one step of a command. Does nothing if there are none. */
export async function runNodeTests(tally: Tally, files: ReadonlyArray<string>, options: NodeOptions): Promise<void> {
	if (files.length === 0) return;
	const title = files.some(usesBuilds) ? "integration tests" : "Node tests";
	await step(
		title,
		(progress) => runFiles(tally, files, options, progress),
		(isPassed) => isPassed,
	);
}
