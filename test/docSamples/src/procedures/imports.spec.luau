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

-- The sample does not supply the old game's purchase ids, and no leaderboard has its scores.
local IMPORTED_REGULARS = Regulars.report({ buyer = 400, score = "none" })

local function start(cloud, name)
	return Live.startSample(cloud, name, IMPORTS_GUILDS)
end

local function storeCoins(cloud, coins)
	for userId, amount in coins do
		cloud:store("PlayerData"):set(`Player_{userId}`, amount)
	end
end

-- What old code without Baton has stored for the regulars.
local function storeRegulars(old)
	old.server:run(function()
		local stores = old.server.game:GetService("DataStoreService")
		for userId, coins in Regulars.COINS do
			stores:GetDataStore("PlayerData"):UpdateAsync(`Player_{userId}`, function()
				return coins, { userId }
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

local importPlain = Live.scenario(function(cloud, closesOldServers)
	storeCoins(cloud, { 100, 100, 100 })
	local old = startPlain(cloud)
	storeRegulars(old)
	old.visit(1, -30)
	old.visit(2, 30)
	if closesOldServers then
		old.server:close()
		cloud:wait(60)
	end
	local new = start(cloud, "plainImport")
	new.trade(new.join(1), new.join(2), 10)
	new.earn(new.join(4), 7)
	new.leave(1)
	new.crash()
	if old.server:isRunning() then
		old.visit(1, 0)
	end
	local last = start(cloud, "plainImport")
	return `{last.coinsOf(1, 2, 3, 4)}; {Regulars.revisit(last)}`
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

local function oldKey(player)
	return `Player_{player.UserId}`
end

-- The conversion stays as it is, and the migration runs after it.
local RENAMES_GOLD = {
	key = oldKey,
	importLegacy = function(value)
		return { gold = value }
	end,
	migrateImports = "gold becomes coins",
	migrations = {
		{
			name = "gold becomes coins",
			migrate = function(data)
				data.coins, data.gold = data.gold or data.coins, nil
				return data
			end,
		},
	},
}

local migrateLater = Live.scenario(function(cloud)
	storeCoins(cloud, { 100, 100, 5000, 100 })
	local old = Live.startDriver(cloud, {
		key = oldKey,
		defaults = { gold = 0 },
		importLegacy = function(value)
			return { gold = value }
		end,
	}, IN_GOLD)
	Regulars.play(old, "gold")
	old.trade(old.join(1), old.join(2), 30, "gold")
	local new = Live.startDriver(cloud, RENAMES_GOLD)
	old.leave(1)
	new.trade(new.join(1), new.join(3), 10)
	-- The old server still imports, and takes newcomers.
	old.earn(old.join(4), 1, "gold")
	old.earn(old.join(5), 7, "gold")
	new.earn(new.join(6), 9)
	old.crash()
	new.server:close()
	local last = Live.startDriver(cloud, RENAMES_GOLD)
	return `{last.coinsOf(1, 2, 3, 4, 5, 6)}; {Regulars.revisit(last)}`
end)

return function()
	it("an import from plain DataStores keeps every coin only if the old servers are closed", function()
		expect(importPlain(true)).to.equal(`60 140 100 7; {IMPORTED_REGULARS}`)
		expect(importPlain(false)).to.equal(`0 140 100 7; {IMPORTED_REGULARS}`)
	end)

	it("a later migration reaches a returning player", function()
		expect(migrateLater()).to.equal(`60 130 5010 101 7 9; {Regulars.report()}`)
	end)

	it("purchaseIds is no option of the driver", function()
		expect(string.find(createWithPurchaseIds(), "purchaseIds", 1, true)).to.be.ok()
	end)
end
