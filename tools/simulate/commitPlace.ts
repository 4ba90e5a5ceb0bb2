import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { copyFolder } from "../../kit/host/copyFolder.js";
import { buildPlace } from "../../kit/host/rojo.js";
import { compile } from "../lib/compile.ts";
import { StepFailure } from "../lib/failure.ts";
import { runProgram } from "../lib/process.ts";
import { checkOut } from "../lib/releases.ts";
import { step } from "../lib/report.ts";
import { fromRoot } from "../lib/root.ts";

/** The specs are half of the test place, and the search does not need them. */
const WITHOUT_SPECS = {
	extends: "./tsconfig.test.json",
	include: ["src", "test/simulation", "test/specs/*.d.ts", "kit/chaos"],
};

async function build(commit: string, place: string): Promise<void> {
	const folder = mkdtempSync(join(tmpdir(), "baton-compare-"));
	try {
		await checkOut(commit, ["."], folder);
		copyFolder(fromRoot("node_modules", "@rbxts"), join(folder, "node_modules", "@rbxts"));
		const [settings, project] = [join(folder, "tsconfig.search.json"), join(folder, "test.project.json")];
		writeFileSync(settings, JSON.stringify(WITHOUT_SPECS));
		await compile(commit, ["-p", settings, "--type", "game", "--rojo", project, "-i", join(folder, "include")]);
		// Renamed last, so that an interrupted build is not reused.
		const partial = join(dirname(place), "partial.rbxlx");
		mkdirSync(dirname(place), { recursive: true });
		await buildPlace(project, partial);
		renameSync(partial, place);
	} finally {
		rmSync(folder, { recursive: true, force: true });
	}
}

/** Returns a place with the package and the search of a git revision. Each commit is built once. */
export async function placeOfCommit(revision: string): Promise<string> {
	const args = ["rev-parse", "--verify", "--quiet", "--end-of-options", `${revision}^{commit}`];
	const found = await runProgram("git", args).catch(() => undefined);
	const commit = found?.code === 0 ? /^[0-9a-f]{40,}$/m.exec(found.output)?.[0] : undefined;
	if (commit === undefined)
		throw new StepFailure(`git finds no commit "${revision}". --compare needs a clone that has it in its history.`);
	const place = fromRoot("build", "compare", `${commit}.rbxlx`);
	if (!existsSync(place)) await step(`compile ${revision}`, () => build(commit, place));
	return place;
}
