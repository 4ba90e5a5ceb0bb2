import { rmSync } from "node:fs";
import { join } from "node:path";
import { copyFolder } from "../../kit/host/copyFolder.js";
import { buildPlace } from "../../kit/host/rojo.js";
import { runSpecs, type SpecFailure } from "../host/runSpecs.ts";
import { buildOnce } from "../lib/buildOnce.ts";
import { StepFailure } from "../lib/failure.ts";
import { runProgram } from "../lib/process.ts";
import { compileTestsOf, type Release } from "../lib/releases.ts";
import { fromRoot } from "../lib/root.ts";
import { makeSpecPlace, sourceOf } from "../lib/testPlace.ts";
import { specLimits } from "./specs.ts";

const REASONS = ["wrong result", "wording", "internals"] as const;

/** A spec of the last release that may fail on today's `src`. CONTRIBUTING.md defines the reasons. */
export interface ExpectedFailure {
	readonly file: string;
	/** The spec's full name, as its failure prints it. */
	readonly spec: string;
	readonly asserts: (typeof REASONS)[number];
	/** Why no correct program depends on what the spec asserts. */
	readonly why: string;
}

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

/** Builds a place with a release's specs, helpers and emulator, and today's `src`. */
async function placeOf(release: Release): Promise<string> {
	const [project] = await Promise.all([projectOf(release), makeSpecPlace()]);
	for (const path of ["build/test/src", "build/earlier"]) {
		rmSync(join(project, path), { recursive: true, force: true });
		copyFolder(fromRoot(path), join(project, path));
	}
	const place = join(project, "test.rbxlx");
	await buildPlace(join(project, "test.project.json"), place);
	return place;
}

/** Returns the release's spec files that the working tree has modified, moved or deleted. */
async function editedSince(release: Release): Promise<Set<string>> {
	const flags = ["--name-only", "--no-renames", "--diff-filter=a"];
	const { code, output } = await runProgram("git", ["diff", ...flags, release, "--", "test/specs"]);
	if (code !== 0) throw new StepFailure(`git cannot compare the specs with ${release}`, output);
	return new Set(output.split(/\r?\n/).filter((line) => line.endsWith(".spec.ts")));
}

/**
 * Runs a release's specs against today's `src`: all specs of the files that were edited since, and the short specs
 * of the other files, which an edited helper or emulator could have made pass.
 */
export async function runReleasedSpecs(release: Release): Promise<{ passed: number; failures: Array<SpecFailure> }> {
	const [place, edited] = await Promise.all([placeOf(release), editedSince(release)]);
	const isEdited = (path: string): boolean => edited.has(sourceOf(path));
	const runs = [await runSpecs({ ...specLimits(), place, accepts: (path) => !isEdited(path), leavesOut: "quick" })];
	if (edited.size > 0) runs.push(await runSpecs({ ...specLimits(), place, accepts: isEdited }));
	return { passed: runs.reduce((sum, { passed }) => sum + passed, 0), failures: runs.flatMap((run) => run.failures) };
}

/** Describes each difference between the failures and the expected ones. */
export function mismatchesOf(
	failures: ReadonlyArray<SpecFailure>,
	expected: ReadonlyArray<ExpectedFailure>,
): Array<string> {
	const matches = ({ path, name }: SpecFailure, { file, spec }: ExpectedFailure): boolean =>
		sourceOf(path) === file && name === spec;
	return [
		...failures
			.filter((failure) => !expected.some((entry) => matches(failure, entry)))
			.map(({ path, name, message }) => `${sourceOf(path)}: "${name}" fails: ${message}`),
		...expected
			.filter((entry) => !failures.some((failure) => matches(failure, entry)))
			.map(({ file, spec }) => `${file}: "${spec}" is listed, but does not fail. Remove its entry.`),
		...expected
			.filter(({ asserts, why }) => !REASONS.includes(asserts) || why.trim() === "")
			.map(
				({ file, spec }) => `${file}: "${spec}" needs a why, and one of these reasons: ${REASONS.join(", ")}.`,
			),
	];
}
