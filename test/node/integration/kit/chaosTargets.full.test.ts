import assert from "node:assert/strict";
import { test } from "node:test";
import { verdictOf, searchGame } from "./chaosGames.ts";

const WORLD = `local function part(name, parent) return make("Part", name, parent or workspace) end
local function folder(name, parent) return make("Folder", name, parent or workspace) end
local function handler() return function() end end
`;

/** A remote that answers unless its caller has left. */
const IS_HERE = 'make("RemoteFunction", "IsHere").OnServerInvoke = function() return true end';

/** A map with a handler of every kind, in the layouts that real games have. */
const MAP = `${WORLD}
	local chest = part("Chest")
	make("ProximityPrompt", "Open", chest).Triggered:Connect(function() chest:Destroy() end)
	make("ProximityPrompt", "Hold", part("Lever")).TriggerEnded:Connect(handler())
	local coins = folder("Coins")
	for _ = 1, 3 do part("Coin", coins).Touched:Connect(handler()) end
	part("Pad", folder("Scenery"))
	part("Pad", folder("Shop")).Touched:Connect(handler())
	part("Gate")
	part("Gate").Touched:Connect(handler())
	part("Gate", folder("Castle")).Touched:Connect(handler())
	part("Buy 1/2 off").Touched:Connect(handler())
	make("ClickDetector", "ClickDetector", part(game.HttpService:GenerateGUID(false))).MouseClick:Connect(handler())
	local zombie = make("Model", "Zombie", workspace)
	part("HumanoidRootPart", zombie)
	make("Humanoid", "Humanoid", zombie).Touched:Connect(handler())
	local button = make("ClickDetector", "ClickDetector", part("Hover"))
	button.MouseHoverEnter:Connect(handler())
	button.RightMouseClick:Connect(handler())
	game.Players.PlayerAdded:Connect(function(player)
		player.CharacterAdded:Connect(function()
			local sword = make("Tool", "Sword", player.Backpack)
			sword.Activated:Connect(function() assert(sword.Parent == player.Character, "not equipped") end)
			part("Handle", sword).Touched:Connect(handler())
		end)
	end)`;

test("every name under Not reached works in trigger", async () => {
	const { output } = await searchGame(MAP, "");
	const names = [...output.matchAll(/with a handler:\n +(.*)/g)].flatMap((match) => match[1]!.split(", "));
	assert.deepEqual(names.sort(), [
		...["*/ClickDetector", "2 off", "Backpack/Sword", "Backpack/Sword/Handle", "Castle/Gate", "Chest/Open"],
		...["Coin", "Humanoid", "Lever/Hold", "Pad", "Workspace/Gate"],
	]);
	const actions = names.map((name) => `["${name}"] = function(ann) ann:trigger("${name}") end`);
	const run = await searchGame(MAP, `actions = { ${actions.join()} }`, "--strict");
	assert.equal(run.code, 0, run.output);
	assert.doesNotMatch(run.output, /ended with \d/);
	assert.match(verdictOf(run), /; reached: 2 prompts, 1 click detector, 7 parts, 1 tool$/);
});

test("the seed picks among clones, but a whole path means the first one", async () => {
	const main = `${WORLD} local coins = folder("Coins")
		for index = 1, 3 do part("Coin", coins).Touched:Connect(function() Data.last = index end) end`;
	const search = (name: string) =>
		searchGame(
			main,
			`actions = { take = function(ann) ann:trigger("${name}") ann:check(Data.last ~= 3, "the third") end }`,
			"--whole",
		);
	assert.match((await search("Coin")).output, /Broken: the third/);
	assert.equal((await search("Workspace/Coins/Coin")).code, 0);
});

test("a missing target ends its action without failing, and is listed only if no game had it", async () => {
	const run = await searchGame(
		`${WORLD} ${IS_HERE} make("Tool", "Axe", game.ServerStorage)
		local chest = part("Chest")
		make("ProximityPrompt", "Open", chest).Triggered:Connect(function() chest:Destroy() end)`,
		`actions = {
			open = function(ann)
				local wasThere = workspace:FindFirstChild("Chest")
				ann:trigger("Chest/Open")
				ann:check(wasThere or not ann:invoke("IsHere"), "a missing target ends the action")
			end,
			boss = function(ann) coroutine.wrap(function() ann:trigger("Boss") end)() end,
			axe = function(ann) ann:trigger("Axe") end,
		}, expectedErrors = { "Axe", "Boss" }`,
		"--strict",
	);
	assert.doesNotMatch(run.output, /no script of the game throws|ended with \d/);
	assert.match(run.output, /targets of trigger:\n +Axe: .* as "Backpack\/Axe"\.\n +Boss: the game has no Instance/);
	assert.match(verdictOf(run), /every rule was kept; left out: .*2 missing targets$/);
});

