import { checksFor } from "../../models/index.ts";
import { note, print } from "../lib/report.ts";
import { readArguments } from "../lib/usage.ts";

const USAGE = `npm run models              searches every case of the protocol's models, then takes each of their switches away;
                            fails if a case ends otherwise than expected, or the lack of a switch goes unnoticed
npm run models -- <words>   runs only the checks whose lines contain all of the words
npm run models -- --trace   shows the way to each expected violation too`;

const { values, positionals } = readArguments(USAGE, { trace: { type: "boolean" } });
const checks = checksFor(positionals);
let wrong = 0;
for (const check of checks) {
	const { isAsExpected, text, finding } = check.run();
	if (!isAsExpected) wrong += 1;
	print(`${isAsExpected ? "ok   " : "WRONG"} ${check.name}: ${text}`);
	if (!isAsExpected || values.trace === true) for (const label of finding?.trace ?? []) print(`        ${label}`);
}
if (checks.length === 0) note(`No check's line holds ${positionals.map((word) => `"${word}"`).join(" and ")}.`);
else print(`${checks.length - wrong} as expected, ${wrong} not`);
if (wrong > 0 || checks.length === 0) process.exitCode = 1;
