import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { runBuiltKit } from "../../../../tools/lib/kitGames.ts";
import { gameOnBaton, searchFiles } from "./batonGames.ts";

/** A game with a driver `driver`, whose script ends with `rest`. */
const gameWith = (rest: string, options = ""): Record<string, string> => ({
	"src/main.server.luau": `local Baton = require(script.Parent.Baton)
		local driver = Baton.DataDriver.new({ name = "PlayerData", defaults = { coins = 0, gems = 0 }, ${options} })
		local function on(name, handler)
			local remote = Instance.new("RemoteEvent", game.ReplicatedStorage)
			remote.Name = name
			remote.OnServerEvent:Connect(handler)
		end
		${rest}
		driver:attach()`,
});
const moduleWith = (fields: string): Record<string, string> => ({
	"src/chaos.luau": `return { actions = {}, rules = {}, ${fields} }`,
});

const PAYS_NOTHING = gameWith(
	"game.MarketplaceService.ProcessReceipt = Baton.receipts(driver, { [1] = Baton.editing(function() end) })",
);

test("chaos fails a game whose product gives nothing, unless the module expects that", async () => {
	const { code, output } = await searchFiles({ ...PAYS_NOTHING, ...moduleWith("products = { 1 }") });
	assert.equal(code, 1, output);
	assert.match(output, /^Broken: Baton warns of no mistake.*\n.*main\.server\.luau:\d+.*\[empty_purchase\]\n\nWhat/m);
	const expected = moduleWith('products = { 1 }, expectedErrors = { "empty_purchase" }');
	assert.equal((await searchFiles({ ...PAYS_NOTHING, ...expected })).code, 0);
});

test("test fails that game too, unless the spec expects the warning", async () => {
	const run = (first: string) => {
		const spec = `return function() it("buys", function()
			local cloud = require("@baton-kit").Cloud.new()
			${first}
			cloud:startServer():join(1):buy(1)
		end) end`;
		const game = gameOnBaton({ ...PAYS_NOTHING, "src/shop.spec.luau": spec });
		return runBuiltKit("test", join(game, "default.project.json"));
	};
	const { code, output } = await run("");
	assert.equal(code, 1, output);
	assert.match(output, /^✖ .*\[empty_purchase\]\nThese fail the run[^]*1 mistake in the game's code/m);
	assert.equal((await run('cloud:expectWarning("empty_purchase")')).code, 0);
});

test("a rejected edit is a mistake for an honest call, and no mistake for a forged one", async () => {
	const search = (sum: string) =>
		searchFiles(
			{
				...gameWith(`on("Add", function(player, coins)
				local profile = driver:profileOf(player)
				if profile and type(coins) == "number" then profile:set("coins", ${sum}) end
			end)`),
				...moduleWith('actions = { add = function(ann) ann:fire("Add", 5) end }'),
			},
			"--games",
			"12",
		);
	const forged = await search("coins");
	assert.equal(forged.code, 0, forged.output);
	assert.match(forged.output, /\[edit_rejected\]/);
	assert.match((await search("0 / 0")).output, /^Broken: Baton warns of no mistake.*\n.*\[edit_rejected\]/m);
});

test("a message may decline, but must not throw", async () => {
	const search = (body: string) =>
		searchFiles({
			...gameWith(`local gift = driver:message("gift", Baton.editing(function() ${body} end))
				on("Give", function(player) gift:send(player.UserId, 1) end)`),
			...moduleWith('actions = { give = function(ann) ann:fire("Give") end }'),
		});
	const declined = await search("return false");
	assert.equal(declined.code, 0, declined.output);
	assert.match(declined.output, /\[message_declined\]/);
	assert.match((await search('error("full")')).output, /^Broken: Baton warns of no mistake[^]*\[message_failed\]/m);
});

const migrating = (body: string, rest = ""): Record<string, string> =>
	gameWith(rest, `migrations = { { name = "more gems", migrate = function(data) ${body} end } }`);

test("a correct game's report begins with its verdict and the migrations that never ran, and fits a screen", async () => {
	const game = gameOnBaton({ ...migrating('error("boom")'), ...moduleWith("") });
	const { code, output } = await runBuiltKit("chaos", game, "--games", "12");
	assert.equal(code, 0, output);
	assert.match(output, /^12 games.*every rule was kept; left out: 1 migration\n\nNot reached:\n.*\n +more gems\n/);
	assert.match(output, /\nWarnings, which --whole prints: .{1,100}\n+$/);
	assert.ok(output.split("\n").length <= 24, output);
});
