import { type Case, type Suite, textOfBudget } from "../engine/model.ts";
import { search } from "../engine/search.ts";
import { economyModel } from "./model.ts";
import type { Budget } from "./state.ts";
import { type Switch, SWITCHES } from "./switches.ts";

function one(
	own: Partial<Budget> & Pick<Budget, "successors" | "errors">,
	notices?: ReadonlyArray<Switch>,
): Case<Switch> {
	const budget: Budget = { requests: 1, shards: 1, ...own };
	return { title: textOfBudget(own), run: (on) => search(economyModel(on, budget)), notices };
}

export const economy: Suite<Switch> = {
	name: "economy",
	switches: SWITCHES,
	cases: [
		one({ successors: 0, errors: 3, stale: 1 }, [
			"saved",
			"known",
			"over",
			"doubt",
			"timeout",
			"archive",
			"floor",
			"look",
		]),
		one({ successors: 1, errors: 1, tails: true }, ["together", "once", "fence", "stored", "origin", "order"]),
		one({ successors: 1, errors: 2, stale: 1 }),
		one({ shards: 2, successors: 1, errors: 1 }, ["walk", "shards"]),
		one({ successors: 2, errors: 2, stale: 1, tails: true }),
		one({ requests: 2, successors: 0, errors: 1 }),
		one({ requests: 2, successors: 1, errors: 1 }),
	],
};