test("a pickup whose name ends in Backpack does not mean the copy that a player carries", async () => {
	const run = await searchGame(
		`${WORLD} local stand = make("Tool", "BigBackpack", workspace)
		make("ProximityPrompt", "Take", part("Handle", stand))
		game.ProximityPromptService.PromptTriggered:Connect(function(prompt, player)
			Data.isWrong = Data.isWrong or not prompt:IsDescendantOf(stand)
			stand:Clone().Parent = player.Backpack
		end)`,
		'actions = { take = function(ann) ann:trigger("BigBackpack/Handle/Take") ann:check(not Data.isWrong, "the stand") end }',
	);
	assert.equal(run.code, 0, run.output);
});

test("a prompt on an attachment is used from within its range", async () => {
	const run = await searchGame(
		`${WORLD} local attachment = make("Attachment", "Attachment", part("Tower"))
		attachment.Position = Vector3.new(0, 40, 0)
		make("ProximityPrompt", "Ring", attachment).Triggered:Connect(function(player)
			assert(player:DistanceFromCharacter(attachment.WorldPosition) <= 10, "too far")
		end)`,
		'actions = { ring = function(ann) ann:trigger("Ring") end }',
	);
	assert.match(verdictOf(run), /every rule was kept; reached: 1 prompt$/, run.output);
});

test("a prompt with its own handler and the service's counts once, also in a renamed Workspace", async () => {
	const { output } = await searchGame(
		`${WORLD} workspace.Name = "World"
		game.ProximityPromptService.PromptTriggered:Connect(handler())
		make("ProximityPrompt", "Open", part("Door")).Triggered:Connect(handler())`,
		"",
	);
	assert.match(output, /No action used 1 of 1 prompt with/);
});

const PAYING = `local market = game.MarketplaceService
	market.ProcessReceipt = function() return Enum.ProductPurchaseDecision.PurchaseGranted end
	market:BindReceiptHandler(Enum.ReceiptType.DeveloperProduct, function() return Enum.ReceiptDecision.Processed end, { 2 })
	market.PromptGamePassPurchaseFinished:Connect(function(player, id, isBought) assert(Data[player] and id == 7 and isBought) end)
	game.Players.PlayerAdded:Connect(function(player)
		player.Chatted:Connect(function(text) assert(text == "/code") end)
	end)`;

test("chat, gamepasses and receipt handlers are listed until an action or a product reaches them", async () => {
	const idle = await searchGame(PAYING, "");
	assert.match(idle.output, /2 of 2 events with a handler:\n +Chatted, PromptGamePassPurchaseFinished\n/);
	assert.match(idle.output, /receipt handlers.*"products".*\n +BindReceiptHandler for 2, ProcessReceipt\n/);
	assert.match(verdictOf(idle), /; left out: 2 events, 2 receipt handlers$/);
	const busy = await searchGame(
		PAYING,
		`products = { 1, 2 }, actions = {
			pay = function(ann) ann:trigger("Chatted", "/code") ann:trigger("PromptGamePassPurchaseFinished", 7) end,
		}`,
	);
	assert.match(verdictOf(busy), /every rule was kept; reached: 2 events, 2 receipt handlers$/, busy.output);
	const wrong = await searchGame(PAYING, 'actions = { chat = function(ann) ann:trigger("Chatted") end }', "--whole");
	assert.match(wrong.output, /trigger\("Chatted", …\) needs the message, a string/);
});

test("an action finds a remote that is renamed, replaced, or joined by a namesake after its first use", async () => {
	const steps = `if not ann:invoke("IsHere") then return end
		local storage = game.ReplicatedStorage
		local function make(name, parent)
			local remote = Instance.new("RemoteFunction")
			remote.Name, remote.Parent = name, parent
			remote.OnServerInvoke = function() return remote end
			return remote
		end
		local function expect(name, wanted)
			local _, found = pcall(ann.invoke, ann, name)
			local isRight = if type(wanted) == "string" then string.find(tostring(found), wanted) else found == wanted
			ann:check(isRight, \`{name} is {found} instead of {wanted}\`)
		end
		local shop, bank = Instance.new("Folder", storage), Instance.new("Folder")
		local first = make("Ask", shop)
		expect("Ask", first)
		first.Name = "Tell"
		expect("Tell", first)
		expect("Ask", 'no RemoteFunction "Ask" on this server. It has "IsHere", "Tell"')
		first:Destroy()
		expect("Tell", "no RemoteFunction")
		local second, third = make("Tell", shop), make("Other", bank)
		third.Name = "Tell"
		expect("Tell", second)
		bank.Parent = storage
		expect("Tell", "Several instances")
		shop.Parent = nil
		expect("Tell", third)
		bank:Destroy()`;
	const run = await searchGame(IS_HERE, `actions = { ask = function(ann) ${steps} end }`);
	assert.equal(run.code, 0, run.output);
	assert.match(run.output, /Action "ask" +[1-9]/);
});
