-- Follows "Change the format" of docs/shared-keys.md, and shows what a migration would lose instead.
local Features = require(script.Parent.features)
local Live = require(script.Parent.live)
local Regulars = require(script.Parent.regulars)

local GUILD = Features.GUILD

local function addLevel(data)
	data.level = 1
	return data
end

-- Starts a server that adds the field with a default, and if `migrates` is true also with a migration.
local function startNew(cloud, migrates)
	local function guilds(host)
		local migrations = if migrates then { { name = "add levels", migrate = addLevel } } else nil
		return Features.newGuilds(host.Baton, { defaults = { bank = 0, level = 1 }, migrations = migrations })
	end
	return Live.startDriver(cloud, nil, { guilds = guilds })
end

-- Returns "queued", or the type of the edit's error.
local function add(host, field, amount)
	return host.server:run(function()
		local guild = host.guilds:lockless(GUILD):unwrap()
		local added = guild:increment(field, amount)
		guild:save()
		return if added.success then "queued" else added.error.type
	end)
end

local changeFormat = Live.scenario(function(cloud, migrates, closesOldServers)
	local old = Live.startDriver(cloud)
	Live.payVeterans(old, 2)
	Regulars.play(old)
	add(old, "bank", 80)
	if closesOldServers then
		old.server:close()
		cloud:wait(60)
	end
	local new = startNew(cloud, migrates)
	add(new, "level", 2)

	local busy = if closesOldServers then startNew(cloud, migrates) else old
	busy.trade(busy.join(1), busy.join(2), 10)
	busy.earn(busy.join(3), 7)
	local first = add(busy, "bank", 20)
	add(new, "bank", 3)
	new.server:crash()
	local second = add(busy, "bank", 400)
	busy.server:close()

	local last = startNew(cloud, migrates)
	local guild = last.server:run(function()
		return last.guilds:peek(GUILD):unwrap()
	end)
	return `{first} {second}, bank {guild.bank}, level {guild.level}, players {last.coinsOf(1, 2, 3)}; {Regulars.revisit(last)}`
end)

return function()
	local function withBank(bank, secondEdit)
		return `queued {secondEdit}, bank {bank}, level 3, players 90 110 7; {Regulars.report({ bank = bank })}`
	end
	local WHOLE = withBank(523, "queued")

	it("a new default of a lockless key keeps the edits of old servers", function()
		expect(changeFormat(false, false)).to.equal(WHOLE)
	end)

	it("a migration of a lockless key keeps every edit only if the old servers are closed", function()
		expect(changeFormat(true, true)).to.equal(WHOLE)
		expect(changeFormat(true, false)).to.equal(withBank(103, "outdated"))
	end)
end
