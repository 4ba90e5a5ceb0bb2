import { relative, resolve } from "node:path";
import { run } from "node:test";
import type { TestEvent } from "node:test/reporters";
import { stripVTControlCharacters } from "node:util";
import { textOf } from "../lib/failure.ts";
import { lackedIn } from "../lib/releases.ts";
import { note, skip, step } from "../lib/report.ts";
import { root } from "../lib/root.ts";
import type { Tally } from "./tally.ts";
import { usesBuilds } from "./testFiles.ts";

interface NodeOptions {
	/** Whether to print each test with its duration. */
	readonly listsTests?: boolean;
	/** Runs only the tests whose title contains this text, in any case. */
	readonly title?: string;
}

/** The reason with which Node 20 skips the tests that `title` excludes. Later versions omit them. */
const NOT_SELECTED = "test name does not match pattern";
const NODE_FRAMES = /\n +at .*\bnode:.*/g;

/** Formats what a test threw. A `StepFailure` from another process keeps its fields, but not its class. */
function messageOf({ cause, message }: Error): string {
	if (!(cause instanceof Error)) return message;
	if (!("details" in cause)) return textOf(cause).replace(NODE_FRAMES, "");
	return stripVTControlCharacters(`${cause.message}\n${String(cause.details)}`);
}

function countSkip(tally: Tally, name: string, reason: string | boolean): void {
	const release = lackedIn(String(reason));
	if (release !== undefined) return tally.lack(release, name);
	tally.skipped += 1;
	skip(name, typeof reason === "string" ? reason : "it cannot run on this computer");
}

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
		testNamePatterns: literal === undefined ? undefined : new RegExp(literal, "i"),
	});
	const stderr = new Map<string, string>();
	let counted = 0;
	let isPassed = true;
	const fail = (file: string, name: string, message: string): void => {
		isPassed = false;
		tally.fail({ path: relative(root, file), name, message, trace: "" });
	};
	for await (const { type, data } of events) {
		if (type === "test:stdout") note(data.message.trimEnd());
		if (type === "test:stderr") stderr.set(data.file, (stderr.get(data.file) ?? "") + data.message);
		if (type === "test:diagnostic" && data.file !== undefined) note(`  ${data.message}`);
		if (type === "test:dequeue" && paths.includes(data.name)) progress(relative(root, data.name));
		if (type !== "test:pass" && type !== "test:fail") continue;
		const { name, file = root, details } = data;
		if (paths.includes(name)) {
			// Node reports a file itself only if it has no test, or fails outside its tests.
			fail(
				name,
				"(the file)",
				type === "test:pass" ? "no test ran" : (stderr.get(name) ?? messageOf(data.details.error)),
			);
		} else if (type === "test:fail") fail(file, name, messageOf(data.details.error));
		else if (details.type !== "suite" && data.skip !== NOT_SELECTED) {
			counted += 1;
			if (data.skip !== undefined) countSkip(tally, name, data.skip);
			else {
				tally.passed += 1;
				if (listsTests) note(`  ✔ ${name} (${(details.duration_ms / 1000).toFixed(1)} s)`);
			}
		}
	}
	if (isPassed && counted === 0) fail(paths[0]!, "(the file)", "no test ran");
	return isPassed;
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
