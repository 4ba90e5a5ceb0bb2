import { type Case, type Suite, textOfBudget } from "../engine/model.ts";
import { search } from "../engine/search.ts";
import { instantModel } from "./model.ts";
import type { Budget, Setup } from "./state.ts";
import { STORIES } from "./stories.ts";
import { type Switch, SWITCHES } from "./switches.ts";

type Name = keyof typeof STORIES;
type More = Pick<Setup, "hasQuota" | "handover" | "hasRedoRecords" | "hasBlindLoads"> &
	Pick<Case<Switch>, "notices" | "expected">;

function one(name: Name, by: Setup["by"], budget: Budget, { notices, expected, ...more }: More = {}): Case<Switch> {
	const { handover, ...flags } = more;
	const design = handover === undefined ? "" : `handover by ${handover}, `;
	// The handover design replaces E13, so that rule's switches are off.
	const off = handover === undefined ? {} : { room: false, spare: false };
	return {
		title: `${design}${name} by ${by}; ${textOfBudget({ ...budget, ...flags })}`,
		run: (on) => search(instantModel({ on: { ...on, ...off }, story: STORIES[name], by, budget, ...more })),
		notices,
		expected,
	};
}

function both(name: Name, budget: Budget, more: More = {}): Array<Case<Switch>> {
	return [one(name, "journal", budget, more), one(name, "marker", budget, { ...more, notices: undefined })];
}

const TORN = "a gift is torn";
const NO_MESSAGE = "a transaction counts without its message";

/** Returns a case with redo records, in which a gift must stay atomic even during a late commit. */
function redone(name: Name, budget: Budget, more: More = {}): Case<Switch> {
	return one(name, "marker", { pass: 1, ...budget }, { hasRedoRecords: true, ...more });
}

function journaled(name: Name, budget: Budget, more: More = {}, by: Setup["by"] = "journal"): Case<Switch> {
	return one(name, by, { pass: 1, ...budget }, { hasRedoRecords: true, ...more });
}

export const instant: Suite<Switch> = {
	name: "instant",
	switches: SWITCHES,
	cases: [
		...both("onward", { loss: 1, pass: 1 }, { notices: ["park", "hold", "settled", "pass"] }),
		...both("twice", { limit: 1, late: 1 }, { notices: ["show", "undo"] }),
		...both("inward", { leave: 1, late: 1 }, { notices: ["whole", "barrier"] }),
		...both("onward", { limit: 2, steal: 1, lose: 1 }, { notices: ["insist", "undoAtOnce", "drop", "end"] }),
		...both("overlap", { pass: 1 }, { notices: ["turn"] }),
		...both("onward", { save: 1, lose: 1, late: 1 }),
		...both("onward", { leave: 1, pass: 1, cut: 1, late: 1, loss: 1 }),
		...both("before", { save: 1, pass: 1, limit: 1, late: 1 }),
		...both("again", { pass: 1, limit: 1, late: 1 }),
		...both("overlap", { limit: 1, late: 1 }),
		...both("onward", { pass: 1 }, { hasQuota: true, notices: ["room", "spare"] }),
		one("sending", "marker", { lose: 1, save: 1 }, { notices: ["keep"] }),
		one("sending", "marker", { leave: 1, limit: 1 }, { hasQuota: true }),

		redone("onward", { late: 1 }, { notices: ["redo", "partners", "ceiling", "first", "fence", "held", "stay"] }),
		redone("onward", { leave: 1, lose: 1 }),
		redone("inward", { save: 1 }, { notices: ["ahead"] }),
		redone("buying", { late: 1, save: 1 }, { notices: ["ids"] }),
		redone("mixed", { save: 1 }),
		redone("overlap", { late: 1 }),
		redone("again", { save: 1, limit: 1 }),
		redone("before", { save: 1, limit: 1 }),
		redone("sending", {}, { notices: ["plain"] }),
		one("behind", "marker", { early: 1 }, { hasRedoRecords: true, notices: ["early"] }),
		redone("sending", { limit: 1, late: 1 }),
		redone("onward", { loss: 1, late: 1 }, { hasBlindLoads: true, notices: ["every"] }),
		redone("buyers", { loss: 1, late: 1, cut: 1 }, { hasBlindLoads: true }),
		redone("onward", { cramp: 1, late: 1, loss: 1 }),
		redone("mixed", { loss: 1 }, { hasBlindLoads: true }),
		redone("buying", { suspect: 1, steal: 1, late: 1 }, { hasBlindLoads: true }),
		redone("later", { blind: 1, save: 1, cut: 1 }, { hasBlindLoads: true, notices: ["skip"] }),
		redone("later", { suspect: 1, steal: 1, lose: 1 }, { hasBlindLoads: true, notices: ["unsure"] }),

		journaled("onward", { late: 1 }, { notices: ["journal"] }),
		journaled("onward", { leave: 1, lose: 1 }),
		journaled("onward", { store: 1 }),
		journaled("onward", { store: 1, loss: 1 }, { hasBlindLoads: true, notices: ["last", "asks"] }),
		journaled("onward", { late: 1, cut: 1 }, { hasBlindLoads: true }),
		journaled("inward", { save: 1 }),
		journaled("before", { store: 1, limit: 1 }),
		journaled("again", { limit: 1 }),
		journaled("twice", { limit: 1, late: 1, store: 1 }, { notices: ["undone"] }),
		journaled("twice", { limit: 1, suspect: 1, steal: 1 }, { hasBlindLoads: true }),
		journaled("overlap", {}, {}, "both"),
		journaled("mixed", {}, { hasBlindLoads: true }),
		journaled("later", { blind: 1, save: 1, cut: 1 }, { hasBlindLoads: true }),
		journaled("onward", { suspect: 1, steal: 1 }, { hasBlindLoads: true }),

		// The primary log can be lost between two loads, and its outcome can contradict the commit's decision.
		one("onward", "marker", { cut: 1, loss: 1 }, { handover: "primary", expected: "half a trade" }),
		one("onward", "journal", { cut: 1 }, { handover: "primary", expected: TORN }),
		one("sending", "marker", { cut: 1 }, { handover: "primary", expected: NO_MESSAGE }),
		// No published release reads a purchase id from a tail.
		one("buying", "marker", { cut: 1 }, { handover: "primary", expected: "a purchase is granted twice or never" }),

		// The spill fails in an outage. If only a key is throttled, it protects only marker commits without messages.
		one("onward", "marker", { late: 1, loss: 1, steal: 1 }, { handover: "spill", hasQuota: true }),
		one("onward", "journal", {}, { handover: "spill", hasQuota: true, expected: TORN }),
		one("sending", "marker", {}, { handover: "spill", hasQuota: true, expected: NO_MESSAGE }),
	],
};
