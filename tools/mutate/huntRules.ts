import { importRobloxModule } from "../lib/robloxModule.ts";
import { BEFORE_SPECS, type Catch, type Ground, type Job, playJobs } from "./play.ts";

/** What this side knows of a mutant of `test/mutants`. */
export interface RuleMutant {
	/** What the faulty package does; unique. */
	readonly name: string;
	/** The numbers of the protocol's rules that it breaks. */
	readonly rules: ReadonlyArray<string>;
	/** Why the random search cannot catch it. */
	readonly scriptedOnly?: string;
	/** True if the search with `--lifetimes` must catch it. */
	readonly isForLifetimes?: boolean;
}

export interface RuleVerdict {
	readonly mutant: RuleMutant;
	/** Undefined where nothing noticed it. */
	readonly caught?: Catch;
	/** Why this proves nothing. */
	readonly problem?: string;
	readonly seconds: number;
}

/** Whether a spec failed that passes without the mutant. */
export function isCaught({ caught, problem }: RuleVerdict): boolean {
	return caught !== undefined && problem === undefined;
}

/** The mutants of the protocol's rules: modules of the test place that Node can read, too. */
export async function readRuleMutants(): Promise<ReadonlyArray<RuleMutant>> {
	return (await importRobloxModule<{ ruleMutants: Array<RuleMutant> }>("test", "mutants", "index.ts")).ruleMutants;
}

/** How many titles and comments of a spec module name one of these rules, as in `it("rule 5.4: …` or `// Protocol 1.1`. */
export function linesOn(rules: ReadonlyArray<string>, text: string): number {
	const numbers = rules.map((rule) => {
		const number = `(?<![\\d.])${rule.replace(".", "\\.")}(?!\\d)`;
		return new RegExp(`(\\b(describe|it)\\(|rule|protocol).*${number}`, "i");
	});
	return text.split("\n").filter((line) => numbers.some((number) => number.test(line))).length;
}

/** What fails without any mutant, of all that caught one. */
async function falseCatches(ground: Ground, catches: ReadonlyArray<Catch>): Promise<Set<Catch>> {
	const wrong = new Set<Catch>();
	const queue = catches.flatMap((by): Array<Job & { readonly by: Catch }> =>
		by.kind === "spec" ? [{ by, specs: [{ path: by.path, names: [by.name] }] }] : [],
	);
	await playJobs(
		ground,
		() => queue.shift(),
		({ by }, { caught }) => {
			if (caught !== undefined) wrong.add(by);
		},
	);
	return wrong;
}

/** A spec module: its path in the place, and its source. */
export interface SpecText {
	readonly path: string;
	readonly text: string;
}

/** Lets the specs loose on each mutant: first those that name its rules, then all others. */
export async function huntRules(
	mutants: ReadonlyArray<RuleMutant>,
	options: {
		readonly place: string;
		readonly specs: ReadonlyArray<SpecText>;
		readonly workers: number;
		readonly onJudged?: (verdict: RuleVerdict) => void;
	},
): Promise<Array<RuleVerdict>> {
	const { place, specs, workers } = options;
	const ground: Ground = { place, variants: [], workers };
	const queue = [...mutants];
	const verdicts: Array<RuleVerdict> = [];
	const next = (): (Job & { readonly mutant: RuleMutant }) | undefined => {
		const mutant = queue.shift();
		if (mutant === undefined) return undefined;
		const ranked = specs.map(({ path, text }) => ({ path, lines: linesOn(mutant.rules, text) }));
		ranked.sort((a, b) => b.lines - a.lines);
		return { mutant, rule: mutant.name, specs: ranked };
	};
	await playJobs(ground, next, ({ mutant }, { caught, seconds }) => {
		const isBroken = caught?.kind === "spec" && caught.name === BEFORE_SPECS;
		const problem = isBroken ? `the mutant does not work: ${caught.message}` : undefined;
		const verdict = { mutant, caught, problem, seconds };
		verdicts.push(verdict);
		options.onJudged?.(verdict);
	});
	const catches = verdicts.flatMap(({ caught }) => (caught === undefined ? [] : [caught]));
	const wrong = await falseCatches(ground, catches);
	return verdicts
		.map((one) => (wrong.has(one.caught!) ? { ...one, problem: "it fails without the mutant, too" } : one))
		.sort((a, b) => mutants.indexOf(a.mutant) - mutants.indexOf(b.mutant));
}
