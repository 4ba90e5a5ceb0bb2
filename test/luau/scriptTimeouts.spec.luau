-- Rule E29: a script timeout counts as an error of the game's function (luauGames.long.test.ts runs this).
local Kit = require("@baton-kit")

local STOPPED = "the loop was stopped"
local ANN, BOB, CY = 1, 2, 3

-- Returns a scene with a server. Its `loop` stands for an endless loop, and `callsLeft` puts one into Baton's own code.
-- After a timeout, Roblox throws again at each call, so no `pcall` or `coroutine.resume` can be followed by a cleanup.
local function startServer(cloud, isTimeout)
	local isExhausted = false
	local scene = { callsLeft = math.huge }
	local function check(...)
		assert(not isExhausted, STOPPED)
		return ...
	end
	local function exhaustible(call)
		return function(...)
			return check(call(check(...)))
		end
	end
	local function counted(call)
		return function(...)
			scene.callsLeft -= 1
			return if scene.callsLeft == 0 then scene.loop() else call(...)
		end
	end
	local server = cloud:startServer({
		scripts = false,
		globals = {
			pcall = exhaustible(pcall),
			coroutine = { resume = exhaustible(coroutine.resume), running = counted(coroutine.running) },
			table = { insert = counted(table.insert), clone = counted(table.clone) },
		},
	})
	function scene.loop()
		server.globals.task.defer(function()
			isExhausted = false
		end)
		isExhausted, scene.hasLooped = isTimeout, true
		error(STOPPED)
	end
	scene.server, scene.task = server, server.globals.task
	return scene
end

-- Three players with 100 coins each, and a guild with 100 more.
local function openDriver(scene)
	local defaults = { coins = 100, isBusy = false }
	local driver = scene.Baton.DataDriver.new({ name = "Data", defaults = defaults })
	scene.gift = driver:message("gift", function(data)
		return if scene.onGift then scene.onGift() else data
	end)
	driver:attach()
	scene.driver, scene.guild = driver, driver:lockless("Guild"):unwrap()
	scene.guild:fetch():unwrap()
	function scene.load(player)
		return driver:waitForProfile(player):unwrap()
	end
	function scene.add(profile, coins)
		profile:increment("coins", coins):unwrap()
	end
	function scene.coinsOf(profile)
		return profile.data.coins
	end
end

local function openDropIn(scene)
	scene.store = scene.server.booted.require("ServerScriptService/Baton/ProfileStore").New("Data", { coins = 100 })
	function scene.load(player)
		local profile = scene.store:StartSessionAsync(`Player_{player.UserId}`)
		scene.server.game:GetService("Players").PlayerRemoving:Connect(function(leaver)
			return leaver == player and profile:EndSession()
		end)
		return profile
	end
	function scene.add(profile, coins)
		profile.Data.coins += coins
	end
	function scene.coinsOf(profile)
		return profile.Data.coins
	end
end

local function newScene(cloud, open, isTimeout)
	local scene = startServer(cloud, isTimeout)
	local server = scene.server
	scene.Baton = server:require("ServerScriptService/Baton")
	scene.clients = { server:join(ANN), server:join(BOB), server:join(CY) }
	server:run(function()
		open(scene)
		for index, name in { "ann", "bob", "cy" } do
			scene[name] = scene.load(scene.clients[index].player)
		end
	end)
	-- Makes coins from nothing, in a draft and in another profile, and then loops.
	function scene.mint(data)
		data.coins += 1000
		scene.add(scene.cy, 1000)
		scene.loop()
	end
	return scene
end

-- A trade that leaves the coins as they are.
local function greet(scene, a, b)
	return scene.Baton.trade(
		a,
		b,
		scene.Baton.editing(function(first, second)
			first.greetings, second.greetings = (first.greetings or 0) + 1, (second.greetings or 0) + 1
		end)
	)
end

local function buy(scene)
	local grant = scene.Baton.receipts(scene.driver, { [1] = scene.Baton.editing(scene.mint) })
	grant({ PlayerId = ANN, ProductId = 1, PurchaseId = "P1" })
end

