import { type Check, checksOf } from "./engine/checks.ts";
import type { Suite } from "./engine/model.ts";
import { instant } from "./instant/cases.ts";
import { kept } from "./kept/cases.ts";

export const SUITES: ReadonlyArray<Suite> = [instant, kept];

/** The checks whose names hold all of the words. */
export function checksFor(words: ReadonlyArray<string>): Array<Check> {
	return SUITES.flatMap(checksOf).filter(({ name }) => words.every((word) => name.includes(word)));
}
