import { readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { StepFailure, textOf } from "../lib/failure.ts";
import { runProgram } from "../lib/process.ts";
import { note, print, step } from "../lib/report.ts";
import { filesBelow, fromRoot } from "../lib/root.ts";
import { makeCompleteSpecPlace, moduleOf, sourceOf } from "../lib/testPlace.ts";
import { readArguments } from "../lib/usage.ts";
import { huntBuilds, type Hunts, isCoreRule } from "../mutate/huntBuilds.ts";
import { huntFile, type Judged } from "../mutate/huntFile.ts";
import { huntRules, isCaught, readRuleMutants, type RuleMutant } from "../mutate/huntRules.ts";
import { buildLine, isLeft, ruleLine, summary, survivorTable } from "../mutate/show.ts";

const USAGE = `npm run mutate                breaks each numbered rule of the protocol, and fails where no spec notices
npm run mutate -- 4.3 5 T2    only these rules
npm run mutate -- <words>     breaks each file of src/ whose path contains one of the words, in many small ways, and shows
                              what no spec notices; --thorough lets every spec run that comes by a fault
npm run mutate -- --changed   the files that differ from the last commit but one; --changed=main: from another
npm run mutate -- --search    plays the broken builds of locks, tails and commits against the random search alone, each up
                              to its first alarm or 300 seeds (--seeds <n>), and goes on where its last run has stopped;
                              with rules or words, it hunts those
npm run mutate -- --lifetimes plays the broken builds that need a game's whole life against that search, for up to 500 seeds`;

/** The most seeds for a broken build, and for each small fault of a file. */
const SEEDS = { build: 300, life: 500, file: 100 };

/** Specs of the emulated cloud do not run the package; the search's own seeds and orders take too long. */
const NOT_HUNTING = /^test\/specs\/(cloud|simulation|orders)\//;

const args = process.argv.slice(2).map((arg) => (arg === "--changed" ? "--changed=HEAD~" : arg));
const { values, positionals } = readArguments(
	USAGE,
	{
		changed: { type: "string" },
		thorough: { type: "boolean" },
		search: { type: "boolean" },
		lifetimes: { type: "boolean" },
		seeds: { type: "string" },
	},
	{ args },
);
const isRule = (word: string): boolean => /^(T\da?|[SEX]\d\d?|\d\d?)(\.\d+)?$/.test(word);
const workers = availableParallelism();

/** The spec modules, by their source files. */
function specFiles(): Array<string> {
	return filesBelow("test/specs", ".spec.ts").filter((file) => !NOT_HUNTING.test(file));
}

/** Throws unless `--seeds` is a count. */
function seedsOr(usual: number): number {
	const seeds = Number(values.seeds ?? usual);
	if (!Number.isInteger(seeds) || seeds < 1) throw new StepFailure("--seeds takes a whole number above 0.");
	return seeds;
}

/** The mutants of these rules; all without any. */
async function mutantsOf(numbers: ReadonlyArray<string>): Promise<ReadonlyArray<RuleMutant>> {
	const mutants = (await readRuleMutants()).filter(
		({ rules }) =>
			numbers.length === 0 ||
			rules.some((rule) => numbers.some((number) => rule === number || rule.startsWith(`${number}.`))),
	);
	if (mutants.length === 0) throw new StepFailure(`The protocol has no rule ${numbers.join(" or ")}.`);
	return mutants;
}

/** Answers whether the search has caught every build that it can. Those that only a spec can catch are played if named. */
async function breakBuilds(numbers: ReadonlyArray<string>): Promise<boolean> {
	const { lifetimes = false } = values;
	const seeds = seedsOr(lifetimes ? SEEDS.life : SEEDS.build);
	const isNamed = numbers.length > 0;
	const all = await mutantsOf(numbers);
	const mutants = lifetimes
		? all.filter(({ isForLifetimes }) => isForLifetimes).map((mutant) => ({ ...mutant, scriptedOnly: undefined }))
		: all.filter(({ rules }) => isNamed || rules.some(isCoreRule));
	if (mutants.length === 0) throw new StepFailure(`--lifetimes has no broken build of rule ${numbers.join(" or ")}.`);
	const hunted = mutants.filter(({ scriptedOnly }) => isNamed || scriptedOnly === undefined);
	const place = await makeCompleteSpecPlace();
	const caughtIn = (hunts: Hunts): number =>
		hunted.filter(({ name }) => hunts[name]?.alarm !== undefined && hunts[name].isFalse !== true).length;
	const hunts = await step("hunt", (progress) =>
		huntBuilds(hunted, {
			place,
			workers,
			seeds,
			lifetimes,
			file: fromRoot("build", lifetimes ? "broken-lives.json" : "broken-builds.json"),
			onProgress: (sofar) => progress(`${caughtIn(sofar)}/${hunted.length}`),
		}),
	);
	for (const mutant of mutants) print(buildLine(mutant, hunts[mutant.name]));
	const caught = caughtIn(hunts);
	print(`${caught} caught, ${hunted.length - caught} not, ${mutants.length - hunted.length} left to specs`);
	return hunted.every(({ name, scriptedOnly }) => scriptedOnly !== undefined || hunts[name]?.isFalse === false);
}

/** Answers whether every mutant was caught. */
async function breakRules(numbers: ReadonlyArray<string>): Promise<boolean> {
	const mutants = await mutantsOf(numbers);
	const place = await makeCompleteSpecPlace();
	const specs = specFiles().map((file) => ({ path: moduleOf(file), text: readFileSync(fromRoot(file), "utf8") }));
	const verdicts = await step("hunt", (progress) => {
		let done = 0;
		return huntRules(mutants, {
			place,
			specs,
			workers,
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
	if (files.length === 0) {
		if (words.length > 0) throw new StepFailure(`No path in src/ contains "${words.join('" or "')}".`);
		return print(`Nothing to mutate: no code in src/ differs from ${values.changed}.`);
	}
	const place = await makeCompleteSpecPlace();
	const specs = specFiles().map(moduleOf);
	const seeds = values.search === true ? seedsOr(SEEDS.file) : undefined;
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
	const isOfFiles = files.length > 0 || values.changed !== undefined;
	if (isOfFiles && values.lifetimes === true) throw new StepFailure("--lifetimes takes rules, not files.");
	if (isOfFiles) await breakFiles(files);
	else if (!(await ((values.search ?? values.lifetimes) === true ? breakBuilds : breakRules)(positionals)))
		process.exitCode = 1;
} catch (error) {
	note(textOf(error));
	process.exitCode = 1;
}
