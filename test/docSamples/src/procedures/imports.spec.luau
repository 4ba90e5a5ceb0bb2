-- Follows the procedures of docs/importing.md. Most specs also omit a step, to show why it is needed.
local Features = require(script.Parent.features)
local Live = require(script.Parent.live)
local Regulars = require(script.Parent.regulars)

local IMPORTS_GUILDS = {
	guilds = function(host)
		return Features.newGuilds(host.Baton, {
			importLegacy = function(bank)
				return { bank = bank }
			end,
		})
	end,
}

-- Neither sample supplies the old game's purchase ids, and no leaderboard has its scores.
local IMPORTED_REGULARS = Regulars.report({ buyer = 400, score = "none" })

local function start(cloud, language, name)
	return Live.startSample(cloud, language, name, IMPORTS_GUILDS)
end

local function storeCoins(cloud, coins)
	for userId, amount in coins do
		cloud:store("PlayerData"):set(`Player_{userId}`, amount)
	end
end

-- What old code without Baton has stored for the regulars. It keeps purchase ids in the key's metadata.
local function storeRegulars(old)
	old.server:run(function()
		local stores = old.server.game:GetService("DataStoreService")
		for userId, coins in Regulars.COINS do
			local purchases = if userId == Regulars.BUYER then { Regulars.STORED_PURCHASE } else nil
			stores:GetDataStore("PlayerData"):UpdateAsync(`Player_{userId}`, function()
				return coins, { userId }, { purchases = purchases }
			end)
		end
		stores:GetDataStore("Guilds"):SetAsync(Features.GUILD, Regulars.BANK)
	end)
end

-- Starts a server with typical DataStore code, which treats any value but a number as missing data.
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
	storeRegulars(old)
	old.visit(1, -30)
	old.visit(2, 30)
	if closesOldServers then
		old.server:close()
		cloud:wait(60)
	end
	local new = start(cloud, language, "plainImport")
	new.trade(new.join(1), new.join(2), 10)
	new.earn(new.join(4), 7)
	new.leave(1)
	new.crash()
	if old.server:isRunning() then
		old.visit(1, 0)
	end
	local last = start(cloud, language, "plainImport")
	return `{last.coinsOf(1, 2, 3, 4)}; {Regulars.revisit(last)}`
end)

-- Starts an old server with the page's code that marks a record as in use. `coins` holds each player's unsaved total.
local function startMarking(cloud, language)
	local server, sample = Live.loadSample(cloud, language, "markingCode")
	local old = { server = server, coins = {}, isImported = sample.isImported }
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
	local old, new = startMarking(cloud, language), start(cloud, language, driver)
	storeRegulars(old)
	for _, userId in { 1, 2, 3, 4 } do
		old.join(userId)
	end
	old.coins[1] -= 50
	old.coins[2] += 50
	old.coins[4] += 5
	old.save(2, true)
	old.save(4, false)
	-- User 1 reaches the new server before the old server's last save.
	old.save(1, true, 5)
	new.trade(new.join(1), new.join(2), 10)
	new.earn(new.join(5), 7)
	new.leave(1)
	new.leave(5)
	assert(old.join(1) == nil and old.join(5) == nil, "the old code has loaded a record of Baton")
	new.crash()
	old.server:crash()
	cloud:wait(600)
	local last = start(cloud, language, driver)
	return `{last.coinsOf(1, 2, 3, 4, 5)}; {Regulars.revisit(last)}`
end)

-- An old server pays 10 coins each to the imported user 1, and to user 2, who is playing on it. User 2 then gives 50
-- away, and reaches the new server before the last save. `keeps` says what the payment's write leaves alone.
local payFromOldServer = Live.scenario(function(cloud, language, keeps)
	storeCoins(cloud, { 100, 100 })
	local old, new = startMarking(cloud, language), start(cloud, language, "markedImport")
	new.coinsOf(1)
	old.join(2)
	old.server:run(function()
		local store = old.server.game:GetService("DataStoreService"):GetDataStore("PlayerData")
		for userId = 1, 2 do
			store:UpdateAsync(`Player_{userId}`, function(saved, info)
				if keeps.imported and old.isImported(saved) then
					return nil
				end
				return (tonumber(saved) or 0) + 10, { userId }, if keeps.metadata then info:GetMetadata() else nil
			end)
		end
	end)
	old.coins[2] += 10 - 50
	old.save(2, true, 5)
	return new.coinsOf(2, 1)
end)

