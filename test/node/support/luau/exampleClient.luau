-- Plays the built example, which is place 2, by clicking in its client's windows. User 1 owns the game.

local encode = import("json")
local newScreen = import("screen")

local scheduler = import("scheduler")(function(_, message: string)
	error(message, 0)
end)
local Cloud = import("kitLibrary")(scheduler, 1, 2, print).api().Cloud

local HOP, STALL, CRASH, INTERRUPT = "Hop to", "Stall saves", "Simulate a crash", "Interrupt a trade"
local HANDOFF = "Hand off"
local COUNTDOWN = 3
local scenes: { { title: string, play: () -> () } } = {}

local function scene(title: string, play: () -> ())
	table.insert(scenes, { title = title, play = play })
end

local function join(server: any, userId: number, name: string): any
	local screen = newScreen(server:join(userId, name))
	screen.expect("Your items: sword")
	return screen
end

-- Returns the owner's screen, a server that has run for a while, and its cloud.
local function begin(seed: number?, options: any?): (any, any, any)
	local cloud = Cloud.new({ seed = seed })
	local server = cloud:startServer(options)
	cloud:wait(10)
	return join(server, 1, "Ann"), server, cloud
end

local function expectPlaying(screen: any)
	local coins = tonumber(screen.expect("Your coins: (%d+)", 30))
	screen.press("Earn a coin")
	screen.expect(`Your coins: {coins + 1}\n`)
end

-- Opens a trade of the seller's item for 30 coins, which only the buyer has yet to confirm.
local function offerSale(seller: any, buyer: any, kind: string)
	seller.press("Invite")
	buyer.press("Accept")
	seller.press(`Add {kind}`)
	buyer.expect(`gives {kind}`)
	buyer.find("Coins to give").Text = "30"
	buyer.press("Set coins")
	seller.expect("gives 30 coins")
	seller.press("Confirm")
	buyer.expect(`gives {kind} %(confirmed%)`)
end

scene("the shop and the product", function()
	local prompted: number?
	local function prompt(_service: any, _player: any, productId: number)
		prompted = productId
	end
	local ann, server = begin(1, { services = { MarketplaceService = { PromptProductPurchase = prompt } } })
	local workspace = server.game.Workspace
	assert(workspace.Floor.Anchored and workspace:FindFirstChildOfClass("SpawnLocation").Anchored, "a floor and a spawn")
	for _ = 1, 3 do
		ann.press("Earn a coin")
		ann.press("Buy a bow")
	end
	ann.expect("Your coins: 1\nYour items: sword, bow, bow$")
	ann.press("Buy 100 coins")
	ann.client:buy(prompted)
	ann.expect("Your coins: 101")
	local bob = join(server.cloud:startServer(), 2, "Bob")
	assert(ann.find("Test panel") and not bob.find("Test panel"), "only the owner has the panel")
end)

scene("the windows collapse, and leave a phone's controls free", function()
	local ann, server, cloud = begin()
	local bob = join(server, 2, "Bob")
	bob.press("Shop$")
	assert(not bob.sees("Your coins") and not bob.sees("Invite Ann"), "all windows are collapsed")
	bob.press("Trade$")
	assert(bob.sees("Invite Ann") and not bob.sees("Your coins"), "one window is open")
	bob.press("Trade$")
	ann.press("Invite Bob")
	cloud:wait(1)
	assert(bob.sees("^Accept"), "an invitation opens the trade window")
	cloud:wait(31)
	assert(not bob.sees("^Accept"), "the invitation expires")

	-- A small phone, a large one and a tablet, in landscape.
	for width, jumpButton in { [568] = 95, [932] = 95, [1024] = 170 } do
		for _, element in ann.client.player.PlayerGui:FindFirstChildOfClass("ScreenGui"):GetChildren() do
			local size: number = element.Size.X.Scale * width + element.Size.X.Offset
			local left: number = element.Position.X.Scale * width + element.Position.X.Offset
			assert(left >= 0.4 * width - 1, `a {element.ClassName} covers the thumbstick`)
			assert(left + size <= width - jumpButton, `a {element.ClassName} covers the jump button`)
		end
	end
end)

scene("a handoff", function()
	local ann, first, cloud = begin()
	local bob = join(first, 2, "Bob")
	ann.press(HANDOFF)
	local topic = ann.expect("Handoff: loaded in .*101 before, 101 after.*Request: sent to (%S+) .*Reply: received", 20)
	assert(topic == `CKHandoff_{first.game.JobId}`, "the request goes to the holder")
	expectPlaying(ann)
	expectPlaying(bob)
	cloud:fail("Teleport", 5)
	ann.press(HANDOFF)
	ann.expect("running\n.*Handoff failed, so you stay")
	expectPlaying(ann)
end)

