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

/** Throws if an option is unknown or invalid. `level` is the stack level to blame, counted from the caller. */
export function checkOptions<O extends object>(what: string, options: O, rules: Rules<O>, level: number): void {
	const problem = problemOf(options, rules as unknown as ReadonlyMap<string, Rule>);
	if (problem !== undefined) error(`Baton: ${what}${problem}`, level + 1);
}

/** Says what is wrong with the options, in words that follow the name of the call. Pure. */
function problemOf(options: unknown, rules: ReadonlyMap<string, Rule>): string | undefined {
	const known = (): string =>
		[...rules]
			.map(([name]) => name)
			.sort()
			.join(", ");
	if (!typeIs(options, "table"))
		return ` takes a table of options, not ${typeOf(options)}. Its options are ${known()}`;
	for (const [name, value] of options as ReadonlyMap<string, unknown>) {
		const rule = rules.get(name);
		if (rule === undefined) {
			// ProfileStore and Lyra use that name for the defaults.
			const hint = name === "template" && rules.has("defaults") ? 'use "defaults"' : "check its spelling";
			return ` has no option "${name}"; ${hint}: it has ${known()}`;
		}
		const problem = rule(value);
		if (problem !== undefined) return `: option "${name}" ${problem}`;
	}
	return undefined;
}
