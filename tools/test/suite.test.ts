import assert from "node:assert/strict";
import { test } from "node:test";
import type { SpecResult } from "../../kit/host/protocol.js";
import { lackedIn, lackOf } from "../lib/releases.ts";
import { emptyAreas, leftOutText } from "../suite/leftOut.ts";
import { Tally } from "../suite/tally.ts";
import { describing, runFixture } from "./fixture.ts";

const SPECS = describing(`
	it("plain", function() end)
	it("marked [long]", function() error("it ran") end)
	describe("all [long]", function()
		it("inside", function() error("it ran") end)
	end)
	for case = 1, 7 do
		it("case " .. case, function() assert(case == 4, "it ran") end)
	end
	for case = 1, 3 do
		it("few " .. case, function() end)
	end`);

test("the quick run leaves out marked specs, and all cases of a long loop but the middle one", async () => {
	const results = new Map<string, ReadonlyArray<SpecResult>>();
	const run = await runFixture(
		{ "mixed.spec.luau": SPECS, "slow.spec.luau": describing(`it("[long]", function() end)`) },
		{
			leavesOut: "quick",
			onResults: (path, all) => results.set(`test/specs/${/(\w+)\.spec/.exec(path)![1]}/a`, all),
		},
	);
	assert.deepEqual([run.passed, run.skipped, run.failures], [5, 0, []]);
	assert.match(leftOutText(results), /^9 specs .*\(mixed 8, slow 1\)$/);
	assert.deepEqual(emptyAreas(results), ["slow"]);
});

function lacking(needsReleases: boolean): Tally {
	const tally = new Tally(needsReleases);
	for (const title of ["a.spec.ts", "example", "a.spec.ts"]) tally.lack("70559e7", title);
	return tally;
}

test("a comparison without its release is named and does not count as passed; in CI it fails", () => {
	assert.deepEqual(lacking(false).failures(), []);
	assert.deepEqual(lacking(false).summary().slice(1), [
		"    a.spec.ts (2 specs)",
		"    example",
		"0 passed, 0 failed, 3 skipped",
	]);
	assert.match(lacking(true).failures()[0]!.message, /70559e7 is missing.*a\.spec\.ts.*example/s);
	assert.deepEqual(lacking(true).summary(), ["0 passed, 1 failed"]);
	assert.equal(lackedIn(lackOf("47c3ce2")), "47c3ce2");
	assert.equal(lackedIn("a patch of 70559e7 is misread"), undefined);
});
