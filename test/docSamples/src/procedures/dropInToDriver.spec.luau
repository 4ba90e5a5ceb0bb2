-- Follows "Moving on to Baton's own API" of docs/from-profilestore.md, and the advice that it replaced.
local Live = require(script.Parent.live)

local function startDropIn(cloud, keyPrefix)
	local server = cloud:startServer({ scripts = false })
	local Baton = server:require("ServerScriptService/Baton")
	local old = { server = server }
	old.store = server:run(function()
		return Baton.ProfileStore.New("PlayerStore", { coins = 0 })
	end)
	function old.join(userId, gain)
		return server:run(function()
			local profile = old.store:StartSessionAsync(`{keyPrefix}{userId}`)
			profile.Data.coins += gain
			return profile
		end)
	end
	function old.leave(profile)
		server:run(function()
			profile:EndSession()
		end)
		cloud:wait(3)
	end
	return old
end

local moveOn = Live.scenario(function(cloud, language, driver)
	local old = startDropIn(cloud, "")
	local ann, bob = old.join(1, 100), old.join(2, 100)
	assert(old.server:run(function()
		return old.store:TradeAsync({ ann, bob }, function()
			ann.Data.coins -= 30
			bob.Data.coins += 30
			return true
		end)
	end))
	old.leave(ann)

	local new = Live.startSample(cloud, language, driver)
	local moved, newcomer = new.join(1), new.join(3)
	if moved then
		new.trade(moved, newcomer, 10)
	end
	-- The newcomer goes on to the old server, and so does another.
	new.leave(3)
	old.join(3, 5)
	old.join(4, 7)
	new.crash()
	old.server:crash()
	return Live.startSample(cloud, language, driver).coinsOf(1, 2, 3, 4)
end)

-- Returns what the page's check prints or throws in a play test of `driver`.
local checkKeys = Live.scenario(function(cloud, language, keyPrefix, driver)
	local old = startDropIn(cloud, keyPrefix)
	old.leave(old.join(1, 900))
	local stored = cloud:store("PlayerStore")
	local version = stored:info(`{keyPrefix}1`).version
	assert(version, "the record has no version")

	local studio, sample = Live.loadSample(cloud, language, driver, true)
	local check = studio:require(`ServerScriptService/Game/procedures/{language}/keyCheck`)
	local passed = studio:run(function()
		return (pcall(check, sample.playerData, 1))
	end)
	local printed = studio.output[#studio.output]
	studio:close()
	assert(#stored:keys() == 1 and stored:info(`{keyPrefix}1`).version == version, "the check has written something")
	return if passed then printed else "no data"
end)

return function()
	for _, language in Live.LANGUAGES do
		it(`a driver with shareWith runs beside the drop-in, and an importer does not ({language})`, function()
			expect(moveOn(language, "sharingDriver")).to.equal("60 130 15 7")
			expect(moveOn(language, "importingDriver")).to.equal("outdated outdated 5 outdated")
		end)

		it(`the check of the keys tells right from wrong only on live data, and writes nothing ({language})`, function()
			expect(checkKeys(language, "", "liveInStudio")).to.equal("900")
			expect(checkKeys(language, "Player_", "liveInStudio")).to.equal("no data")
			expect(checkKeys(language, "", "sharingDriver")).to.equal("no data")
		end)
	end
end
