import { type Case, type Suite, textOfBudget } from "../engine/model.ts";
import { search } from "../engine/search.ts";
import { keptModel } from "./model.ts";
import type { Budget } from "./state.ts";
import { type Switch, SWITCHES } from "./switches.ts";

function one(budget: Budget, notices?: ReadonlyArray<Switch>): Case<Switch> {
	return { title: textOfBudget(budget), run: (on) => search(keptModel(on, budget)), notices };
}

export const kept: Suite<Switch> = {
	name: "kept",
	switches: SWITCHES,
	cases: [
		one({ tries: 2, lose: 0, late: 0 }, ["bound", "transaction", "earlier", "claim"]),
		one({ tries: 1, lose: 1, late: 1 }, ["certain", "stale", "abortStays", "freed", "dropped"]),
		one({ tries: 2, lose: 1, late: 1 }),
		one({ tries: 2, lose: 0, late: 2 }),
		one({ tries: 3, lose: 0, late: 0 }),
	],
};