local DRIVER_CASES = {
	["in an edit"] = function(scene)
		scene.ann:edit(scene.mint)
	end,
	["in a nested edit"] = function(scene)
		scene.ann:edit(function()
			scene.add(scene.guild, 1000)
			scene.bob:edit(function()
				scene.ann:edit(scene.mint)
			end)
		end)
	end,
	["in an update"] = function(scene)
		scene.ann:update(function(data)
			scene.mint(table.clone(data))
		end)
	end,
	["in a queued message"] = function(scene)
		scene.guild:queue(scene.driver:message("mint", scene.Baton.editing(scene.mint)))
	end,
	["in a trade"] = function(scene)
		scene.Baton.trade(scene.ann, scene.bob, scene.Baton.editing(scene.mint))
	end,
	["in a transaction"] = function(scene)
		scene.Baton.transaction({ scene.ann, scene.bob }, function(ctx)
			ctx:edit(scene.ann, scene.mint)
		end)
	end,
	["in a transaction with a lockless key"] = function(scene)
		scene.Baton.transaction({ scene.ann, scene.guild }, function(ctx)
			ctx:edit(scene.guild, scene.mint)
		end)
	end,
	["in a trade that has waited on a busy server"] = function(scene)
		local crowd = {}
		for index = 1, 44 do
			crowd[index] = scene.driver:load(`Crowd_{index}`):unwrap()
		end
		for index = 1, 41, 2 do
			scene.task.spawn(greet, scene, crowd[index], crowd[index + 1])
			scene.add(crowd[index], 1)
		end
		scene.task.defer(greet, scene, scene.bob, crowd[43])
		scene.Baton.trade(scene.ann, crowd[44], scene.Baton.editing(scene.mint))
	end,
	["in a purchase"] = buy,
	["in a purchase that has waited for a trade"] = function(scene)
		scene.task.spawn(greet, scene, scene.ann, scene.bob)
		buy(scene)
	end,
	["in an escrow's take"] = function(scene)
		local steps = { count = 1, take = scene.mint, give = print, refund = print }
		scene.Baton.stock(scene.driver, "Sale", steps):run(scene.ann)
	end,
	["in a message"] = function(scene)
		scene.onGift = scene.loop
		scene.gift:send(CY, 1)
	end,
	["in a trade's onChanged listener"] = function(scene)
		scene.ann.onChanged:once(scene.loop)
		greet(scene, scene.ann, scene.bob)
	end,
	["in the listener of an undo event"] = function(scene)
		scene.bob:edit(function()
			scene.add(scene.cy, 1000)
			scene.cy.onChanged:once(scene.loop)
			error(STOPPED)
		end)
	end,
	["after save"] = function(scene)
		scene.ann:set("isBusy", true)
		scene.ann:save()
		scene.loop()
	end,
	["after a save during a trade"] = function(scene)
		scene.task.spawn(greet, scene, scene.ann, scene.bob)
		scene.ann:save()
		scene.loop()
	end,
	["after a save during a transaction, which is stored whole"] = function(scene)
		scene.add(scene.ann, -10)
		scene.add(scene.bob, 10)
		scene.task.spawn(scene.Baton.transaction, { scene.ann, scene.bob }, function(ctx)
			ctx:set(scene.ann, { coins = 100, isBusy = false })
			ctx:set(scene.bob, { coins = 100, isBusy = false })
		end)
		scene.ann:save()
		scene.loop()
	end,
	["in a message that has waited for a transaction, which is stored whole"] = function(scene)
		scene.onGift = scene.loop
		scene.add(scene.cy, -10)
		scene.add(scene.bob, 10)
		scene.task.spawn(scene.gift.send, scene.gift, CY, 1)
		scene.Baton.transaction({ scene.cy, scene.bob }, function(ctx)
			ctx:set(scene.cy, { coins = 100, isBusy = false })
			ctx:set(scene.bob, { coins = 100, isBusy = false })
		end)
	end,
	["after a save that a release waits for"] = function(scene)
		scene.bob:set("isBusy", true)
		scene.task.delay(0, scene.bob.release, scene.bob)
		scene.bob:save()
		scene.loop()
	end,
	["in onReleasing, whose next handler still runs"] = function(scene)
		scene.add(scene.bob, -10)
		scene.bob:onReleasing(scene.loop)
		scene.bob:onReleasing(function()
			scene.add(scene.bob, 10)
		end)
		scene.bob:release()
	end,
}

local DROP_IN_CASES = {
	["in TradeAsync"] = function(scene)
		scene.store:TradeAsync({ scene.ann, scene.bob }, function()
			scene.mint(scene.ann.Data)
		end)
	end,
	["in OnLastSave"] = function(scene)
		scene.bob.OnLastSave:Connect(scene.loop)
		scene.bob:EndSession()
	end,
	["in OnSessionEnd"] = function(scene)
		scene.bob.OnSessionEnd:Connect(scene.loop)
		scene.bob:EndSession()
	end,
}

