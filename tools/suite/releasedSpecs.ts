import { rmSync } from "node:fs";
import { join } from "node:path";
import { copyFolder } from "../../kit/host/copyFolder.js";
import { buildPlace } from "../../kit/host/rojo.js";
import { runSpecs, type SpecRun } from "../host/runSpecs.ts";
import { buildOnce } from "../lib/buildOnce.ts";
import { compileTestsOf, type Release } from "../lib/releases.ts";
import { fromRoot } from "../lib/root.ts";
import { makeSpecPlace, sourceOf } from "../lib/testPlace.ts";
import { addOldNames } from "./moves.ts";
import { isWithin, ReleasedEdits } from "./releasedEdits.ts";
import type { ReleasedRun } from "./releasedFailures.ts";
import { SCOPE_VARIABLE } from "./scope.ts";
import { specLimits } from "./specs.ts";

/** The folders with specs and their helpers. */
const TEST_CODE = ["test", "scenarios", "bench"];
/** The specs that test the kit itself. All others only use its emulator, and so keep the released one. */
const KIT_SPECS = ["test/specs/kit", "test/specs/cloud", "test/specs/conformance"];

/** Returns a folder with the Rojo project of a release's test place. It is compiled once for a checkout. */
async function projectOf(release: Release): Promise<string> {
	const project = fromRoot("build", "released", release);
	await buildOnce(project, async (folder, output) => {
		await compileTestsOf(release, folder);
		for (const path of ["test.project.json", "build/test", "include", "node_modules"])
			copyFolder(join(folder, path), join(output, path));
	});
	return project;
}

/** Builds a copy of a released project, in which today's build replaces the given folders. */
async function placeWith(project: string, folders: ReadonlyArray<string>, edits: ReleasedEdits): Promise<string> {
	const copy = `${project}-${folders.join("-")}`;
	const replaced = ["build/earlier", ...folders.map((folder) => `build/test/${folder}`)];
	rmSync(copy, { recursive: true, force: true });
	copyFolder(project, copy, { filter: (source) => !replaced.some((path) => source === join(project, path)) });
	for (const path of replaced) copyFolder(fromRoot(path), join(copy, path));
	const modules = edits.files.filter((file) => isWithin(file, folders));
	addOldNames(join(copy, "build", "test"), modules);
	const place = join(copy, "test.rbxlx");
	await buildPlace(join(copy, "test.project.json"), place);
	return place;
}

/** Returns the released spec files that are, or import, one of `modules`. */
function specsUsing(edits: ReleasedEdits, modules: ReadonlyArray<string>): Array<string> {
	return edits.files
		.filter((file) => isWithin(file, ["test/specs"]) && file.endsWith(".spec.ts"))
		.filter((spec) => [...edits.modulesOf(spec)].some((module) => modules.includes(module)));
}

/** Returns the released spec files that were edited, or that import an edited helper. */
export function editedSpecs(edits: ReleasedEdits): Array<string> {
	return specsUsing(edits, edits.editedWithin(TEST_CODE));
}

/**
 * Runs a release's specs against today's code: all specs of the edited files, and the short specs of those with
 * other names or wording, or a changed emulator. Any other file compiles to the code that today's suite runs.
 */
export async function runReleasedSpecs(release: Release): Promise<ReleasedRun> {
	const [project, edits] = await Promise.all([projectOf(release), ReleasedEdits.since(release), makeSpecPlace()]);
	const edited = editedSpecs(edits);
	const runs: Array<SpecRun> = [];
	const run = async (files: Array<string>, folders: Array<string>, leavesOut?: string): Promise<void> => {
		if (files.length === 0) return;
		const accepts = (path: string): boolean => files.includes(sourceOf(path));
		const place = await placeWith(project, folders, edits);
		runs.push(await runSpecs({ ...specLimits(), place, accepts, leavesOut }));
	};
	const ofKit = edited.filter((file) => isWithin(file, KIT_SPECS));
	const ofLibrary = edited.filter((file) => !ofKit.includes(file));
	const changed = specsUsing(edits, edits.changedWithin([...TEST_CODE, "kit"]));
	const unedited = changed.filter((file) => !edited.includes(file));
	await run(ofLibrary, ["src", "admin"], process.env[SCOPE_VARIABLE] === "rest" ? "laterSeeds" : undefined);
	await run(ofKit, ["src", "admin", "kit"]);
	await run(unedited, ["src", "admin"], "quick");
	return {
		edited,
		passed: runs.reduce((sum, { passed }) => sum + passed, 0),
		failures: runs.flatMap(({ failures }) => failures).map((each) => ({ ...each, path: sourceOf(each.path) })),
	};
}
