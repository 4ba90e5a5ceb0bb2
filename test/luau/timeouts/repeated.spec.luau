-- Rule E29: Baton does not keep running a function that always hits the script timeout.
local games = require(script.Parent.games)
local looping = require(script.Parent.looping)

local ANN, BOB, CY = 1, 2, 3

-- Ann's `OnSave` times out while `scene.isLooping` is set.
local function startDropIn(cloud)
	local scene = looping.startServer(cloud)
	scene.fills = { 0, 0, 0 }
	scene.server:run(function()
		games.dropIn(scene, function(name, userId)
			if name == "OnSave" then
				scene.fills[userId] += 1
			end
			return name == "OnSave" and userId == ANN and scene.isLooping and scene.loop()
		end)
	end)
	scene.clients = { scene.server:join(ANN), scene.server:join(BOB), scene.server:join(CY) }
	cloud:waitUntil(function()
		return (scene.dataOf(ANN) and scene.dataOf(BOB) and scene.dataOf(CY)) ~= nil
	end)
	return scene
end

local function startDriver(cloud, options)
	local scene = looping.startServer(cloud)
	scene.server:run(function()
		options.name, options.defaults = "Data", { coins = 100 }
		scene.driver = scene.Baton.DataDriver.new(options)
		scene.driver:attach()
	end)
	for userId = ANN, CY do
		scene.server:join(userId)
	end
	cloud:wait(3)
	return scene
end

local function pay(data)
	data.coins -= 10
	return true
end

local function receive(data)
	data.coins += 10
	return true
end