return function()
	-- Runs `case` until its loop is stopped, and then for `pause` seconds.
	local function interrupt(open, case, isTimeout, pause)
		local cloud = Kit.Cloud.new()
		cloud:expectError(STOPPED)
		cloud:expectWarning(STOPPED)
		cloud:expectWarning("script_timeout")
		cloud:expectError("a script timeout interrupted this call")
		if case == DRIVER_CASES["in a queued message"] then
			cloud:expectWarning("update_dropped")
		end
		local scene = newScene(cloud, open, isTimeout)
		scene.task.delay(0, case, scene)
		cloud:waitUntil(function()
			return scene.hasLooped == true
		end, 120)
		cloud:wait(pause)
		return cloud, scene
	end

	local function expectStored(cloud, scene, open, coins)
		for _, client in scene.clients do
			client:leave()
		end
		cloud:wait(20)
		for userId = ANN, CY do
			local record = cloud:store("Data"):get(`Player_{userId}`)
			local lock = record.Lock or (record.MetaData and record.MetaData.ActiveSession)
			assert(lock == nil, `user {userId} is locked out:\n{table.concat(scene.server.output, "\n")}`)
		end
		local other = newScene(cloud, open, false)
		expect(`{other.coinsOf(other.ann)} {other.coinsOf(other.bob)} {other.coinsOf(other.cy)}`).to.equal(coins)
		return other
	end

	-- Returns true if Baton has warned of a timeout.
	local function play(open, case, isTimeout, pause)
		local cloud, scene = interrupt(open, case, isTimeout, pause)
		scene.server:run(function()
			scene.add(scene.ann, -50)
			scene.add(scene.cy, 50)
			if case == DRIVER_CASES["in a queued message"] and not isTimeout then
				assert(not scene.guild:save().success, "the save does not report the dropped message")
			end
			if open == openDriver then
				local listener = scene.guild.onChanged:once(function() end)
				scene.add(scene.guild, 1)
				assert(not listener.connected, "onChanged no longer fires")
				scene.guild:save():unwrap()
			end
		end)
		local other = expectStored(cloud, scene, open, "50 100 150")
		expect(open == openDropIn or other.guild.data.coins == 101).to.equal(true)
		return string.find(table.concat(scene.server.output), "[script_timeout]", 1, true) ~= nil
	end

	for open, cases in { [openDriver] = DRIVER_CASES, [openDropIn] = DROP_IN_CASES } do
		for where, case in cases do
			it(`later edits are stored and locks are released after a timeout {where}`, function()
				expect(play(open, case, true, 2)).to.equal(true)
				-- Events can come before the repair. A drop-in's writes make no call that could start it.
				if open == openDriver then
					expect(play(open, case, true, 0)).to.equal(true)
				end
			end)

			it(`later edits are stored and locks are released after a plain error {where}`, function()
				expect(play(open, case, false, 0)).to.equal(false)
			end)
		end
	end

	it("later edits are stored wherever a timeout stops a loop around edit", function()
		local function toggle(data)
			data.isBusy = not data.isBusy
		end
		for calls = 1, 20 do
			play(openDriver, function(scene)
				local toggling = scene.driver:message("toggle", scene.Baton.editing(toggle))
				scene.callsLeft = calls
				while true do
					scene.ann:edit(toggle)
					scene.guild:queue(toggling)
				end
			end, true, 0)
		end
	end)

	it("a transfer inside one edit does not build on an interrupted trade", function()
		local cloud, scene = interrupt(openDriver, DRIVER_CASES["in a trade's onChanged listener"], true, 0)
		scene.server:run(function()
			scene.cy:edit(function(data)
				data.coins += 10
				scene.add(scene.bob, -10)
			end)
		end)
		expectStored(cloud, scene, openDriver, "100 90 110")
	end)

	it("an interrupted edit is undone before the player that it paid can leave", function()
		local cloud, scene = interrupt(openDriver, DRIVER_CASES["in an edit"], true, 0)
		scene.clients[CY]:leave()
		expectStored(cloud, scene, openDriver, "100 100 100")
	end)

	it("a shared gift whose function times out keeps waiting, and the next one is paid once", function()
		local cloud = Kit.Cloud.new()
		cloud:expectError(STOPPED)
		cloud:expectWarning("script_timeout")
		cloud:expectWarning("")
		local scene = startServer(cloud, true)
		local Baton = scene.server:require("ServerScriptService/Baton")
		local ann, loops = scene.server:join(ANN), 0
		local sender = startServer(cloud, false)
		sender.server:run(function()
			openDropIn(sender)
			sender.store:MessageAsync(`Player_{ANN}`, { coins = 1000, loops = true })
			sender.store:MessageAsync(`Player_{ANN}`, { coins = 7 })
		end)
		scene.server:run(function()
			local driver = Baton.DataDriver.new({
				name = "Data",
				defaults = { coins = 100 },
				shareWith = "ProfileStore",
				key = function(player)
					return `Player_{player.UserId}`
				end,
			})
			driver:message("gift", function(data, gift)
				if gift.loops then
					loops += 1
					scene.loop()
				end
				return { coins = data.coins + gift.coins }
			end, { receiveShared = true })
			driver:attach()
			scene.ann = driver:waitForProfile(ann.player):unwrap()
		end)
		cloud:wait(60)
		scene.server:run(function()
			scene.ann:increment("coins", 1):unwrap()
			scene.ann:save():unwrap()
		end)
		cloud:wait(20)
		ann:leave()
		cloud:wait(20)
		local record = cloud:store("Data"):get(`Player_{ANN}`)
		expect(`{record.Data.coins} coins, {#record.GlobalUpdates[2]} waiting, {loops} loop`).to.equal("108 coins, 1 waiting, 1 loop")
		expect(record.Lock).to.equal(nil)
	end)
end
