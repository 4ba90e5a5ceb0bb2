import { test } from "node:test";
import { makeLivePlace } from "../../../../tools/lib/livePlace.ts";
import { runTestProgram } from "../../support/testProgram.ts";

/** What the place must print in a session on the emulated cloud. The facts are the business of specs. */
const EXPECTED = [
	/An earlier check was stopped\. The keys that it had left are removed: 1\./,
	// The manual says seven minutes.
	/done after (?:6 min [3-5]|7 min [0-2])\d s\. (\d+) of \1 as promised/,
	/ ([1-9]\d*) of \1 working, ([1-9]\d*) of \2 enough\./,
	/\| found: User\.Id 1 in Enum\.DomainType\.Experience, UserId 1/,
	/^the screen has all of/m,
	/^data stores: BatonLiveCheck( CKMarkers)?$/m,
	/All \d+ keys that it wrote are removed/,
	/^0 keys left/m,
];

test("the place of the live check runs from Play to its report, within its request budget", async () => {
	const output: Array<string> = [];
	await runTestProgram(
		{ places: [await makeLivePlace()], program: "live" },
		{
			limitSeconds: 300,
			onEvent: (event) => {
				if (event.type === "log") output.push(event.text);
			},
		},
	);
	const text = output.join("\n");
	for (const pattern of EXPECTED) {
		if (!pattern.test(text)) throw new Error(`the live check should print ${pattern}; it printed:\n${text}`);
	}
	// Over its budget, Roblox lets requests wait, and warns.
	if (text.includes("added to queue")) throw new Error(`the live check has not kept to its budget:\n${text}`);
});
