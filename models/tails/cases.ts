import { type Case, type Suite, textOfBudget } from "../engine/model.ts";
import { search } from "../engine/search.ts";
import { tailsModel } from "./model.ts";
import type { Budget, ServerBudget } from "./state.ts";
import { STORIES } from "./stories.ts";
import { type Switch, SWITCHES } from "./switches.ts";

function one(
	name: keyof typeof STORIES,
	budget: Partial<ServerBudget & Budget>,
	notices?: Array<Switch>,
): Case<Switch> {
	const story = STORIES[name];
	return {
		title: `${name}; ${textOfBudget(budget)}`,
		run: (on) => search(tailsModel({ on, story }, budget)),
		notices,
	};
}

export const tails: Suite<Switch> = {
	name: "tails",
	switches: SWITCHES,
	cases: [
		one("transaction", { generations: 3, lose: 2 }, ["upTo", "prepareData", "frozen"]),
		one("message", { generations: 1, save: 1, lose: 1, loads: 2, dies: 1 }, ["bound", "inOne"]),
		one("message", { generations: 2, save: 1, revert: 1 }, ["consumed", "from"]),
		one("stay", { generations: 2, release: 1, loggedRelease: 1, lose: 1 }, ["ahead", "whole"]),
		one("path", { generations: 2, release: 1, loggedRelease: 1, adopt: 1, late: 1 }, [
			"both",
			"sent",
			"exact",
			"word",
			"ended",
		]),
		one("transaction", { generations: 3, release: 1, loggedRelease: 1, lose: 1 }),
		one("path", { generations: 1, release: 2, loggedRelease: 1, late: 1 }, ["withData"]),
		one("transaction", { generations: 3, save: 1, late: 1 }, ["compare", "alone", "after"]),
		one("message", { generations: 2, save: 1, late: 1, giveUp: 1 }),
		one("message", { generations: 2, save: 1, late: 1, sweep: 1 }),
		one("path", { generations: 2, release: 1, adopt: 1, late: 2 }, ["allBases"]),
		one("gift", { generations: 2, save: 2, late: 1, lose: 1 }, ["newest", "close"]),
		one("message", { generations: 1, release: 1, loggedRelease: 1, late: 1, loads: 2, giveUp: 1 }),
		one("stay", { generations: 2, save: 1, release: 1, loggedRelease: 1, late: 1 }),
		one("path", { generations: 2, save: 2, late: 1, revert: 1 }),
		one("gift", { generations: 3, save: 1, release: 1, late: 1 }),
		one("path", { generations: 2, save: 3, late: 1, lose: 1 }),
		one("path", { generations: 2, save: 1, late: 2, twice: 1, blind: 1 }),
		one("gift", { generations: 2, save: 1, late: 1, sweep: 2 }),
		one("gift", { generations: 2, save: 1, lose: 1, loss: 1, dies: 1, giveUp: 1 }),
	],
};