scene("the trade window", function()
	local ann, server, cloud = begin()
	local bob = join(server, 2, "Bob")
	ann.expect("Bob holds sword")
	assert(ann.find("Bob holds").TextColor3.B == 0, "the color of Bob's sword")
	ann.press("Buy a shield")
	ann.expect("sword, shield")
	ann.press("Equip sword")
	ann.expect("Unequip sword")
	offerSale(ann, bob, "shield")
	assert(not ann.find("^Confirm") and not ann.find("Add sword"), "Ann has confirmed, and her sword is equipped")
	ann.press("Set coins")
	ann.expect("Enter a number of coins")
	ann.press("Remove shield")
	bob.expect("Ann gives nothing$")
	bob.press("Cancel")
	ann.expect("Bob cancelled")
	offerSale(ann, bob, "shield")
	bob.press("Confirm")
	ann.expect("Trading in 2 s")
	ann.expect("The trade is complete")
	ann.expect("You traded shield for 30 coins")
	bob.expect("Your coins: 70\nYour items: sword, shield$")

	ann.press("Unequip sword")
	offerSale(ann, bob, "sword")
	bob.client:leave()
	ann.expect("No other player")
	bob.client:join()
	bob.expect("Your coins: 70")
	offerSale(ann, bob, "sword")
	bob.press("Confirm")
	cloud:wait(COUNTDOWN + 0.1)
	bob.client:hop(cloud:startServer(), 0)
	bob.expect("Your coins: 40\nYour items: sword, shield, sword$", 20)
	ann.expect("Your coins: 140\nYour items: none")
end)

scene("a hop, a stall and a crash", function()
	local ann, first = begin()
	ann.expect("Join: loaded in")
	ann.press(HOP)
	assert(tonumber(ann.expect("Hop: loaded in (%S+) s\nCoins: 101 before, 101 after", 20)) < 3, "a quick hop")
	local second = ann.client.server
	assert(second ~= first, "another server")
	ann.expect("Session lock: held by this server")

	ann.press(STALL)
	ann.press("Buy a shield")
	ann.expect("DataStore: failing, MemoryStore: ok", 24)
	ann.expect("Stall: saved after 2%d%.%d s\nCoins: 82 in play, 82 stored\nItems: 2 in play, 2 stored", 40)
	ann.expect("Unprotected changes: 0.0 s", 40)
	ann.expect("DataStore: ok, MemoryStore: ok, Messaging: ok\nUnprotected changes: 0.0 s", 65)

	local bob = join(second, 2, "Bob")
	ann.press(CRASH)
	ann.expect(`Session lock: held by server {string.gsub(string.sub(second.game.JobId, 1, 8), "%p", "%%%0")}`, 20)
	local seconds, coins = ann.expect("Crash: loaded in (%S+) s\nCoins: 90 before, (%d+) after", 30)
	assert(tonumber(seconds) > 3 and tonumber(seconds) <= 14 and tonumber(coins) >= 86, `{seconds} s, {coins} coins`)
	assert(bob.client.server == ann.client.server, "the players stay together")
	expectPlaying(bob)
	-- This player joins the crashed server.
	expectPlaying(newScreen(second:join(3, "Cid")))
end)

scene("interrupted trades", function()
	local ann = begin()
	local coins, outcomes = 100, {}
	for _ = 1, 8 do
		ann.press(INTERRUPT)
		ann.expect("Loading your data", 20)
		local after, outcome = ann.expect(`Interrupted trade: loaded in .*Coins: {coins} before, (%d+) after.*The trade (.+) for both`, 40)
		coins -= if outcome == "completed" then 10 else 0
		assert(tonumber(after) == coins, `{outcome}, with {after} coins`)
		assert(tonumber(ann.expect("loaded in (%S+) s")) <= 18, "the wait after a crash during a trade")
		outcomes[outcome] = true
	end
	assert(outcomes.completed and outcomes["was rolled back"], "both outcomes occur")
end)

