-- Follows "Change the format" of docs/lockless.md, and the advice that it replaced.
local Live = require(script.Parent.live)

local GUILD = "Guild_7"

local function addGuilds(host, defaults, migrations)
	host.guilds = host.server:run(function()
		local options = { name = "Guilds", defaults = defaults, allOrNothing = true, migrations = migrations }
		return host.Baton.DataDriver.new(options)
	end)
	return host
end

-- A server of the page's version, or of one with a migration in its place.
local function startNew(cloud, language)
	if language == nil then
		local function migrate(data)
			data.level = 1
			return data
		end
		return addGuilds(Live.startDriver(cloud), { bank = 0, level = 1 }, { { name = "add levels", migrate = migrate } })
	end
	local server, sample = Live.loadSample(cloud, language, "locklessField")
	return { server = server, guilds = sample.guilds }
end

local function add(host, field, amount)
	host.server:run(function()
		local guild = host.guilds:lockless(GUILD):unwrap()
		guild:increment(field, amount):unwrap()
		guild:save()
	end)
end

local changeFormat = Live.scenario(function(cloud, language, closesOldServers)
	local old = addGuilds(Live.startDriver(cloud), { bank = 0 })
	Live.payVeterans(old, 2)
	add(old, "bank", 100)
	if closesOldServers then
		old.server:close()
		cloud:wait(60)
	end
	local new = startNew(cloud, language)
	add(new, "level", 2)

	local busy = if closesOldServers then startNew(cloud, language) else old
	busy.trade(busy.join(1), busy.join(2), 10)
	busy.earn(busy.join(3), 7)
	add(busy, "bank", 20)
	add(new, "bank", 3)
	new.server:crash()
	add(busy, "bank", 400)
	busy.server:close()

	local last = startNew(cloud, language)
	local guild = last.server:run(function()
		return last.guilds:peek(GUILD):unwrap()
	end)
	return `bank {guild.bank}, level {guild.level}, players {Live.startDriver(cloud).coinsOf(1, 2, 3)}`
end)

return function()
	local WHOLE = "bank 523, level 3, players 90 110 7"

	for _, language in Live.LANGUAGES do
		it(`a new default of a lockless key keeps the edits of old servers ({language})`, function()
			expect(changeFormat(language, false)).to.equal(WHOLE)
		end)
	end

	it("a migration of a lockless key keeps every edit only if the old servers are closed", function()
		expect(changeFormat(nil, true)).to.equal(WHOLE)
		expect(changeFormat(nil, false)).to.equal("bank 103, level 3, players 90 110 7")
	end)
end
