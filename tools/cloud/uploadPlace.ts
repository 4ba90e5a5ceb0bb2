import { readFileSync, writeFileSync } from "node:fs";
import { posix } from "node:path";
import { buildPlace } from "../../kit/host/rojo.js";
import { compileTests } from "../lib/compile.ts";
import { StepFailure } from "../lib/failure.ts";
import { compileReleases, lackOf, LAST_RELEASE } from "../lib/releases.ts";
import { step } from "../lib/report.ts";
import { fromRoot } from "../lib/root.ts";
import { checkPlaceSize } from "./openCloud.ts";

/** Returns `test.project.json` as a project in the folder `build`, without the releases before the last. */
function uploadProject(): unknown {
	const fromBuild = (path: string): string => posix.relative("build", path);
	return JSON.parse(readFileSync(fromRoot("test.project.json"), "utf8"), (key, value: unknown) => {
		if (key === "earlier") return { $className: "Folder", [LAST_RELEASE]: { $path: `earlier/${LAST_RELEASE}` } };
		if (key === "globIgnorePaths") return (value as Array<string>).map(fromBuild);
		return key === "$path" && typeof value === "string" ? fromBuild(value) : value;
	});
}

/**
 * Builds the place that `test:cloud` uploads, and returns its path. To fit Roblox's upload limit, it is binary, and has
 * only one earlier release. Throws if it is still too large.
 */
export async function makeUploadPlace(): Promise<string> {
	const [missing] = await compileReleases([LAST_RELEASE]);
	if (missing !== undefined) throw new StepFailure(`This command needs the last release, and ${lackOf(missing)}`);
	await step("compile the test place", compileTests);
	const [project, place] = [fromRoot("build", "upload.project.json"), fromRoot("build", "test.rbxl")];
	writeFileSync(project, JSON.stringify(uploadProject()));
	await step("build the binary place", () => buildPlace(project, place));
	checkPlaceSize(place);
	return place;
}
