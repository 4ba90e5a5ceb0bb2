import assert from "node:assert/strict";
import { test } from "node:test";
import type { SpecResult } from "../../../kit/host/protocol.js";
import { lackedIn, lackOf } from "../../../tools/lib/releases.ts";
import { emptyAreas } from "../../../tools/suite/leftOut.ts";
import { Tally } from "../../../tools/suite/tally.ts";
import { describing, runFixture } from "../support/fixture.ts";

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
	const leftOut = (area: string) => results.get(`test/specs/${area}/a`)!.filter(({ status }) => status === "leftOut");
	assert.deepEqual([leftOut("mixed").length, leftOut("slow").length], [8, 1]);
	assert.deepEqual(emptyAreas(results), ["slow"]);
});

test("test:rest runs exactly the specs that npm test omitted or deferred", async () => {
	const ran: Array<string> = [];
	await runFixture(
		{ "mixed.spec.luau": SPECS },
		{
			leavesOut: "rest",
			deferred: ["mixed fixture few 1", "mixed fixture few 3"],
			onResults: (_, all) =>
				ran.push(...all.filter(({ status }) => status !== "leftOut").map(({ name }) => name)),
		},
	);
	const cases = [1, 2, 3, 5, 6, 7].map((index) => `case ${index}`);
	const expected = ["marked [long]", "all [long] inside", ...cases, "few 1", "few 3"];
	assert.deepEqual(
		ran,
		expected.map((name) => `mixed fixture ${name}`),
	);
});

test("a failure is reported before the next module runs", async () => {
	const events: Array<string> = [];
	const tally = new Tally({ onFailures: () => events.push("failure") });
	const source = describing(`it("fails", function() print("run") error("failed") end)`);
	await runFixture(
		{ "a.spec.luau": source, "b.spec.luau": source },
		{ onLog: (text) => events.push(text), onFailure: (failure) => tally.fail(failure) },
	);
	assert.deepEqual(events, ["run", "failure", "run", "failure"]);
});

function lacking(needsReleases: boolean): Tally {
	const tally = new Tally({ needsReleases });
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
