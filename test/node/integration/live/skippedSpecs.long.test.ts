import assert from "node:assert/strict";
import { test } from "node:test";
import { scriptOf } from "../../../../tools/cloud/cloudSpecs.ts";
import { runTask } from "../../../../tools/host/runTask.ts";
import { withSpecPlace } from "./specPlace.ts";

const SPECS = `local Baton = game:GetService("ServerScriptService").Baton
local host = require(script.Parent.host)
return function()
	it("passes", function() expect(1).to.equal(1) end)
	it("is left out [long]", function() error("it ran") end)
	it("boots", function() host.boot() end)
	it("serves", function() host.startWebServer("enforcing") end)
	it("makes a Cloud", function() require(Baton.kit.api.host).hostOfSpecs() end)
	it("loads the last release", function() require(script.Parent.builds).released() end)
	describe("a group", function() host.boot() end)
end`;

test("a task skips each spec that needs the host or a missing release, and fails a describe that does", async () => {
	const { logs } = await withSpecPlace({ a: SPECS }, (place) => runTask(place, scriptOf([], 1, 1)));
	assert.deepEqual(
		logs.map((text) => text.split("\n")[0]),
		[
			"- a boots: skipped, needs the Node host",
			"- a serves: skipped, needs the Node host",
			"- a makes a Cloud: skipped, needs the Node host",
			"- a loads the last release: skipped, needs the last release",
			"✖ a a group",
			"1 passed, 1 failed, 4 skipped",
		],
	);
});
