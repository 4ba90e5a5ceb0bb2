import { isTextUpTo } from "./utf8";

/** Says what is wrong with an option's value, as in `must be a table`; undefined if nothing is. */
export type Rule = (value: unknown) => string | undefined;

/** A rule for each option of a call. */
export type Rules<O> = { readonly [Name in keyof O]-?: Rule };

export function mustBe(what: string, passes: (value: unknown) => boolean): Rule {
	return (value) => (passes(value) ? undefined : `must be ${what}`);
}

export const isA = (kind: keyof CheckablePrimitives): Rule => mustBe(`a ${kind}`, (value) => typeIs(value, kind));

export const isNumber = (what: string, passes: (value: number) => boolean): Rule =>
	mustBe(what, (value) => typeIs(value, "number") && passes(value));

export const seconds = (least: number): Rule =>
	isNumber(`a number of seconds, ${least} or more`, (value) => value >= least && value < math.huge);

export const positiveInteger: Rule = isNumber("a whole number, 1 or more", (value) => value >= 1 && value % 1 === 0);

export const textUpTo = (bytes: number): Rule =>
	mustBe(`a string of 1 to ${bytes} bytes`, (value) => isTextUpTo(bytes, value));

export const oneOf = (...choices: Array<string>): Rule =>
	mustBe(`"${choices.join('" or "')}"`, (value) => choices.includes(value as string));

/** A message for each option of the call `what` that is unknown or wrong. Pure. */
export function optionProblems<O extends object>(what: string, options: O, rules: Rules<O>): Array<string> {
	if (!typeIs(options, "table")) {
		const names = [...(rules as unknown as Map<string, Rule>)].map(([name]) => name).sort();
		return [`Baton: ${what} takes a table of options, not ${typeOf(options)}. Its options are ${names.join(", ")}`];
	}
	const byName = rules as unknown as ReadonlyMap<string, Rule>;
	const problems = new Array<string>();
	for (const [name, value] of options as unknown as ReadonlyMap<string, unknown>) {
		const problem = byName.get(name)?.(value);
		if (problem !== undefined) problems.push(`Baton: ${what}: option "${name}" ${problem}`);
		if (byName.has(name)) continue;
		const known = [...byName].map(([each]) => each).sort();
		// ProfileStore and Lyra use that name for the defaults.
		const hint = name === "template" && byName.has("defaults") ? 'use "defaults"' : "check its spelling";
		problems.push(`Baton: ${what} has no option "${name}"; ${hint}: it has ${known.join(", ")}`);
	}
	return problems;
}

/** Throws if an option is unknown or invalid. `level` is the stack level to blame, counted from the caller. */
export function checkOptions<O extends object>(what: string, options: O, rules: Rules<O>, level: number): void {
	const [problem] = optionProblems(what, options, rules);
	if (problem !== undefined) error(problem, level + 1);
}
