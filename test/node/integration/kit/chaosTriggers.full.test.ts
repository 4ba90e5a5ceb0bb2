import assert from "node:assert/strict";
import { test } from "node:test";
import { searchGame } from "./chaosGames.ts";

const BUYS = 'buy = function(ann) ann:trigger("PromptGamePassPurchaseFinished", 7) end';

/** Counts what each kind of trigger has set off since the action last reset `Data.heard`. */
const LISTENERS = `Data.heard = {}
	local function hear(player, text) table.insert(Data.heard, player.Name .. " " .. text) end
	game.MarketplaceService.PromptGamePassPurchaseFinished:Connect(function(player, _, wasPurchased)
		hear(player, tostring(wasPurchased))
	end)
	game.Players.PlayerAdded:Connect(function(player)
		player.Chatted:Connect(function(text) hear(player, text) end)
		player.CharacterAdded:Connect(function()
			make("Tool", "Pick", player.Backpack).Activated:Connect(function() hear(player, "mines") end)
			local bow = make("Tool", "Bow", player.Backpack)
			bow.Activated:Connect(function()
				bow.Enabled = false
				hear(player, "shoots")
				task.wait(0.05)
				bow.Enabled = true
			end)
		end)
	end)`;

/** Searches with an action that checks `holds` for the list `heard` of what its own trigger has set off. */
function searchTrigger(trigger: string, holds: string, options: string) {
	const action = `function(ann)
		task.wait(1)
		if not (ann.player.Parent and ann.player.Character) then return end
		local heard = {}
		Data.heard = heard
		ann:trigger(${trigger})
		Data.heard = {}
		-- If the server has crashed in a handler, the action ends here.
		task.wait()
		ann:check(#heard == 0 or ${holds}, "as expected")
	end`;
	return searchGame(LISTENERS, `${options} actions = { act = ${action} }`);
}

const KINDS = [
	["a gamepass", '"PromptGamePassPurchaseFinished", 7', "true", /closes the prompt of gamepass 7 without buying it/],
	["a chat message", '"Chatted", "/tip Player_2 30"', "/tip Player_2 30", /also says "\/tip Player_2 (?!30")/],
	["a tool", '"Backpack/Pick"', "mines", /activates Pick 4 more times at once/],
] as const;

for (const [name, trigger, own, story] of KINDS) {
	test(`only forgedTriggers adds to the trigger of ${name}, whose own event still comes last`, async () => {
		const plain = await searchTrigger(trigger, "#heard == 1", "exploiters = true,");
		assert.equal(plain.code, 0, plain.output);
		const forged = await searchTrigger(trigger, "#heard == 1", "forgedTriggers = true,");
		assert.match(forged.output, /^Broken: as expected/m);
		assert.match(forged.output, story);
		const last = await searchTrigger(trigger, `heard[#heard] == ann.name .. " ${own}"`, "forgedTriggers = true,");
		assert.equal(last.code, 0, last.output);
	});
}

test("a burst stops at a tool that disables itself", async () => {
	const { code, output } = await searchTrigger('"Backpack/Bow"', "#heard == 1", "forgedTriggers = true,");
	assert.equal(code, 0, output);
});

test("a bought gamepass is owned on every server, and rules know that", async () => {
	const main = `local store = game.DataStoreService:GetDataStore("Seen")
		game.Players.PlayerAdded:Connect(function(player)
			if game.MarketplaceService:UserOwnsGamePassAsync(player.User, 7) then
				pcall(store.SetAsync, store, tostring(player.UserId), true)
			end
		end)`;
	const rule = (holds: string): string => `actions = { ${BUYS} }, rules = { owners = function(calm)
		local seen = {}
		for _, stored in calm:all("Seen") do seen[tonumber(stored.key)] = true end
		for _, id in calm.userIds do assert(${holds}, id) end
	end }`;
	const agrees = await searchGame(
		main,
		rule("calm:ownsPass(id, 7) == (seen[id] == true) and not calm:ownsPass(id, 8)"),
	);
	assert.equal(agrees.code, 0, agrees.output);
	assert.match((await searchGame(main, rule("not seen[id]"))).output, /^Broken: owners/m);
});

test("a target that no game has found fails the search, unless it is expected or one seed is replayed", async () => {
	const main = 'make("ProximityPrompt", "Claim", make("Part", "Chest", workspace)).Triggered:Connect(function() end)';
	const opens = (name: string): string => `actions = { open = function(ann) ann:trigger("Chest/${name}") end }`;
	assert.equal((await searchGame(main, opens("Claim"))).code, 0);
	const renamed = await searchGame(main, opens("Open"));
	assert.equal(renamed.code, 1);
	assert.match(renamed.output, /^Broken: the module "chaos" names only targets.*\n +Chest\/Open\n/);
	assert.doesNotMatch(renamed.output, /every rule was kept/);
	assert.equal((await searchGame(main, `${opens("Open")}, expectedErrors = { "Chest/Open" }`)).code, 0);
	assert.equal((await searchGame(main, opens("Open"), "--seed", "2")).code, 0);
});
