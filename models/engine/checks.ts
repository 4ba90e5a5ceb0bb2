import { type Case, each, type Finding, type Suite } from "./model.ts";

/** The result of a check. */
export interface Verdict {
	readonly isAsExpected: boolean;
	readonly text: string;
	readonly finding?: Finding;
}

/** One run of a model, with all switches on or without one. */
export interface Check {
	readonly name: string;
	run(): Verdict;
}

/** Returns a check for each case of a suite, and one per switch that expects a violation with that switch off. */
export function checksOf(suite: Suite): Array<Check> {
	const names = Object.keys(suite.switches);
	const play = (which: Case, off?: string) => which.run(each(names, (name) => name !== off));
	const cases = suite.cases.map((which): Check => ({
		name: `${suite.name}: ${which.title}`,
		run() {
			const { count, finding } = play(which);
			const holds = `holds in ${count.toLocaleString("en")} ${which.unit ?? "states"}`;
			const expectation = which.expected === undefined ? "" : ` (expected: ${which.expected})`;
			const isAsExpected = finding?.violation === which.expected;
			const text = finding?.violation ?? holds;
			return { isAsExpected, finding, text: isAsExpected && finding ? `rejected, ${text}` : text + expectation };
		},
	}));
	const removals = names.map((name): Check => ({
		name: `${suite.name}: without ${name} (${suite.switches[name]})`,
		run() {
			const which = suite.cases.find(({ notices }) => notices?.includes(name));
			const finding = which && play(which, name).finding;
			return { isAsExpected: finding !== undefined, finding, text: finding?.violation ?? "no case notices it" };
		},
	}));
	return [...cases, ...removals];
}
