-- Follows the procedures of docs/importing.md. Each spec also plays the advice that they replaced.
local Live = require(script.Parent.live)

local function storeCoins(cloud, coins)
	for userId, amount in coins do
		cloud:store("PlayerData"):set(`Player_{userId}`, amount)
	end
end

-- Old code as most games have it: whatever is not a number counts as no data.
local function startPlain(cloud)
	local server = cloud:startServer({ scripts = false })
	local old = { server = server }
	function old.visit(userId, gain)
		server:run(function()
			local store = server.game:GetService("DataStoreService"):GetDataStore("PlayerData")
			local saved = store:GetAsync(`Player_{userId}`)
			store:SetAsync(`Player_{userId}`, (if type(saved) == "number" then saved else 0) + gain)
		end)
	end
	return old
end

local importPlain = Live.scenario(function(cloud, language, closesOldServers)
	storeCoins(cloud, { 100, 100, 100 })
	local old = startPlain(cloud)
	old.visit(1, -30)
	old.visit(2, 30)
	if closesOldServers then
		old.server:close()
		cloud:wait(60)
	end
	local new = Live.startSample(cloud, language, "plainImport")
	new.trade(new.join(1), new.join(2), 10)
	new.earn(new.join(4), 7)
	new.leave(1)
	new.crash()
	if old.server:isRunning() then
		old.visit(1, 0)
	end
	return Live.startSample(cloud, language, "plainImport").coinsOf(1, 2, 3, 4)
end)

-- A server of the first update, whose players have their coins in `coins`.
local function startMarking(cloud, language)
	local server, sample = Live.loadSample(cloud, language, "markingCode")
	local old = { server = server, coins = {} }
	local players = {}
	function old.join(userId)
		players[userId] = server:join(userId).player
		old.coins[userId] = server:run(function()
			return sample.load(players[userId])
		end)
		return old.coins[userId]
	end
	function old.save(userId, isLeaving, delay)
		server:run(function()
			server.globals.task.delay(delay or 0, sample.save, players[userId], old.coins[userId], isLeaving)
		end)
		cloud:wait(1)
	end
	return old
end

local importBesideOldServers = Live.scenario(function(cloud, language, driver)
	storeCoins(cloud, { 100, 100, 100 })
	local old, new = startMarking(cloud, language), Live.startSample(cloud, language, driver)
	for _, userId in { 1, 2, 3, 4 } do
		old.join(userId)
	end
	old.coins[1] -= 50
	old.coins[2] += 50
	old.coins[4] += 5
	old.save(2, true)
	old.save(4, false)
	-- Ann reaches the new server before her last save.
	old.save(1, true, 5)
	new.trade(new.join(1), new.join(2), 10)
	new.earn(new.join(5), 7)
	new.leave(1)
	new.leave(5)
	assert(old.join(1) == nil and old.join(5) == nil, "the old code has loaded a record of Baton")
	new.crash()
	old.server:crash()
	cloud:wait(600)
	return Live.startSample(cloud, language, driver).coinsOf(1, 2, 3, 4, 5)
end)

local migrateLater = Live.scenario(function(cloud, language, version)
	storeCoins(cloud, { 100, 100, 5000, 100 })
	local old = Live.startDriver(cloud, {
		defaults = { gold = 0 },
		importLegacy = function(value)
			return { gold = value }
		end,
	})
	old.trade(old.join(1), old.join(2), 30, "gold")
	local new = Live.startSample(cloud, language, version)
	old.leave(1)
	new.trade(new.join(1), new.join(3), 10)
	-- The old server still imports, and takes newcomers.
	old.earn(old.join(4), 1, "gold")
	old.earn(old.join(5), 7, "gold")
	new.earn(new.join(6), 9)
	old.crash()
	new.server:close()
	return Live.startSample(cloud, language, version).coinsOf(1, 2, 3, 4, 5, 6)
end)

return function()
	for _, language in Live.LANGUAGES do
		it(`an import from plain DataStores keeps every coin only if the old servers are closed ({language})`, function()
			expect(importPlain(language, true)).to.equal("60 140 100 7")
			expect(importPlain(language, false)).to.equal("0 140 100 7")
		end)

		it(`an import beside old servers keeps every coin only if the driver reads their mark ({language})`, function()
			expect(importBesideOldServers(language, "markedImport")).to.equal("40 160 100 5 7")
			expect(importBesideOldServers(language, "plainImport")).to.equal("90 160 100 5 7")
		end)

		it(`a later migration reaches a returning player only with migrateImports ({language})`, function()
			expect(migrateLater(language, "laterMigration")).to.equal("60 130 5010 101 7 9")
			expect(migrateLater(language, "skippedMigration")).to.equal("60 130 10 101 7 9")
		end)
	end
end