scene("failed hops", function()
	local ann, server, cloud = begin()
	ann.press(STALL)
	ann.press(HOP)
	ann.expect("Hop failed, so you stay: Your data could not be saved", 60)
	expectPlaying(ann)
	ann.expect("Coins: 103 in play, 103 stored", 20)
	cloud:fail("Teleport", 5)
	ann.press(HOP)
	ann.expect("Hop failed, so you stay: HTTP 500")
	expectPlaying(ann)
	cloud:fail("Teleport", 20)
	ann.press(CRASH)
	cloud:wait(15)
	assert(string.find(ann.client:kickMessage(), "Please rejoin"), "a crashed server keeps no player")

	ann, server, cloud = begin(1, { services = { TeleportService = { TeleportAsync = function() end } } })
	ann.press(HOP)
	ann.expect("Session lock: free", 15)
	server:trigger("TeleportService", "TeleportInitFailed", ann.client.player, server.globals.Enum.TeleportResult.GameFull)
	ann.expect("you stay: GameFull")
	expectPlaying(ann)
	ann.press(HOP)
	ann.expect("you stay: The teleport timed out", 70)
	expectPlaying(ann)
end)

scene("Studio", function()
	local player = join(Cloud.new():startServer({ isStudio = true }), -1, "Player1")
	player.expect("Session lock: held by this server")
	for _, button in { HOP, HANDOFF, CRASH, INTERRUPT } do
		player.press(button)
		player.expect("Studio has no lock handoff")
		expectPlaying(player)
	end
	player.press(STALL)
	player.expect("DataStore: failing.*Unprotected changes: [1-9]", 24)
	player.expect("Coins: 105 in play, 105 stored", 40)

	local cloud = Cloud.new()
	cloud:addFault({ service = "DataStore", effect = "failBefore", message = "You must publish this place to the web to access DataStore." })
	join(cloud:startServer({ isStudio = true }), -1, "Player1").expect("Session lock: in memory")
end)

for button, pause in { [HOP] = 0, [HANDOFF] = 0, [STALL] = 1, [CRASH] = 7.5, [INTERRUPT] = 1 } do
	scene(`a buyer accepts during {button}`, function()
		local ann, server, cloud = begin()
		local bob = join(server, 2, "Bob")
		offerSale(ann, bob, "sword")
		-- The countdown ends `pause` seconds after the button is pressed.
		if pause < COUNTDOWN then
			bob.press("Confirm")
			cloud:wait(COUNTDOWN - pause - 0.05)
			ann.press(button)
		else
			ann.press(button)
			cloud:wait(pause - COUNTDOWN)
			bob.press("Confirm")
		end
		cloud:wait(60)
		local isSold: boolean = ann.expect("Your items: (%a+)") ~= "sword"
		bob.expect(if isSold then "Your coins: 70\nYour items: sword, sword$" else "Your coins: 100\nYour items: sword$")
		expectPlaying(ann)
		expectPlaying(bob)
	end)
end

local BUTTONS, PAUSES = { HOP, STALL, CRASH, INTERRUPT }, { 0, 2, 7.5, 24 }
for row, first in BUTTONS do
	for column, second in BUTTONS do
		for index, third in BUTTONS do
			-- Each pair of buttons meets each pause.
			local pause: number = PAUSES[(row + column + index) % #PAUSES + 1]
			scene(`{first}, {second} and {third}, {pause} s apart`, function()
				local ann, _, cloud = begin(index)
				for _, button in { first, second, third } do
					ann.press(button)
					cloud:wait(pause)
				end
				cloud:wait(50)
				expectPlaying(ann)
				assert(not ann.find("NOT ATOMIC"), "the trade is atomic")
			end)
		end
	end
end

for _, other in { HOP, HANDOFF, STALL, CRASH, INTERRUPT } do
	for _, order in { { HANDOFF, other }, { other, HANDOFF } } do
		for _, pause in PAUSES do
			scene(`{order[1]} and {order[2]}, {pause} s apart`, function()
				local ann, _, cloud = begin()
				ann.press(order[1])
				cloud:wait(pause)
				ann.press(order[2])
				cloud:wait(50)
				expectPlaying(ann)
				assert(not ann.find("NOT ATOMIC"), "the trade is atomic")
			end)
		end
	end
end

local failures: { string } = {}
for _, each in scenes do
	local isDone = false
	scheduler.task.spawn(function()
		local isPassed, cause = pcall(each.play)
		if not isPassed then
			table.insert(failures, `{each.title}: {cause}`)
		end
		isDone = true
	end)
	scheduler.run(function(): boolean
		return isDone
	end)
	assert(isDone, `{each.title} never ends`)
	assert(scheduler.leaveFollowers() == "", `a script has thrown an error in {each.title}`)
end
assert(#failures == 0, table.concat(failures, "\n\n"))
hostEmit(encode({ type = "end" }))
