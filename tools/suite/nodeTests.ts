import { readdirSync } from "node:fs";
import { basename } from "node:path";
import { run } from "node:test";
import { lackedIn } from "../lib/releases.ts";
import { type Failure, skip, step } from "../lib/report.ts";
import { fromRoot } from "../lib/root.ts";
import type { Scope } from "./scope.ts";
import type { Tally } from "./tally.ts";

function countSkip(tally: Tally, name: string, why: string): void {
	const release = lackedIn(why);
	if (release !== undefined) return tally.lack(release, name);
	tally.skipped += 1;
	skip(name, "it cannot run on this computer");
}

/** The files of `tools/test` that are too slow for `npm test`, or need the git history. */
export const LONG_FILES = [
	"commands",
	"declarations",
	"deskLists",
	"durability",
	"failures",
	"kitCompile",
	"layers",
	"limits",
	"live",
	"mutate",
	"operations",
	"scripts",
	"types",
];

/** Runs the tests of the tools themselves (`tools/test/*.test.ts`) with Node's test runner, and counts them. */
export async function runNodeTests(tally: Tally, scope: Scope): Promise<void> {
	const scopeOf = (name: string): Scope => (LONG_FILES.includes(basename(name, ".test.ts")) ? "rest" : "short");
	const files = readdirSync(fromRoot("tools", "test"))
		.filter((name) => name.endsWith(".test.ts") && (scope === "all" || scope === scopeOf(name)))
		.map((name) => fromRoot("tools", "test", name));
	await step(
		"tests of the tools",
		(progress) => runFiles(tally, files, progress),
		(failed) => failed === 0,
	);
}

/** Returns the number of failures. */
function runFiles(tally: Tally, files: Array<string>, progress: (text: string) => void): Promise<number> {
	let passed = 0;
	let failed = 0;
	const fail = (failure: Failure): void => {
		failed += 1;
		tally.fail(failure);
	};
	return new Promise((resolve, reject) => {
		// The loader of this process goes on to the processes of the test files.
		const stream = run({ files, concurrency: 2 });
		// A file is reported as a test of its own name, and a suite besides its tests.
		const isGroup = (data: { name: string; details: { type?: string } }): boolean =>
			files.includes(data.name) || data.details.type === "suite";
		stream.on("test:pass", (data) => {
			if (data.skip !== undefined) countSkip(tally, data.name, String(data.skip));
			if (isGroup(data) || data.skip !== undefined) return;
			passed += 1;
			progress(`${passed} passed`);
		});
		stream.on("test:fail", (data) => {
			const error = data.details.error as Error & { cause?: unknown };
			const cause = error.cause instanceof Error ? (error.cause.stack ?? error.cause.message) : String(error);
			// A group that fails by itself is one that could not even start.
			if (isGroup(data) && failed > 0) return;
			fail({ path: data.file ?? "", name: data.name, message: cause, trace: "" });
		});
		stream.on("error", reject);
		stream.on("end", () => {
			if (passed === 0 && failed === 0) {
				fail({ path: "tools/test", name: "(all)", message: "no test of the tools ran", trace: "" });
			}
			tally.passed += passed;
			resolve(failed);
		});
		stream.resume();
	});
}
