import assert from "node:assert/strict";
import { test } from "node:test";
import { scriptOf } from "../../../../tools/cloud/cloudSpecs.ts";
import { runTask } from "../../../../tools/host/runTask.ts";
import { withSpecPlace } from "./specPlace.ts";

/** How long Roblox lets a thread run without yielding. */
const TIMEOUT_SECONDS = 10;

/** The first module: `_G.work` moves a virtual `os.clock`, and notes the longest time between two frames. */
const WATCHDOG = `
local now: number = math.ceil(os.clock())
local frameAt: number, longest: number = now, 0
os.clock = function(): number return now end
function _G.work(seconds: number)
	now += seconds
	if now - frameAt > longest then
		longest = now - frameAt
		print("longest " .. longest)
	end
end
task.spawn(function()
	while task.wait() do frameAt = now end
end)
return function() end`;

const CLOUD = `game:GetService("ServerScriptService").Baton.kit.cloud`;
const SLOW_TO_LOAD = `_G.work(4) return function() end`;

/** Each kind of work takes longer than the timeout, and the short specs together longer than one spec may. */
const MODULES = {
	a: WATCHDOG,
	load1: SLOW_TO_LOAD,
	load2: SLOW_TO_LOAD,
	load3: SLOW_TO_LOAD,
	short: `return function() for n = 1, 150 do it(tostring(n), function() _G.work(1) end) end end`,
	cloud: `return function() it("runs a cloud", function()
		local scheduler = require(${CLOUD}.scheduler).Scheduler.new()
		for n = 1, 30 do scheduler:at(n, function() _G.work(1) end) end
		while scheduler:step() do end
		expect(scheduler.now).to.equal(30)
	end) end`,
	random: `return function() it("draws cases", function()
		local random = require(${CLOUD}.random).SeededRandom.new(1)
		for _ = 1, 30 do _G.work(random:between(1, 2)) end
		-- A pause here would look like a yield of the code under test.
		local thread = coroutine.create(function() _G.work(2) random:fraction() end)
		coroutine.resume(thread)
		expect(coroutine.status(thread)).to.equal("dead")
	end) end`,
};

test("test:cloud yields within Roblox's script timeout, however long the specs work", async () => {
	const { results, logs } = await withSpecPlace(MODULES, (place) => runTask(place, scriptOf(["specs"], 1, 1)));
	assert.deepEqual(results, [{ passed: 152, failed: 0, skipped: 0, failures: [] }]);
	const longest = Math.max(...logs.map((line) => Number(/^longest (.+)/.exec(line)?.[1] ?? 0)));
	assert.ok(longest >= 4 && longest < TIMEOUT_SECONDS, `the specs ran for ${longest} s without yielding`);
});
