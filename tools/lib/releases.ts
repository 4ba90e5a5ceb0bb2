import { cpSync, existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { buildOnce } from "./buildOnce.ts";
import { compile } from "./compile.ts";
import { StepFailure } from "./failure.ts";
import { runProgram } from "./process.ts";
import { step } from "./report.ts";
import { fromRoot } from "./root.ts";

/** The commit of the last release. */
export const LAST_RELEASE = "0e80fafe";

/** Why a comparison with the last release cannot run. */
export const RELEASE_MISSING = "the last release is missing. Clone the whole history, or run: git fetch --unshallow";

/** Whether the git history has the last release: a shallow clone may not, and a ZIP download has no history. */
export async function hasLastRelease(): Promise<boolean> {
	const found = await runProgram("git", ["cat-file", "-e", `${LAST_RELEASE}^{commit}`]).catch(() => undefined);
	return found?.code === 0;
}

/** Whether a text is {@link RELEASE_MISSING}, or has the error of `test/specs/releases/builds.ts`. */
export function lacksRelease(text: string): boolean {
	return text.includes("the last release is missing");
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
	cpSync(fromRoot("node_modules", "@rbxts"), join(folder, "node_modules", "@rbxts"), { recursive: true });
	const [settings, project] = [join(folder, "tsconfig.commit.json"), join(folder, "test.project.json")];
	writeFileSync(settings, JSON.stringify({ extends: "./tsconfig.test.json", include }));
	await compile(commit, ["-p", settings, "--type", "game", "--rojo", project, "-i", join(folder, "include")]);
}

/** The folders that have held the library and the admin tools. */
const SOURCES = ["src", "admin", "desk"];

/** Only the Luau is played, and the rest takes a quarter of the time. */
const ONLY_LUAU = { declaration: false, incremental: false, tsBuildInfoFile: null };

/** Compiles the library of a commit into `output/src`, and its admin tools beside it. Works in `folder`. */
export async function compileBuildOf(commit: string, folder: string, output: string): Promise<void> {
	await checkOut(commit, ["."], folder);
	for (const name of ["compiler-types", "types", "services", "t"]) {
		const path = join("node_modules", "@rbxts", name);
		cpSync(fromRoot(path), join(folder, path), { recursive: true });
	}
	const include = SOURCES.filter((path) => existsSync(join(folder, path)));
	// The output mirrors the roots' common parent. With `include` among them that is the top folder, even for `src`
	// alone.
	const roots = { rootDir: null, rootDirs: [...include, "include"] };
	const settings = join(folder, "tsconfig.luau.json");
	const compilerOptions = { ...roots, ...ONLY_LUAU };
	writeFileSync(settings, JSON.stringify({ extends: "./tsconfig.json", compilerOptions, include }));
	await compile(commit, ["-p", settings, "--type", "package"]);
	cpSync(join(folder, "out"), output, { recursive: true });
}

/** Compiles the last release for the test place, once for a checkout. Returns false if the git history lacks it. */
export async function compileLastRelease(): Promise<boolean> {
	const build = fromRoot("build", "released", LAST_RELEASE);
	if (existsSync(build)) return true;
	if (!(await hasLastRelease())) return false;
	// Specs take the only build that the place has, so that of the release before must go.
	rmSync(dirname(build), { recursive: true, force: true });
	await step("compile the last release", () =>
		buildOnce(build, (folder, output) => compileBuildOf(LAST_RELEASE, folder, output)),
	);
	return true;
}

/** Like {@link compileLastRelease}, but throws if it is missing. `command` names what needs it. */
export async function requireLastRelease(command: string): Promise<void> {
	if (!(await compileLastRelease())) throw new StepFailure(`${command} cannot run, because ${RELEASE_MISSING}`);
}
