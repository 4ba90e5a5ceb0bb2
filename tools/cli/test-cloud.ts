import { readCloudArguments } from "../cloud/arguments.ts";
import { runCloudSpecs } from "../cloud/cloudSpecs.ts";
import { OpenCloud } from "../cloud/openCloud.ts";
import { readTarget } from "../cloud/target.ts";
import { textOf } from "../lib/failure.ts";
import { note, print, printFailures, step } from "../lib/report.ts";
import { buildBinaryTestPlace, makeSpecPlace } from "../lib/testPlace.ts";

/** Tasks at once: each may run for 5 minutes, and Roblox takes 10 for a place. */
const TASKS = 8;

const USAGE = `npm run test:cloud              overwrites a place with the specs, and runs them on real Roblox servers
npm run test:cloud -- <words>   only those whose path contains all of the words, in one task`;

const { isDryRun, rest: words } = readCloudArguments(USAGE, /^(?!-)[\w./-]+$/);
try {
	const target = isDryRun ? undefined : readTarget(process.env);
	await makeSpecPlace();
	const place = await step("build the binary place", buildBinaryTestPlace);
	if (target === undefined) {
		print(`Dry run: ${place} would be uploaded. Nothing was sent to Roblox.`);
	} else {
		const cloud = new OpenCloud(target);
		const version = await step("upload", () => cloud.upload(place, "Saved"));
		const { passed, failures } = await step("specs on Roblox", (progress) =>
			runCloudSpecs(cloud, version, words, words.length > 0 ? 1 : TASKS, progress),
		);
		printFailures(failures);
		print(`${passed} passed, ${failures.length} failed`);
		if (failures.length > 0) process.exitCode = 1;
	}
} catch (error) {
	note(textOf(error));
	process.exitCode = 1;
}
