import type { Result, Suite, Switches } from "../engine/model.ts";
import { randomOf } from "../engine/random.ts";
import { isSame } from "../engine/values.ts";
import { historyOf } from "./histories.ts";
import { applied, patchOf } from "./patch.ts";

const SWITCHES = {
	allBases: "T1.4, a patch is made against every base",
	equalBase: "T1.4, also against one that equals the data of now",
};

type Switch = keyof typeof SWITCHES;

const HISTORIES = 300_000;

function run(on: Switches<Switch>): Result {
	const random = randomOf(0);
	for (let count = 1; count <= HISTORIES; count++) {
		const versions = historyOf(random);
		const now = versions.at(-1)!;
		const bases = versions.filter(() => random(2) === 0);
		const covered = bases.filter((base, place) => (on.allBases || place === 0) && (on.equalBase || base !== now));
		const patch = patchOf(now, covered);
		const base = bases.find((each) => !isSame(applied(each, patch), now));
		if (base === undefined) continue;
		const trace = Object.entries({ base, patch, now }).map(([name, value]) => `${name}: ${JSON.stringify(value)}`);
		return { count, finding: { violation: "data that the player never had", trace } };
	}
	return { count: HISTORIES };
}

export const patch: Suite<Switch> = {
	name: "patch",
	switches: SWITCHES,
	cases: [{ title: "random data and bases", run, unit: "histories", notices: ["allBases", "equalBase"] }],
};
