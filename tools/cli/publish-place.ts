import { readCloudArguments } from "../cloud/arguments.ts";
import { OpenCloud } from "../cloud/openCloud.ts";
import { readTarget } from "../cloud/target.ts";
import { makeExamplePlace } from "../lib/example.ts";
import { textOf } from "../lib/failure.ts";
import { note, print, step } from "../lib/report.ts";

const USAGE = `npm run publish-place              overwrites a place with the example game, and publishes it
npm run publish-place -- --saved   saves it without publishing`;

const { isDryRun, rest } = readCloudArguments(USAGE, /^--saved$/);
try {
	const target = isDryRun ? undefined : readTarget(process.env);
	const versionType = rest.includes("--saved") ? "Saved" : "Published";
	const place = await makeExamplePlace();
	if (target === undefined) {
		print(`Dry run: ${place} would be uploaded as a ${versionType} version. Nothing was sent to Roblox.`);
	} else {
		const version = await step("upload", () => new OpenCloud(target).upload(place, versionType));
		print(
			`Place ${target.place} has version ${version} (${versionType}). example/README.md lists what to try there.`,
		);
	}
} catch (error) {
	note(textOf(error));
	process.exitCode = 1;
}
