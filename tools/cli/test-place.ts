import { readFileSync } from "node:fs";
import pLimit from "p-limit";
import { printTotals, runCloudSpecs, taskCountOf } from "../cloud/cloudSpecs.ts";
import { runInUpload } from "../cloud/localTasks.ts";
import type { TaskEnd } from "../cloud/openCloud.ts";
import { makeUploadPlace } from "../cloud/uploadPlace.ts";
import { textOf } from "../lib/failure.ts";
import { note, print, step } from "../lib/report.ts";
import { specLimits } from "../suite/specs.ts";

const USAGE = `npm run test:place              runs and times the tasks of test:cloud on this machine, without a key
npm run test:place -- <words>   all specs of the files whose path contains all of the words, in one task`;

async function timeTask(upload: Buffer, script: string, limitSeconds: number): Promise<TaskEnd> {
	const start = performance.now();
	try {
		const { results, logs } = await runInUpload(upload, script, limitSeconds);
		const seconds = Math.round((performance.now() - start) / 1000);
		note(`A task took ${seconds} s of the ${limitSeconds} s that Roblox allows: ${logs.at(-1)}`);
		return { state: "COMPLETE", results, logs };
	} catch (error) {
		return { state: "FAILED", results: [], logs: [], error: textOf(error) };
	}
}

async function runTasks(words: ReadonlyArray<string>): Promise<void> {
	const upload = readFileSync(await makeUploadPlace());
	note(`The place has ${(upload.length / 1e6).toFixed(1)} MB.`);
	// More tasks than cores would distort their times.
	const queue = pLimit(specLimits().workers);
	const run = (_version: number, script: string, seconds: number): Promise<TaskEnd> =>
		queue(timeTask, upload, script, seconds);
	printTotals(await step("specs", (progress) => runCloudSpecs({ run }, 1, words, taskCountOf(words), progress)));
}

const words = process.argv.slice(2);
try {
	if (words.includes("--help") || words.includes("-h")) print(USAGE);
	else await runTasks(words);
} catch (error) {
	note(textOf(error));
	process.exitCode = 1;
}
