import assert from "node:assert/strict";
import { test } from "node:test";
import { searchFiles } from "./batonGames.ts";
import { searchGame, verdictOf } from "./chaosGames.ts";

test("beforeScripts runs once on each server, after services apply and before the scripts", async () => {
	const run = await searchGame(
		'assert(Data.prepared == 1, "not prepared once")',
		`services = { BadgeService = { UserHasBadgeAsync = function() return true end } },
		beforeScripts = function()
			assert(game.BadgeService:UserHasBadgeAsync(1, 1), "no services")
			Data.prepared = (Data.prepared or 0) + 1
		end,
		rules = { once = function() return Data.prepared == 1 end }`,
		"--strict",
	);
	assert.equal(run.code, 0, run.output);
	assert.doesNotMatch(run.output, /beforeScripts/);
});

test("a search says that the game requires the module, and passes", async () => {
	const run = await searchGame("require(script.Parent.chaos)", "", "--strict");
	assert.equal(run.code, 0, run.output);
	assert.match(run.output, /own scripts require the module "chaos".*\n.*beforeScripts/);
});

test("a search fails if it cannot call beforeScripts, instead of playing without it", async () => {
	assert.match((await searchGame("", "beforeScripts = true")).output, /must be a function, not a boolean/);
	const run = await searchGame(
		'on("Buy", print)',
		"beforeScripts = print, players = game.ReplicatedStorage.Buy and 2",
	);
	assert.equal(run.code, 1);
	assert.match(run.output, /beforeScripts cannot run.*Buy is not a valid member/);
});

const DATA = `local Baton = require(script.Parent.Baton)
local driver = Baton.DataDriver.new({ name = "PlayerData", defaults = { coins = 0 } })
driver:attach()
return driver`;

test("dataOf is not called inside an edit that resumes another remote's handler", async () => {
	const run = await searchFiles({
		"src/Data.luau": DATA,
		"src/main.server.luau": `local driver, waiting = require(script.Parent.Data), {}
			local function on(name, handler)
				local remote = Instance.new("RemoteEvent", game.ReplicatedStorage)
				remote.Name = name
				remote.OnServerEvent:Connect(handler)
			end
			on("Wait", function(player)
				waiting[player] = coroutine.running()
				coroutine.yield()
			end)
			on("Pay", function(player)
				local profile, thread = driver:profileOf(player), waiting[player]
				if not (profile and thread) then return end
				waiting[player] = nil
				profile:edit(function(data)
					data.coins += 1
					task.spawn(thread)
				end)
			end)`,
		"src/chaos.luau": `local driver = require(script.Parent.Data)
			return {
				actions = { pay = function(ann) ann:fire("Wait") task.wait(0.1) ann:fire("Pay") end },
				rules = {},
				dataOf = function(player) return driver:profileOf(player).data end,
			}`,
	});
	assert.match(verdictOf(run), /every rule was kept/, run.output);
	assert.doesNotMatch(run.output, /stale_read|never changed/);
});

for (const [call, row] of [
	["Baton.trade(mine, theirs, Baton.editing(function(a, b) pay(a) pay(b) return true end))", "Trades that"],
	["both(mine, theirs)", "Trades that"],
	['both(mine, guilds:lockless("Guild_1"):unwrap())', "Other transactions"],
	["Baton.transaction({ mine }, function(ctx) ctx:edit(mine, pay) ctx:send(gift, ann:friend()) end)", "Other"],
] as const) {
	test(`${call} counts in the row "${row}…"`, async () => {
		const { output } = await searchFiles({
			"src/Data.luau": DATA.replace("driver:attach()", 'shared.gift = driver:message("gift", table.clone)\n$&'),
			"src/main.server.luau": "require(script.Parent.Data)",
			"src/chaos.luau": `local Baton, driver = require(script.Parent.Baton), require(script.Parent.Data)
				local guilds, gift = Baton.DataDriver.new({ name = "Guilds", defaults = { coins = 0 } }), shared.gift
				local function pay(data) data.coins += 1 end
				local function both(a, b)
					Baton.transaction({ a, b }, function(ctx) ctx:edit(a, pay) ctx:edit(b, pay) end)
				end
				return { rules = {}, actions = { commit = function(ann)
					local bob = ann:partner()
					local mine, theirs = driver:profileOf(ann.player), bob and driver:profileOf(bob.player)
					if mine and theirs then ${call} end
				end } }`,
		});
		const counted = output.match(/^(Trades that|Other transactions).* [1-9]\d*$/gm);
		assert.equal(counted?.length, 1, output);
		assert.ok(counted[0].startsWith(row), output);
	});
}

test("a player repeats an action with the same arguments on another server", async () => {
	const run = await searchGame(
		"",
		`players = 1, actions = { claim = function(ann)
			local key, store = tostring(ann:number(1, 1e9)), game.DataStoreService:GetDataStore("Claims")
			local isRead, server = pcall(store.GetAsync, store, key)
			ann:check(not isRead or server == nil or server == game.JobId, "one server for each claim")
			pcall(store.SetAsync, store, key, game.JobId)
		end }`,
		"--whole",
	);
	assert.match(run.output, /Broken: one server for each claim/);
});

test("an exploiter sends another id from the same list of their data", async () => {
	const { output } = await searchGame(
		`on("Sell", function(_, id) Data.hasSoldLocked = Data.hasSoldLocked or id == "locked" end)`,
		`exploiters = true,
		dataOf = function() return { pets = { { id = "spare" }, { id = "locked" } } } end,
		actions = { sell = function(ann) ann:fire("Sell", "spare") ann:check(not Data.hasSoldLocked, "unsold") end }`,
		"--whole",
	);
	assert.match(output, /Broken: unsold[^]*Sell\("locked"\): another of the sender's ids/);
});
