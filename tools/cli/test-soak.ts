import { StepFailure, textOf } from "../lib/failure.ts";
import { logProgress, note, print } from "../lib/report.ts";
import { makeTestPlace } from "../lib/testPlace.ts";
import { readArguments } from "../lib/usage.ts";
import { checkSoak } from "../soak/check.ts";
import { fullPlans, nameOf, shortPlans } from "../soak/plans.ts";

const USAGE = `npm run test:soak                 plays one server for a virtual week, on a driver and on each drop-in, and fails
                                  if anything that it holds grows; runs of a day add logStore, shareWith and httpBackend
npm run test:soak -- --short      plays about four virtual hours in each run, as test:all does
npm run test:soak -- --seed <n>   sets the seed, which is otherwise 1
npm run test:soak -- <text>       plays only the runs whose name contains the text, such as ProfileStore or shareWith`;

const { values, positionals } = readArguments(USAGE, {
	short: { type: "boolean", default: false },
	seed: { type: "string", default: "1" },
});

try {
	if (!/^[1-9]\d*$/.test(values.seed))
		throw new StepFailure(`--seed takes a whole number of 1 or more, not "${values.seed}".`);
	const all = (values.short ? shortPlans : fullPlans)(Number(values.seed));
	const plans = all.filter((plan) => nameOf(plan).includes(positionals.join(" ")));
	if (plans.length === 0)
		throw new StepFailure(`No run has that name. The runs are: ${[...new Set(all.map(nameOf))].join(", ")}.`);
	logProgress();
	const problems = await checkSoak(await makeTestPlace(), plans);
	if (problems.length > 0) throw new StepFailure(`\n${problems.join("\n")}`);
	print("Nothing has grown beyond its limit.");
} catch (error) {
	note(textOf(error));
	process.exitCode = 1;
}
