import { economy } from "./economy/cases.ts";
import { type Check, checksOf } from "./engine/checks.ts";
import type { Suite } from "./engine/model.ts";
import { inbox } from "./inbox/cases.ts";
import { instant } from "./instant/cases.ts";
import { kept } from "./kept/cases.ts";
import { patch } from "./patch/cases.ts";
import { silence } from "./silence/cases.ts";
import { spill } from "./spill/cases.ts";
import { tails } from "./tails/cases.ts";

export const SUITES: ReadonlyArray<Suite> = [patch, silence, inbox, kept, instant, tails, spill, economy];

/** Returns the checks whose names contain all of the words. */
export function checksFor(words: ReadonlyArray<string>): Array<Check> {
	return SUITES.flatMap(checksOf).filter(({ name }) => words.every((word) => name.includes(word)));
}
