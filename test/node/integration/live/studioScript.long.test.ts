import { test } from "node:test";
import { runScripts } from "../../../../tools/host/runScripts.ts";
import { withSpecPlace } from "./specPlace.ts";

const GOOD = `return function() describe("good", function() it("works", function() expect(1).to.equal(1) end) end) end`;
const BAD = `return function() describe("bad", function() it("fails", function() error("the reason") end) end) end`;
const THREAD = `return function() describe("thread", function() it("spawns", function() task.spawn(error, "in a thread") end) end) end`;

/** What the script must print of the modules above. */
const EXPECTED = [/✖ bad bad fails/, /the reason/, /in a thread/, /^2 passed, 2 failed$/];

test("the script that runs the specs in Studio prints their failures and a summary", async () => {
	const { output } = await withSpecPlace({ good: GOOD, bad: BAD, thread: THREAD }, (place) => runScripts(place));
	for (const pattern of EXPECTED) {
		if (!output.some((line) => pattern.test(line))) {
			throw new Error(`the Studio script should print ${pattern}; it printed:\n${output.join("\n")}`);
		}
	}
});
