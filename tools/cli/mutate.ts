import { readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { StepFailure, textOf } from "../lib/failure.ts";
import { runProgram } from "../lib/process.ts";
import { note, print, step } from "../lib/report.ts";
import { filesBelow, fromRoot } from "../lib/root.ts";
import { makeSpecPlace, moduleOf, sourceOf } from "../lib/testPlace.ts";
import { readArguments } from "../lib/usage.ts";
import { huntFile, type Judged } from "../mutate/huntFile.ts";
import { huntRules, isCaught, readRuleMutants } from "../mutate/huntRules.ts";
import { isLeft, ruleLine, summary, survivorTable } from "../mutate/show.ts";

const USAGE = `npm run mutate                breaks each numbered rule of the protocol, and fails where no spec notices
npm run mutate -- 4.3 5 T2    only these rules
npm run mutate -- <words>     breaks each file of src/ whose path holds one of the words, in many small ways, and shows
                              what no spec notices; --thorough lets every spec run that comes by a fault
npm run mutate -- --changed   the files that differ from the last commit but one; --changed=main: from another
npm run mutate -- --search    hunts with the random search alone`;

const SEEDS = 100;

/** Specs of the emulated cloud do not run the package; the search's own seeds and orders take too long. */
const NOT_HUNTING = /^test\/specs\/(cloud|simulation|orders)\//;

const args = process.argv.slice(2).map((arg) => (arg === "--changed" ? "--changed=HEAD~" : arg));
const { values, positionals } = readArguments(USAGE, args, {
	changed: { type: "string" },
	thorough: { type: "boolean" },
	search: { type: "boolean" },
});
const isRule = (word: string): boolean => /^(T\da?|[SEX]\d\d?|\d\d?)(\.\d+)?$/.test(word);
const seeds = values.search === true ? SEEDS : undefined;
const workers = availableParallelism();

/** The spec modules, by their source files. */
function specFiles(): Array<string> {
	return filesBelow("test/specs", ".spec.ts").filter((file) => !NOT_HUNTING.test(file));
}

/** Answers whether every mutant was caught. */
async function breakRules(numbers: ReadonlyArray<string>): Promise<boolean> {
	const mutants = (await readRuleMutants()).filter(
		({ rules }) =>
			numbers.length === 0 ||
			rules.some((rule) => numbers.some((number) => rule === number || rule.startsWith(`${number}.`))),
	);
	if (mutants.length === 0) throw new StepFailure(`The protocol has no rule ${numbers.join(" or ")}.`);
	const place = await makeSpecPlace();
	const specs = specFiles().map((file) => ({ path: moduleOf(file), text: readFileSync(fromRoot(file), "utf8") }));
	const verdicts = await step("hunt", (progress) => {
		let done = 0;
		return huntRules(mutants, {
			place,
			specs,
			workers,
			seeds,
			onJudged: () => progress(`${(done += 1)}/${mutants.length}`),
		});
	});
	for (const verdict of verdicts) print(ruleLine(verdict, sourceOf));
	const caught = verdicts.filter(isCaught).length;
	print(`${caught} caught, ${verdicts.length - caught} not`);
	return caught === verdicts.length;
}

async function changedSince(commit: string): Promise<Array<string>> {
	const { code, output } = await runProgram("git", ["diff", "--name-only", "--diff-filter=d", commit, "--", "src"]);
	if (code !== 0) throw new StepFailure(`git cannot compare with ${commit}`, output);
	return output.split("\n").filter((line) => line !== "");
}

async function breakFiles(words: ReadonlyArray<string>): Promise<void> {
	const changed = values.changed === undefined ? [] : await changedSince(values.changed);
	// An index only passes on what others export.
	const files = filesBelow("src", ".ts")
		.filter((file) => !file.endsWith("/index.ts"))
		.filter((file) => changed.includes(file) || words.some((word) => file.includes(word)));
	if (files.length === 0) throw new StepFailure("No file of src/ is meant: name one, or a part of its path.");
	const place = await makeSpecPlace();
	const specs = specFiles().map(moduleOf);
	const judged: Array<Judged> = [];
	for (const file of files) {
		const text = readFileSync(fromRoot(file), "utf8");
		const isThorough = values.thorough === true;
		judged.push(
			...(await step(file, (onProgress) =>
				huntFile(file, text, { place, specs, moduleOf, workers, seeds, isThorough, onProgress }),
			)),
		);
	}
	if (judged.some(isLeft)) print(survivorTable(judged));
	print(summary(judged));
}

try {
	const files = positionals.filter((word) => !isRule(word));
	if (files.length > 0 || values.changed !== undefined) await breakFiles(files);
	else if (!(await breakRules(positionals)) && seeds === undefined) process.exitCode = 1;
} catch (error) {
	note(textOf(error));
	process.exitCode = 1;
}