return function()
	it("scans skip an OnSave after two timeouts, and still keep that profile's transfers whole", function()
		local cloud = looping.newCloud()
		local scene = startDropIn(cloud)
		scene.isLooping = true
		cloud:wait(30)
		local fills = scene.fills[BOB]
		pay(scene.dataOf(ANN))
		receive(scene.dataOf(CY))
		cloud:wait(4)
		expect(scene.loops).to.equal(2)
		expect(scene.fills[BOB] > fills).to.equal(true)
		scene.server:crash()
		local other = startDropIn(cloud)
		expect(`{other.dataOf(ANN).coins} {other.dataOf(CY).coins}`).to.equal("90 110")
	end)

	it("a save stores Data although OnSave times out, and scans resume it once it finishes at a save", function()
		local cloud = looping.newCloud()
		local scene = startDropIn(cloud)
		local ann = scene.profiles[ANN]
		scene.isLooping = true
		cloud:wait(30)
		pay(ann.Data)
		scene.task.delay(0, ann.Save, ann)
		cloud:wait(10)
		expect(`{ann.LastSavedData.coins} coins, {scene.loops} timeouts`).to.equal("90 coins, 3 timeouts")
		scene.isLooping = false
		scene.task.delay(0, ann.Save, ann)
		cloud:wait(5)
		local fills = scene.fills[ANN]
		cloud:wait(4)
		expect(scene.fills[ANN] > fills).to.equal(true)
	end)

	it("other players' saves and releases finish although their scan times out", function()
		local cloud = looping.newCloud()
		local scene = startDropIn(cloud)
		pay(scene.dataOf(BOB))
		receive(scene.dataOf(CY))
		scene.isLooping = true
		scene.clients[BOB]:leave()
		scene.task.delay(0, scene.profiles[CY].Save, scene.profiles[CY])
		cloud:wait(8)
		local record = cloud:store("Data"):get("Player_2")
		expect(record.MetaData.ActiveSession).to.equal(nil)
		expect(`{record.Data.coins} {scene.profiles[CY].LastSavedData.coins}`).to.equal("90 110")
	end)

	it("TradeAsync changes all or nothing, whichever of its OnSave calls times out", function()
		for nth = 1, 7 do
			local cloud = looping.newCloud()
			local scene, calls = startDropIn(cloud), 0
			for _, profile in scene.profiles do
				profile.OnSave:Connect(function()
					calls += 1
					return calls == nth and scene.loop()
				end)
			end
			scene.task.delay(0, pcall, scene.trade, ANN, BOB, CY)
			cloud:wait(10)
			scene.server:crash()
			local other = startDropIn(cloud)
			expect(other.dataOf(ANN).coins + other.dataOf(BOB).coins + other.dataOf(CY).coins).to.equal(300)
		end
	end)

	it("a decide that times out runs once and is refunded, and the key's other requests commit", function()
		local cloud = looping.newCloud()
		local scene = startDriver(cloud, {})
		local bank = scene.Baton.escrow(scene.driver, scene.driver, "bank", {
			take = function(data, userId)
				return pay(data) and userId
			end,
			decide = function(data, userId)
				return if userId == ANN then scene.loop() else receive(data)
			end,
			refund = receive,
		})
		for userId = ANN, BOB do
			scene.task.delay(userId, bank.run, bank, scene.driver:get(userId), "Bank", userId)
		end
		cloud:wait(40)
		expect(scene.loops).to.equal(1)
		expect(`{scene.driver:get(ANN).data.coins} {scene.driver:get(BOB).data.coins}`).to.equal("100 90")
		expect(cloud:store("Data"):get("Bank").Data.coins).to.equal(110)
	end)

	it("a queued message is dropped after two timeouts, and the key's other messages are stored", function()
		local cloud = looping.newCloud()
		local scene = startDriver(cloud, {})
		scene.server:run(function()
			local guild = scene.driver:lockless("Guild"):unwrap()
			local deposit = scene.driver:message("deposit", scene.Baton.editing(receive))
			guild:queue(deposit)
			guild:queue(scene.driver:message("loop", scene.Baton.editing(scene.loop)))
			guild:queue(deposit)
		end)
		cloud:wait(300)
		expect(scene.loops).to.equal(2)
		expect(cloud:store("Data"):get("Guild").Data.coins).to.equal(120)
		expect(string.find(table.concat(scene.server.output), "[update_dropped]", 1, true)).to.be.ok()
	end)

	it("a timeout after one transaction neither blocks those that shared its commit nor later ones", function()
		local cloud = looping.newCloud()
		local scene = startDriver(cloud, {})
		local guild, committed = scene.driver:lockless("Guild"):unwrap(), 0
		for userId, seconds in { 0, 0, 5 } do
			scene.task.delay(seconds, function()
				local profile = scene.driver:get(userId)
				scene.Baton.transaction({ profile, guild }, function(ctx)
					ctx:edit(profile, pay)
					ctx:edit(guild, receive)
				end):unwrap()
				committed += 1
				return userId == ANN and scene.loop()
			end)
		end
		cloud:wait(15)
		expect(committed).to.equal(3)
	end)

	it("a replicate function that times out does not stop the other players' updates", function()
		local cloud = looping.newCloud()
		local scene = startDriver(cloud, {})
		scene.server:run(function()
			scene.Baton.replicate(scene.driver, function(data)
				return if data.coins < 100 then scene.loop() else { coins = data.coins }
			end)
		end)
		for _, client in scene.server.clients do
			expect(client:replica("Data").coins).to.equal(100)
		end
		scene.server:run(function()
			scene.driver:get(ANN):edit(pay)
			scene.driver:get(BOB):edit(receive)
		end)
		cloud:wait(3)
		expect(scene.loops).to.equal(1)
		expect(scene.server.clients[BOB]:replica("Data").coins).to.equal(110)
	end)

	for _, call in { "trade", "transaction" } do
		it(`a {call} keeps one player's later edits if the other's driver.onSaved times out`, function()
			local cloud = looping.newCloud()
			local scene = startDriver(cloud, {})
			local ann, bob = scene.driver:get(ANN), scene.driver:get(BOB)
			scene.driver.onSaved:connect(function(userId)
				return userId == ANN and scene.loop()
			end)
			local function sell(buyer, seller)
				return pay(buyer) and receive(seller)
			end
			scene.task.delay(0, function()
				ann:edit(receive)
				scene.task.defer(bob.edit, bob, receive)
				if call == "trade" then
					return scene.Baton.trade(ann, bob, scene.Baton.editing(sell))
				end
				return scene.Baton.transaction({ ann, bob }, function(ctx)
					ctx:edit(ann, pay)
					ctx:edit(bob, receive)
				end)
			end)
			cloud:wait(20)
			expect(scene.loops > 0 and bob.active).to.equal(true)
			scene.server:close()
			local other = startDriver(cloud, {}).driver
			expect(`{other:get(ANN).data.coins} {other:get(BOB).data.coins}`).to.equal("100 120")
		end)
	end
end