-- A new server pays user 1, who is playing on an old one, and user 2, who is offline and not imported.
local payFromNewServer = Live.scenario(function(cloud, language)
	storeCoins(cloud, { 100, 100 })
	local old, new = startMarking(cloud, language), start(cloud, language, "markedImport")
	old.join(1)
	local isSent = pcall(new.pay, 1, 10)
	new.pay(2, 10)
	old.coins[1] += 5
	old.save(1, true)
	return `{isSent}, {new.coinsOf(1, 2)}`
end)

local retryOldPurchase = Live.scenario(function(cloud, language)
	storeRegulars(startPlain(cloud))
	return Regulars.revisit(start(cloud, language, "importWithPurchases"))
end)

local createWithPurchaseIds = Live.scenario(function(cloud)
	local isCreated, problem = pcall(Live.startBare, cloud, { importLegacy = tonumber, purchaseIds = tonumber })
	assert(not isCreated, "the driver has accepted the option")
	return tostring(problem)
end)

local IN_GOLD = {
	add = function(data, gold)
		data.gold += gold
	end,
	score = function(data)
		return data.gold
	end,
}

local migrateLater = Live.scenario(function(cloud, language)
	storeCoins(cloud, { 100, 100, 5000, 100 })
	local old = Live.startDriver(cloud, {
		defaults = { gold = 0 },
		importLegacy = function(value)
			return { gold = value }
		end,
	}, IN_GOLD)
	Regulars.play(old, "gold")
	old.trade(old.join(1), old.join(2), 30, "gold")
	local new = Live.startSample(cloud, language, "laterMigration")
	old.leave(1)
	new.trade(new.join(1), new.join(3), 10)
	-- The old server still imports, and takes newcomers.
	old.earn(old.join(4), 1, "gold")
	old.earn(old.join(5), 7, "gold")
	new.earn(new.join(6), 9)
	old.crash()
	new.server:close()
	local last = Live.startSample(cloud, language, "laterMigration")
	return `{last.coinsOf(1, 2, 3, 4, 5, 6)}; {Regulars.revisit(last)}`
end)

return function()
	for _, language in Live.LANGUAGES do
		it(`an import from plain DataStores keeps every coin only if the old servers are closed ({language})`, function()
			expect(importPlain(language, true)).to.equal(`60 140 100 7; {IMPORTED_REGULARS}`)
			expect(importPlain(language, false)).to.equal(`0 140 100 7; {IMPORTED_REGULARS}`)
		end)

		it(`an import beside old servers keeps every coin only if the driver reads their mark ({language})`, function()
			expect(importBesideOldServers(language, "markedImport")).to.equal(`40 160 100 5 7; {IMPORTED_REGULARS}`)
			expect(importBesideOldServers(language, "plainImport")).to.equal(`90 160 100 5 7; {IMPORTED_REGULARS}`)
		end)

		it(`an old server's payment must leave imported records and the mark alone ({language})`, function()
			expect(payFromOldServer(language, { imported = true, metadata = true })).to.equal("60 100")
			expect(payFromOldServer(language, { metadata = true })).to.equal("60 10")
			expect(payFromOldServer(language, { imported = true })).to.equal("110 100")
		end)

		it(`a new server cannot pay somebody who is playing on an old one ({language})`, function()
			expect(payFromNewServer(language)).to.equal("false, 105 110")
		end)

		it(`a format that returns the old purchase ids grants a retried receipt once ({language})`, function()
			expect(retryOldPurchase(language)).to.equal(Regulars.report({ score = "none" }))
		end)

		it(`a later migration reaches a returning player ({language})`, function()
			expect(migrateLater(language)).to.equal(`60 130 5010 101 7 9; {Regulars.report()}`)
		end)
	end

	it("purchaseIds is no option of the driver", function()
		expect(string.find(createWithPurchaseIds(), "purchaseIds", 1, true)).to.be.ok()
	end)
end
