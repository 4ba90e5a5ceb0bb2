import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { describing, runFixture } from "../support/fixture.ts";

const GOOD = describing(`it("works", function() expect(1).to.equal(1) end)`);
// Each loop keeps a core busy until then; what runs before it takes a tenth of a second.
const LIMIT = { limitSeconds: 2 };

// Each of these waits for its limit: together they wait once.
void describe("limits of CPU time", { concurrency: true }, () => {
	test("an endless loop is ended at the limit and named; the other specs still run", async () => {
		const run = await runFixture(
			{
				"bad.spec.luau": describing(
					`it("first", function() end)\nit("second", function() error("told") end)\n` +
						`it("loops", function() while true do end end)`,
				),
				"after.spec.luau": GOOD,
			},
			LIMIT,
		);
		assert.equal(run.passed, 2);
		assert.equal(run.failures.length, 2);
		assert.equal(run.failures[0]!.name, "bad fixture second");
		assert.equal(run.failures[1]!.name, "bad fixture loops");
		assert.match(run.failures[1]!.message, /within 2 s of CPU time/);
	});

	test("a module that loops while it is loaded is ended at the limit and named", async () => {
		const run = await runFixture({ "bad.spec.luau": `while true do end\nreturn nil` }, LIMIT);
		assert.equal(run.failures[0]!.path, "ServerScriptService/Fixture/bad.spec");
		assert.match(run.failures[0]!.message, /within 2 s/);
	});

	test("a spec that waits for ever on the virtual clock is ended at the limit and named", async () => {
		const run = await runFixture(
			{ "bad.spec.luau": describing(`it("waits", function() while true do task.wait(1) end end)`) },
			LIMIT,
		);
		assert.equal(run.failures[0]!.name, "bad fixture waits");
	});
});

test("spec files that together keep more memory than a VM has all pass", async () => {
	const keeping = `local kept = buffer.create(300e6)\n${describing(`it("keeps", function() expect(buffer.len(kept)).to.equal(300e6) end)`)}`;
	const run = await runFixture(Object.fromEntries([1, 2, 3, 4, 5].map((file) => [`${file}.spec.luau`, keeping])));
	assert.deepEqual(run.failures, []);
	assert.equal(run.passed, 5);
});

test("a spec file that needs more memory than a VM has fails once", async () => {
	const greedy = describing(
		`it("keeps", function() local all = {} for i = 1, 2 do all[i] = buffer.create(600e6) end end)`,
	);
	const run = await runFixture({ "bad.spec.luau": greedy, "first.spec.luau": GOOD, "after.spec.luau": GOOD });
	assert.deepEqual(
		run.failures.map(({ name }) => name),
		["bad fixture keeps"],
	);
	assert.equal(run.passed, 2);
});
