import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { buildPlace } from "../../kit/host/rojo.js";
import { StepFailure } from "../lib/failure.ts";
import { runProgram } from "../lib/process.ts";
import { compileTestsOf } from "../lib/releases.ts";
import { step } from "../lib/report.ts";
import { fromRoot } from "../lib/root.ts";

/** The specs are half of the test place, and the search does not need them. */
const WITHOUT_SPECS = ["src", "test/simulation", "test/specs/*.d.ts", "kit/chaos"];

async function build(commit: string, place: string): Promise<void> {
	const folder = mkdtempSync(join(tmpdir(), "baton-compare-"));
	try {
		await compileTestsOf(commit, folder, WITHOUT_SPECS);
		// Renamed last, so that an interrupted build is not reused.
		const partial = join(dirname(place), "partial.rbxlx");
		mkdirSync(dirname(place), { recursive: true });
		await buildPlace(join(folder, "test.project.json"), partial);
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
