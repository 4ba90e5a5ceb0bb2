import { note } from "../lib/report.ts";
import { takeScreenshots } from "../playground/screenshots.ts";
import { runTestFile } from "../suite/run.ts";

const title = process.argv[2];
const isPassed = await runTestFile("test/node/browser/playground.test.ts", title);
if (isPassed && title === undefined) note(`pictures are in ${await takeScreenshots()}`);
