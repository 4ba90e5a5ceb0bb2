import { recordFormat } from "../fixtures/record.ts";
import { StepFailure, textOf } from "../lib/failure.ts";
import { note, print } from "../lib/report.ts";
import { readArguments } from "../lib/usage.ts";

const USAGE = `npm run record -- <format> <commit>

Plays the scenes of test/specs/formats on the build of a commit, and writes what it stored to test/fixtures/format<format>.`;

const { positionals } = readArguments(USAGE, process.argv.slice(2), {});
const [format, commit] = [Number(positionals[0]), positionals[1]];
try {
	if (!Number.isInteger(format) || format < 1 || commit === undefined || positionals.length > 2)
		throw new StepFailure(USAGE);
	print(`The fixtures are in ${await recordFormat(format, commit)}.`);
} catch (error) {
	note(textOf(error));
	process.exitCode = 1;
}
