import { existsSync, mkdirSync, readdirSync, realpathSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { copyFolder } from "../../kit/host/copyFolder.js";
import { compilePackage } from "../lib/compile.ts";
import { StepFailure } from "../lib/failure.ts";
import { runProgram } from "../lib/process.ts";
import type { Release } from "../lib/releases.ts";
import type { Failure } from "../lib/report.ts";
import { fromRoot } from "../lib/root.ts";
import { makeTestPlace } from "../lib/testPlace.ts";
import { withCurrentLinks } from "./moves.ts";
import { runNodeTests } from "./nodeTests.ts";
import { isWithin, ReleasedEdits } from "./releasedEdits.ts";
import type { ReleasedRun } from "./releasedFailures.ts";
import { editedTests, RELEASED_PATHS } from "./releasedSelection.ts";
import { Tally } from "./tally.ts";

async function git(...args: ReadonlyArray<string>): Promise<string> {
	const { code, output } = await runProgram("git", args);
	if (code !== 0) throw new StepFailure(`git ${args.join(" ")} has failed`, output);
	return output;
}

/** Gives `folder` the installed packages. It must not share their `.cache`, which says whose builds are current. */
function linkPackages(folder: string): void {
	mkdirSync(join(folder, "node_modules"));
	for (const name of readdirSync(fromRoot("node_modules")).filter((each) => !each.startsWith("."))) {
		const [source, target] = [fromRoot("node_modules", name), join(folder, "node_modules", name)];
		// roblox-ts does not resolve a linked package.
		if (name === "@rbxts") copyFolder(source, target);
		else symlinkSync(source, target, "junction");
	}
}

/** Fills `folder` with a copy of the working tree that has a release's Node tests, sample games and manual. */
async function copyWithReleasedTests(edits: ReleasedEdits, folder: string): Promise<void> {
	await Promise.all([makeTestPlace(), compilePackage()]);
	const current = (await git("ls-files", "-z", "--cached", "--others", "--exclude-standard"))
		.split("\0")
		.filter((file) => file !== "" && !isWithin(file, RELEASED_PATHS) && existsSync(fromRoot(file)));
	// With today's builds, the incremental compiler has nothing to emit.
	for (const path of [...current, "out", "build/test", "build/engine"])
		copyFolder(fromRoot(path), join(folder, path));
	for (const file of edits.files.filter((each) => isWithin(each, RELEASED_PATHS)))
		copyFolder(join(edits.folder, file), join(folder, file));
	for (const file of edits.files.filter((each) => isWithin(each, ["test/node"]) && each.endsWith(".ts")))
		writeFileSync(join(folder, file), withCurrentLinks(edits.versionsOf(file).released));
	linkPackages(folder);
	// Some tests read earlier releases from the history.
	writeFileSync(join(folder, ".git"), `gitdir: ${await git("rev-parse", "--absolute-git-dir")}`);
}

/** Splits the failure of a test that ran the kit into the specs that failed, so that one entry excuses only one. */
export function bySpec(failure: Failure): Array<Failure> {
	const specs = failure.message.split(/(?:^|: )✖ /m).slice(1);
	if (specs.length === 0) return [failure];
	return specs.map((message) => ({ ...failure, name: `${failure.name}: ${message.split("\n")[0]}`, message }));
}

/** Runs the released version of each edited Node test against today's code, in the empty folder `scratch`. */
export async function runReleasedTests(release: Release, scratch: string): Promise<ReleasedRun> {
	const edits = await ReleasedEdits.since(release);
	const edited = editedTests(edits);
	const folder = realpathSync(scratch);
	if (edited.length > 0) await copyWithReleasedTests(edits, folder);
	let passed = 0;
	const failures: Array<Failure> = [];
	// One at a time, because the tests share the copy's build folders.
	for (const path of edited) {
		const tally = new Tally({ needsReleases: true });
		await runNodeTests(tally, [join(folder, path)], {});
		passed += tally.passed;
		failures.push(...tally.failures().flatMap((failure) => bySpec({ ...failure, path })));
	}
	return { edited, passed, failures };
}
