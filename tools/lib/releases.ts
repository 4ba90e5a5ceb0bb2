import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { copyFolder } from "../../kit/host/copyFolder.js";
import { buildOnce } from "./buildOnce.ts";
import { compile } from "./compile.ts";
import { StepFailure } from "./failure.ts";
import { runProgram } from "./process.ts";
import { step } from "./report.ts";
import { fromRoot } from "./root.ts";

/** The commits of the earlier releases, oldest first. */
export const RELEASES = [
	"0c1bb75",
	"70559e7",
	"47c3ce2",
	"2e3cb52",
	"7bb660d2",
	"5aea8c09",
	"eb18529c",
	"8bfe55f8",
	"6453bb3d",
	"7a9aabe6",
	"d087f860",
	"7224fc65",
	"4a862a3c",
] as const;
export type Release = (typeof RELEASES)[number];

export const LAST_RELEASE: Release = RELEASES.at(-1)!;

/** Whether the git history has a release: a shallow clone may not, and a ZIP download has no history. */
export async function isInHistory(release: Release): Promise<boolean> {
	const found = await runProgram("git", ["cat-file", "-e", `${release}^{commit}`]).catch(() => undefined);
	return found?.code === 0;
}

/** Why a comparison cannot run. */
export function lackOf(release: Release): string {
	return `release ${release} is missing. Clone the whole history, or run: git fetch --unshallow`;
}

/** The release that a text misses, in the words of {@link lackOf} or of `test/specs/releases/builds.ts`. */
export function lackedIn(text: string): Release | undefined {
	return RELEASES.find((release) => text.includes(`release ${release} is missing`));
}

/** Writes these paths of a commit into `folder`, from the repository's history. */
export async function checkOut(commit: string, paths: ReadonlyArray<string>, folder: string): Promise<void> {
	mkdirSync(folder, { recursive: true });
	// An index of its own leaves the developer's staged changes alone.
	const index = join(folder, ".index");
	const { code, output } = await runProgram(
		"git",
		["--work-tree", folder, "restore", "--overlay", "--source", commit, "--", ...paths],
		{ env: { ...process.env, GIT_INDEX_FILE: index } },
	);
	rmSync(index, { force: true });
	if (code !== 0) throw new StepFailure(`git cannot check out ${commit}`, output);
}

/** Checks out a commit into `folder`, and compiles its test place there. `include` replaces its list of sources. */
export async function compileTestsOf(commit: string, folder: string, include?: ReadonlyArray<string>): Promise<void> {
	await checkOut(commit, ["."], folder);
	copyFolder(fromRoot("node_modules", "@rbxts"), join(folder, "node_modules", "@rbxts"));
	const [settings, project] = [join(folder, "tsconfig.commit.json"), join(folder, "test.project.json")];
	writeFileSync(settings, JSON.stringify({ extends: "./tsconfig.test.json", include }));
	await compile(commit, ["-p", settings, "--type", "game", "--rojo", project, "-i", join(folder, "include")]);
}

/** The compiled package of a release. The test place includes it if it is there. */
export function releaseBuild(release: Release): string {
	return fromRoot("build", "earlier", release);
}

/** Only the Luau is played, and the rest takes a quarter of the time. */
const ONLY_LUAU = {
	extends: "./tsconfig.json",
	compilerOptions: { declaration: false, incremental: false, tsBuildInfoFile: null },
};

function compileRelease(release: Release): Promise<void> {
	return buildOnce(releaseBuild(release), async (folder, output) => {
		await checkOut(release, ["src", "package.json", "tsconfig.json", "default.project.json"], folder);
		for (const name of ["compiler-types", "types", "services", "t"]) {
			const path = join("node_modules", "@rbxts", name);
			copyFolder(fromRoot(path), join(folder, path));
		}
		const settings = join(folder, "tsconfig.luau.json");
		writeFileSync(settings, JSON.stringify(ONLY_LUAU));
		await compile(`release ${release}`, ["-p", settings, "--type", "package"]);
		copyFolder(join(folder, "out"), output);
	});
}

export function unbuiltReleases(releases: ReadonlyArray<Release> = RELEASES): ReadonlyArray<Release> {
	return releases.filter((release) => !existsSync(releaseBuild(release)));
}

/** Compiles each earlier release that the history has, once for a checkout. Answers those that have no build. */
export async function compileReleases(releases?: ReadonlyArray<Release>): Promise<ReadonlyArray<Release>> {
	for (const release of unbuiltReleases(releases)) {
		if (await isInHistory(release)) await step(`compile release ${release}`, () => compileRelease(release));
	}
	return unbuiltReleases(releases);
}
