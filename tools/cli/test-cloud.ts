import { readCloudArguments } from "../cloud/arguments.ts";
import { printTotals, runCloudSpecs, taskCountOf } from "../cloud/cloudSpecs.ts";
import { OpenCloud } from "../cloud/openCloud.ts";
import { readTarget } from "../cloud/target.ts";
import { makeUploadPlace } from "../cloud/uploadPlace.ts";
import { textOf } from "../lib/failure.ts";
import { note, print, step } from "../lib/report.ts";

const USAGE = `npm run test:cloud              overwrites a place with the specs, and runs the short ones on real Roblox servers
npm run test:cloud -- <words>   all specs of the files whose path contains all of the words, in one task`;

const { isDryRun, rest: words } = readCloudArguments(USAGE, /^(?!-)[\w./-]+$/);
try {
	const target = isDryRun ? undefined : readTarget(process.env);
	const place = await makeUploadPlace();
	if (target === undefined) {
		print(`Dry run: ${place} would be uploaded. Nothing was sent to Roblox.`);
	} else {
		const cloud = new OpenCloud(target);
		const version = await step("upload", () => cloud.upload(place, "Saved"));
		const totals = await step("specs on Roblox", (progress) =>
			runCloudSpecs(cloud, version, words, taskCountOf(words), progress),
		);
		printTotals(totals);
	}
} catch (error) {
	note(textOf(error));
	process.exitCode = 1;
}
