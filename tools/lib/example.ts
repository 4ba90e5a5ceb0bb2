import { copyFileSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { packBaton, tarballIn } from "../release/tarball.ts";
import { compilePackage } from "./compile.ts";
import { makeGame } from "./packedGame.ts";
import { step } from "./report.ts";
import { fromRoot } from "./root.ts";

/** The example game's place: the one for a run on real Roblox. */
const EXAMPLE_PLACE = fromRoot("build", "example.rbxlx");

/** Builds {@link EXAMPLE_PLACE}. */
export async function makeExamplePlace(): Promise<string> {
	await step("compile the package", compilePackage);
	const folder = mkdtempSync(join(tmpdir(), "baton-example-"));
	await step("build the example's place", async () => {
		await packBaton(folder);
		const { place } = await makeGame({ tarball: tarballIn(folder, "baton"), folder }, ["example"]);
		mkdirSync(dirname(EXAMPLE_PLACE), { recursive: true });
		copyFileSync(place, EXAMPLE_PLACE);
	}).finally(() => rmSync(folder, { recursive: true, force: true }));
	return EXAMPLE_PLACE;
}
