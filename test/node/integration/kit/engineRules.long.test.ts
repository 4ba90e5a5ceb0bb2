import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { runKitSources, writeGame } from "../../../../tools/lib/kitGames.ts";
import { makeTestPlace } from "../../../../tools/lib/testPlace.ts";
import { tempFolder } from "../../support/tempFolder.ts";

// Baton's own specs cannot see the kit's default, since they turn the switch on.
const SPEC = `local Kit = require("@baton-kit")

local function orderWith(switches)
	local cloud = Kit.Cloud.new({ switches = switches })
	local tasks, order = cloud:startServer({ scripts = false }).globals.task, {}
	tasks.delay(0, tasks.defer, table.insert, order, "deferred")
	tasks.delay(0, table.insert, order, "timer")
	cloud:wait(1)
	return table.concat(order, " ")
end

return function()
	it("is off by default", function()
		expect(orderWith(nil)).to.equal("deferred timer")
	end)
	it("can be turned on", function()
		expect(orderWith({ engineRules = true })).to.equal("timer deferred")
	end)
end`;

test("a game's specs get the engine's recorded rules only if they set engineRules", async () => {
	await makeTestPlace();
	const game = writeGame(tempFolder(), {
		"default.project.json": { $className: "DataModel", ServerScriptService: { Game: { $path: "src" } } },
		"src/order.spec.luau": SPEC,
	});
	const { code, output } = await runKitSources("test", join(game, "default.project.json"));
	assert.equal(code, 0, output);
	assert.match(output, /^2 passed, 0 failed/m);
	assert.doesNotMatch(output, /ignores/);
});
