import assert from "node:assert/strict";
import { test } from "node:test";
import { verdictOf, searchGame } from "./chaosGames.ts";

const WORLD = `local function part(name, parent) return make("Part", name, parent or workspace) end
local function handler() return function() end end
`;

test("a search names the handlers that it never set off, and the calls that were refused", async () => {
	const run = await searchGame(
		`${WORLD}
		on("Buy", function() pcall(function() workspace:Raycast() end) pcall(require, 123) end)
		on("AddCash", handler())
		on("Baton_UI/Purses", handler())
		make("RemoteEvent", "OnlyToClients")
		make("RemoteFunction", "Ask", make("Folder", "Shop")).OnServerInvoke = handler()
		make("RemoteFunction", "Ask", make("Folder", "Bank")).OnServerInvoke = handler()
		make("ClickDetector", "ClickDetector", part("Button")).MouseClick:Connect(handler())
		for _ = 1, 50 do part("Coin").Touched:Connect(handler()) end
		part("Wall")
		game.Players.PlayerAdded:Connect(function(player)
			local prompt = Instance.new("ProximityPrompt")
			prompt.Triggered:Connect(handler())
			local plot = make("Model", game.HttpService:GenerateGUID(false), workspace)
			prompt.Parent = part("Till", plot)
			task.wait(1)
			plot:Destroy()
		end)`,
		`actions = { buy = function(ann) ann:fire("Buy") ann:invoke("ReplicatedStorage/Shop/Ask") end }`,
		"--strict",
	);
	assert.equal(run.code, 0, run.output);
	assert.match(
		run.output,
		new RegExp(
			[
				"Not reached:",
				"The kit refused these calls.*",
				String.raw`require\(123\) \(.*main\.server\.luau:\d+\),\s+Workspace:Raycast \(.*main\.server\.luau:\d+\)`,
				"No action called 2 of 4 remotes with a handler:",
				"AddCash, Bank/Ask",
				"No action used 1 of 1 prompt with a handler:",
				"Till/ProximityPrompt",
				"No action clicked 1 of 1 click detector with a handler:",
				"Button/ClickDetector",
				"No action touched 1 of 1 part with a handler:",
				"Coin\n\n",
			].join("\n +"),
		),
	);
	assert.match(
		verdictOf(run),
		/every rule was kept; left out: 2 remotes, 1 prompt, 1 click detector, 1 part, 2 refused calls$/,
	);
});

test("two stands with one handler count separately", async () => {
	const { output } = await searchGame(
		`${WORLD} for _, egg in { "CheapEgg", "GoldEgg" } do
			make("ProximityPrompt", "Prompt", part("Stand", make("Model", egg, workspace))).Triggered:Connect(handler())
		end`,
		'actions = { hatch = function(ann) ann:trigger("Workspace/CheapEgg/Stand/Prompt") end }',
	);
	assert.match(output, /1 of 2 prompts with a handler:\n +GoldEgg\/Stand\/Prompt\n/);
});

test("actions can use the names that the report prints, also for Flamework's namespaces", async () => {
	const main = `${WORLD} local functions = make("Folder", "Functions")
		for _, name in { "pets", "items" } do
			on("Up", handler(), make("Folder", name))
			on("sell", handler(), functions)
			table.remove(functions:GetChildren()):SetAttribute("id", name .. "/sell")
			make("ProximityPrompt", "Prompt", part(name)).Triggered:Connect(handler())
		end`;
	const { output } = await searchGame(
		main,
		'actions = { use = function(ann) ann:fire("pets/Up") ann:fire("pets/sell") ann:trigger("pets/Prompt") end }',
	);
	assert.match(output, /2 of 4 remotes.*\n +items\/sell, items\/Up\n.*1 of 2 prompts.*\n +items\/Prompt\n/);
});

test("a hundred remotes take a few lines, unless the report is whole", async () => {
	const main = "for index = 1, 100 do on(`RequestNumber{index}`, print) end";
	const { output } = await searchGame(main, "");
	assert.match(
		output,
		/100 of 100 remotes.*\n +RequestNumber1, RequestNumber2, (.*\n){3,5}.*more, which --whole lists/,
	);
	assert.equal((await searchGame(main, "", "--whole")).output.match(/RequestNumber\d+/g)!.length, 100);
});

test("a broken rule is preceded by the refused call that may have caused it", async () => {
	const { output } = await searchGame("pcall(workspace.Raycast, workspace)", "rules = { never = error }", "--whole");
	assert.match(output, /Workspace:Raycast \(.*main\.server\.luau:\d+\)\n\nBroken: never/);
});

