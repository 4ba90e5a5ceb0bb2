-- Follows "Clean up after an exploit" of docs/bulk-changes.md and the repair of a migration in docs/support.md, and the
-- advice that they replaced.
local Live = require(script.Parent.live)

local HOUR = Live.HOUR
-- As in the repair's sample.
local BEFORE = 1797516000

local function waitUntil(cloud, time)
	cloud:wait(time - cloud.world:cloudTime())
end

local function restore(host, userId, time)
	return host.server:run(function()
		return host.driver:restoreAt(userId, time, { waitForLock = true })
	end)
end

-- Users 1 and 2 trade, and user 1 cheats later in that hour. User 3 receives some of it, and user 4 is an honest newcomer.
local cleanUp = Live.scenario(function(cloud, restoreOne, bansFirst)
	waitUntil(cloud, BEFORE - 120)
	local old = Live.startDriver(cloud)
	Live.payVeterans(old, 3)
	waitUntil(cloud, BEFORE + 300)
	old.trade(old.join(1), old.join(2), 10)
	old.leave(1)
	old.leave(2)
	cloud:wait(2400)
	local ann = old.join(1)
	old.earn(ann, 1e6)
	old.trade(ann, old.join(3), 5000)
	old.leave(1)
	old.crash()
	cloud:wait(1.5 * HOUR)

	local host = Live.startDriver(cloud)
	local cid = host.join(3)
	host.earn(host.join(4), 7)
	if bansFirst then
		host.leave(3)
	end
	restoreOne(cloud, 1)
	if not bansFirst then
		host.trade(cid, host.join(1), 5000)
	end
	restoreOne(cloud, 2)
	restoreOne(cloud, 3)
	host.crash()
	return Live.startDriver(cloud).coinsOf(1, 2, 3, 4)
end)

local function toTime(time)
	return function(cloud, userId)
		local desk = Live.startDriver(cloud)
		restore(desk, userId, time):unwrap()
		desk.server:close()
	end
end

local function bySample(language)
	return function(cloud, userId)
		local desk = Live.startDriver(cloud)
		local rollBack = desk.server:require(`ServerScriptService/Game/procedures/{language}/rollback`)
		desk.server:run(function()
			rollBack(desk.driver, userId)
		end)
		desk.server:close()
	end
end

local function destroy(data)
	data.coins = 0
	return data
end

-- Users 1, 2 and 3 have played before the faulty update. Users 1 and 2 join it, and so does the newcomer 4.
local function damage(cloud)
	waitUntil(cloud, BEFORE - HOUR)
	local old = Live.startDriver(cloud)
	Live.payVeterans(old, 3)
	old.trade(old.join(1), old.join(2), 30)
	old.server:close()
	cloud:wait(2 * HOUR)
	local faulty = Live.startDriver(cloud, { migrations = { { name = "convert coins", migrate = destroy } } })
	assert(faulty.coinsOf(1, 2) == "0 0", "the migration has destroyed nothing")
	faulty.earn(faulty.join(4), 7)
	return faulty
end

local repair = Live.scenario(function(cloud, language)
	local faulty = damage(cloud)
	local host = Live.startSample(cloud, language, "repair")
	-- Returns the profile once the player may spend, after a rejoin if the repair has kicked them.
	local function joinSound(on, userId)
		local profile = on.join(userId)
		cloud:wait(20)
		if not on.isPlaying(userId) then
			profile = on.join(userId)
			cloud:wait(20)
		end
		assert(on.isPlaying(userId) and profile.data.isSound, `user {userId} is not repaired`)
		return profile
	end
	host.trade(joinSound(host, 1), joinSound(host, 3), 10)
	host.earn(joinSound(host, 5), 9)
	-- A repaired player visits a faulty server that has not restarted yet.
	host.leave(1)
	faulty.earn(faulty.join(1), 1)
	faulty.server:close()
	host.crash()

	cloud:wait(48 * HOUR)
	local later = Live.startSample(cloud, language, "repairAndMigration")
	for userId = 1, 5 do
		joinSound(later, userId)
		later.leave(userId)
	end
	return later.coinsOf(1, 2, 3, 4, 5)
end)

local revertAndRestore = Live.scenario(function(cloud)
	local faulty = damage(cloud)
	faulty.server:close()
	local host = Live.startDriver(cloud)
	restore(host, 1, BEFORE)
	restore(host, 4, BEFORE)
	return host.coinsOf(1, 4)
end)

return function()
	local CLEAN = "100 100 100 7"

	for _, language in Live.LANGUAGES do
		it(`the rollback sample undoes an exploit of banned accounts ({language})`, function()
			expect(cleanUp(bySample(language), true)).to.equal(CLEAN)
		end)

		it(`the repair of a migration restores each victim once, and can stay in the game ({language})`, function()
			expect(repair(language)).to.equal("61 130 110 7 9")
		end)
	end

	it("a restore between full hours splits a trade", function()
		expect(cleanUp(toTime(BEFORE), true)).to.equal(CLEAN)
		expect(cleanUp(toTime(BEFORE + HOUR / 2), true)).to.equal("100 110 100 7")
	end)

	it("a restored account that is not banned gets the coins back", function()
		expect(cleanUp(toTime(BEFORE), false)).to.equal("5100 100 100 7")
	end)

	it("publishing the old version after a faulty migration locks out those who have joined since", function()
		expect(revertAndRestore()).to.equal("70 outdated")
	end)
end
