import { COMMITS, recordFormat } from "../fixtures/record.ts";
import { StepFailure, textOf } from "../lib/failure.ts";
import { note, print } from "../lib/report.ts";
import { readArguments } from "../lib/usage.ts";

const USAGE = `npm run record -- <format>

Plays the scenes of test/specs/formats on the build of a stored format, from 1 to ${COMMITS.length}, and writes what it
stored to test/fixtures/format<format>.`;

const { positionals } = readArguments(USAGE, {});
const format = Number(positionals[0]);
try {
	if (COMMITS[format - 1] === undefined || positionals.length > 1) throw new StepFailure(USAGE);
	print(`The fixtures are in ${await recordFormat(format)}.`);
} catch (error) {
	note(textOf(error));
	process.exitCode = 1;
}