test("a player uses prompts, click detectors and parts by name, path or instance", async () => {
	const run = await searchGame(
		`${WORLD}
		local function count(place)
			return function(who)
				local player = if who:IsA("Player") then who else game.Players:GetPlayerFromCharacter(who.Parent)
				assert(player:DistanceFromCharacter(place.Position) < 5, "too far")
				Data[player].coins += 1
			end
		end
		local shop, button, coin = part("Shop"), part("Button"), part("Coin")
		shop.Position, button.Position, coin.Position = Vector3.new(90, 0, 0), Vector3.new(0, 90, 0), Vector3.new(0, 0, 90)
		part("Coin", game.ServerStorage)
		make("ProximityPrompt", "Buy", shop).Triggered:Connect(count(shop))
		make("ClickDetector", "ClickDetector", button).MouseClick:Connect(count(button))
		coin.Touched:Connect(count(coin))`,
		`actions = { use = function(ann)
			for _, target in { "Buy", "Workspace/Button/ClickDetector", workspace.Coin, "Coin" } do
				local before, hasCharacter = Data[ann.player].coins, ann.player.Character ~= nil
				ann:trigger(target)
				ann:check(not hasCharacter or Data[ann.player].coins == before + 1, "a use counts once")
			end
		end }`,
		"--trace",
		"--games",
		"2",
	);
	assert.equal(run.code, 0, run.output);
	assert.match(
		run.output,
		/does "use": triggers Buy\n.* triggers Workspace\/Button\/ClickDetector in .*\n.* triggers Workspace\/Coin /,
	);
	assert.doesNotMatch(run.output, /Not reached|ended with \d/);
	assert.match(verdictOf(run), /every rule was kept; reached: 1 prompt, 1 click detector, 1 part$/);
});

test("a prompt is held for its duration and reaches ProximityPromptService, unless it is disabled", async () => {
	const run = await searchGame(
		`${WORLD}
		local held, off = make("ProximityPrompt", "Held", part("Door")), make("ProximityPrompt", "Off", part("Safe"))
		held.HoldDuration, off.Enabled = 1, false
		local began = {}
		held.PromptButtonHoldBegan:Connect(function(player) began[player] = began[player] or time() end)
		game.ProximityPromptService.PromptTriggered:Connect(function(prompt, player)
			assert(prompt == held and time() - began[player] >= 0.99)
		end)`,
		`actions = { use = function(ann) ann:trigger("Off") ann:trigger("Held") end }`,
	);
	assert.equal(run.code, 0, run.output);
	assert.match(run.output, /No action used 1 of 2 prompts with a handler:\n +Safe\/Off\n/);
});

test("trigger explains a target that it cannot use", async () => {
	for (const [target, text] of [
		['"Sign"', /Workspace\.Sign is a Model\. Pass a ProximityPrompt/],
		['"Gem"', /the game has no Instance "Gem"/],
		["nil", /trigger takes a name, a path or an instance, not nil/],
	] as const) {
		const main = `${WORLD} make("Model", "Sign", workspace)`;
		const { output } = await searchGame(
			main,
			`actions = { use = function(ann) ann:trigger(${target}) end }`,
			"--whole",
		);
		assert.match(output, text);
	}
});

test("a change that only a forged call makes counts too", async () => {
	const { output } = await searchGame(
		`on("Pay", function(player, amount) if amount ~= 5 then Data[player].coins += 1 end end) on("Look", print)`,
		`actions = { pay = function(ann) ann:fire("Pay", 5) ann:fire("Look") end },
		exploiters = true, dataOf = function(player) return Data[player] end`,
	);
	assert.match(output, /never changed their caller's data.*\n {4}Look\n/);
});

test("dataOf reveals the remotes that change nothing, despite passive income and yields", async () => {
	const run = await searchGame(
		`local function pay(player) Data[player].coins += 1 end
		task.spawn(function()
			while task.wait(0.25) do
				for _, player in game.Players:GetPlayers() do pay(player) end
			end
		end)
		on("Now", pay)
		on("Later", function(player) task.delay(2, pay, player) end)
		on("Promised", function(player)
			coroutine.wrap(function()
				pcall(function() game.DataStoreService:GetDataStore("Shop"):SetAsync("key", 1) end)
				task.wait(1)
				pay(player)
			end)()
		end)
		on("Idle", function() task.wait(3) end)
		on("Others", function(player)
			for _, other in game.Players:GetPlayers() do
				if other ~= player then pay(other) end
			end
		end)
		make("RemoteFunction", "Sell").OnServerInvoke = function(player) task.wait(1) pay(player) end
		make("RemoteFunction", "Look").OnServerInvoke = function() task.wait(1) end`,
		`actions = { all = function(ann)
			for _, name in { "Idle", "Now", "Later", "Promised", "Others" } do ann:fire(name) end
			ann:invoke("Sell")
			ann:invoke("Look")
			Data[ann.player].coins += 1
		end }, dataOf = function(player) return Data[player] end`,
	);
	assert.match(run.output, /never changed their caller's data.*\n {4}Idle, Look, Others\n/);
	assert.match(verdictOf(run), /every rule was kept; reached: 7 remotes$/);
});
