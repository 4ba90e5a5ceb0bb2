import { type Case, type Suite, textOfBudget } from "../engine/model.ts";
import { search } from "../engine/search.ts";
import { instantModel } from "./model.ts";
import type { Budget, Setup } from "./state.ts";
import { STORIES } from "./stories.ts";
import { type Switch, SWITCHES } from "./switches.ts";

type Name = keyof typeof STORIES;
type More = Pick<Setup, "hasQuota" | "handover" | "hasWills" | "hasOldServers"> &
	Pick<Case<Switch>, "notices" | "expected">;

function one(name: Name, by: Setup["by"], budget: Budget, { notices, expected, ...more }: More = {}): Case<Switch> {
	const { handover, ...flags } = more;
	const design = handover === undefined ? "" : `handover by ${handover}, `;
	// A handover is tried in place of E13.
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

/** With wills, a pass excuses no torn gift. */
function willed(name: Name, budget: Budget, more: More = {}): Case<Switch> {
	return one(name, "marker", { pass: 1, ...budget }, { hasWills: true, ...more });
}

function journaled(name: Name, budget: Budget, more: More = {}, by: Setup["by"] = "journal"): Case<Switch> {
	return one(name, by, { pass: 1, ...budget }, { hasWills: true, ...more });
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

		willed("onward", { late: 1 }, { notices: ["will", "partners", "ceiling", "first", "fence", "held", "stay"] }),
		willed("onward", { leave: 1, lose: 1 }),
		willed("inward", { save: 1 }, { notices: ["ahead"] }),
		willed("buying", { late: 1, save: 1 }, { notices: ["ids"] }),
		willed("mixed", { save: 1 }),
		willed("overlap", { late: 1 }),
		willed("again", { save: 1, limit: 1 }),
		willed("before", { save: 1, limit: 1 }),
		willed("sending", {}, { notices: ["plain"] }),
		willed("sending", { limit: 1, late: 1 }),
		willed("onward", { loss: 1, late: 1 }, { hasOldServers: true, notices: ["every"] }),
		willed("buyers", { loss: 1, late: 1, cut: 1 }, { hasOldServers: true }),
		willed("onward", { cramp: 1, late: 1, loss: 1 }),
		willed("mixed", { loss: 1 }, { hasOldServers: true }),
		willed("buying", { suspect: 1, steal: 1, late: 1 }, { hasOldServers: true }),
		willed("later", { blind: 1, save: 1, cut: 1 }, { hasOldServers: true, notices: ["skip"] }),
		willed("later", { suspect: 1, steal: 1, lose: 1 }, { hasOldServers: true, notices: ["unsure"] }),

		journaled("onward", { late: 1 }, { notices: ["journal"] }),
		journaled("onward", { leave: 1, lose: 1 }),
		journaled("onward", { store: 1 }),
		journaled("onward", { store: 1, loss: 1 }, { hasOldServers: true, notices: ["last", "asks"] }),
		journaled("onward", { late: 1, cut: 1 }, { hasOldServers: true }),
		journaled("inward", { save: 1 }),
		journaled("before", { store: 1, limit: 1 }),
		journaled("again", { limit: 1 }),
		journaled("twice", { limit: 1, late: 1, store: 1 }, { notices: ["undone"] }),
		journaled("twice", { limit: 1, suspect: 1, steal: 1 }, { hasOldServers: true }),
		journaled("overlap", {}, {}, "both"),
		journaled("mixed", {}, { hasOldServers: true }),
		journaled("later", { blind: 1, save: 1, cut: 1 }, { hasOldServers: true }),
		journaled("onward", { suspect: 1, steal: 1 }, { hasOldServers: true }),

		// In the entry, the outcome can be lost between two loads, and it does not bind the decision.
		one("onward", "marker", { cut: 1, loss: 1 }, { handover: "entry", expected: "half a trade" }),
		one("onward", "journal", { cut: 1 }, { handover: "entry", expected: TORN }),
		one("sending", "marker", { cut: 1 }, { handover: "entry", expected: NO_MESSAGE }),
		// No released server takes an id from a tail.
		one("buying", "marker", { cut: 1 }, { handover: "entry", expected: "a purchase is granted twice or never" }),

		// The spill is no help in an outage. With a throttled key it saves only a marker's commit between sessions.
		one("onward", "marker", { late: 1, loss: 1, steal: 1 }, { handover: "spill", hasQuota: true }),
		one("onward", "journal", {}, { handover: "spill", hasQuota: true, expected: TORN }),
		one("sending", "marker", {}, { handover: "spill", hasQuota: true, expected: NO_MESSAGE }),
	],
};
