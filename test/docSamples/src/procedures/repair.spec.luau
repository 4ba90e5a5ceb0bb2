-- Follows "After a migration that has destroyed data" of example/recipes.md, and the advice that it replaced.
local Features = require(script.Parent.features)
local Live = require(script.Parent.live)
local Regulars = require(script.Parent.regulars)

local HOUR, BEFORE = Live.HOUR, Live.BEFORE

local function destroy(data)
	data.coins = { gold = 0 }
	return data
end

local FAULTY_OPTIONS = {
	defaults = { coins = { gold = 0 } },
	migrations = { { name = "convert coins", migrate = destroy } },
}
local FAULTY = {
	add = function(data, coins)
		data.coins.gold += coins
	end,
	score = function(data)
		return if type(data.coins) == "table" then data.coins.gold else nil
	end,
}

-- The game's products and messages, as the steps change them.
local GUARDED = {
	add = function(data, coins)
		if not data.isSound then
			return false
		end
		data.coins += coins
		return nil
	end,
}

-- Products and messages that do not wait for the restore.
local UNGUARDED = {
	add = function(data, coins)
		data.coins = (tonumber(data.coins) or 0) + coins
	end,
}

-- Users 1, 2 and 3 have played before the faulty update. Users 1 and 2 join it, and so do the newcomer 4 and the
-- regulars, whose waiting gift it delivers. Returns its server, which is still running.
local function damage(cloud)
	Live.waitUntil(cloud, BEFORE - HOUR)
	local old = Live.startDriver(cloud)
	Live.payVeterans(old, 3)
	Regulars.play(old)
	old.trade(old.join(1), old.join(2), 30)
	old.server:close()
	cloud:wait(2 * HOUR)
	local faulty = Live.startDriver(cloud, FAULTY_OPTIONS, FAULTY)
	for _, userId in { 1, 2, table.unpack(Regulars.USERS) } do
		assert(faulty.join(userId).data.coins.gold <= 30, "the migration has destroyed nothing")
		faulty.leave(userId)
	end
	faulty.join(4)
	faulty.pay(4, 7)
	return faulty
end

-- Returns the profile once the player may spend, after a rejoin if the repair has kicked them.
local function joinSound(host, userId)
	local profile = host.join(userId)
	host.cloud:wait(20)
	if not host.isPlaying(userId) then
		profile = host.join(userId)
		host.cloud:wait(20)
	end
	assert(host.isPlaying(userId) and profile.data.isSound, `user {userId} is not repaired`)
	return profile
end

local function coinsAfterRepair(host, ...)
	for _, userId in { ... } do
		joinSound(host, userId)
		host.leave(userId)
	end
	return host.coinsOf(...)
end

local repair = Live.scenario(function(cloud)
	local faulty = damage(cloud)
	local host = Live.startSample(cloud, "repair", GUARDED)
	host.trade(joinSound(host, 1), joinSound(host, 3), 10)
	host.earn(joinSound(host, 5), 9)
	-- A repaired player visits a faulty server that has not restarted yet.
	host.leave(1)
	faulty.earn(faulty.join(1), 1)
	faulty.server:close()
	host.crash()

	cloud:wait(48 * HOUR)
	local later = Live.startSample(cloud, "repairAndMigration", GUARDED)
	return `{coinsAfterRepair(later, 1, 2, 3, 4, 5)}; {Regulars.revisit(later)}`
end)

-- The victim 1 and the newcomer 4 each get a compensation before they return, and a receipt at their first join.
local compensate = Live.scenario(function(cloud, version)
	damage(cloud).server:close()
	cloud:wait(120)
	local host = Live.startSample(cloud, "repair", version)
	local function sendAll()
		host.pay(1, 500, "sorry")
		host.pay(4, 500, "sorry")
	end
	sendAll()
	Features.oweReceipt(cloud, 1, "victim")
	Features.oweReceipt(cloud, 4, "newcomer")
	coinsAfterRepair(host, 1, 4)
	sendAll()
	return host.coinsOf(1, 4)
end)

local joinWithOldCheck = Live.scenario(function(cloud)
	damage(cloud).server:close()
	return Live.startSample(cloud, "repairWithOldCheck", GUARDED).coinsOf(1, 3, 4)
end)

local function restoreUnreturned(host)
	local store = host.server.game:GetService("DataStoreService"):GetDataStore("PlayerData")
	local pages = store:ListKeysAsync("Player_")
	while true do
		for _, entry in pages:GetCurrentPage() do
			local data = host.driver:peek(entry.KeyName):unwrap()
			if data and not data.isSound then
				host.driver:restoreAt(entry.KeyName, BEFORE)
			end
		end
		if pages.IsFinished then
			return
		end
		pages:AdvanceToNextPageAsync()
	end
end

-- User 1 is repaired and plays on. The others return when their versions have expired.
local returnLate = Live.scenario(function(cloud, restoresUnreturned)
	damage(cloud).server:close()
	local host = Live.startSample(cloud, "repair", GUARDED)
	host.earn(joinSound(host, 1), 5)
	host.leave(1)
	if restoresUnreturned then
		host.server:run(function()
			restoreUnreturned(host)
		end)
	end
	host.server:close()
	cloud:wait(31 * 24 * HOUR)
	return coinsAfterRepair(Live.startSample(cloud, "repair", GUARDED), 1, 2, 3, 4)
end)

local revertAndRestore = Live.scenario(function(cloud)
	damage(cloud).server:close()
	local host = Live.startDriver(cloud)
	host.server:run(function()
		host.driver:restoreAt(1, BEFORE)
		host.driver:restoreAt(4, BEFORE)
	end)
	return host.coinsOf(1, 4)
end)

return function()
	it("the repair of a migration restores each victim once, and can stay in the game", function()
		-- The faulty version's score stays until the member is restored.
		expect(repair()).to.equal(`61 130 110 7 9; {Regulars.report({ score = 0 })}`)
	end)

	it("compensations and receipts survive the repair only if they throw until then", function()
		expect(compensate(GUARDED)).to.equal("670 607")
		expect(compensate(UNGUARDED)).to.equal("70 600")
	end)

	it("the old version's check locks out the victims and the newcomers", function()
		expect(joinWithOldCheck()).to.equal("invalid_data 100 invalid_data")
	end)

	it("a list of the keys finds the victims who do not return in time", function()
		expect(returnLate(true)).to.equal("75 130 100 7")
		expect(returnLate(false)).to.equal("75 0 100 7")
	end)

	it("publishing the old version after a faulty migration locks out those who have joined since", function()
		expect(revertAndRestore()).to.equal("70 outdated")
	end)
end
