-- Follows "Change the format" of docs/lockless.md, and shows what a migration would lose instead.
local Features = require(script.Parent.features)
local Live = require(script.Parent.live)
local Regulars = require(script.Parent.regulars)

local GUILD = Features.GUILD

local function addLevel(data)
	data.level = 1
	return data
end

-- Starts a server with the page's sample. Without a language, it adds the field by a migration instead.
local function startNew(cloud, language)
	local function guilds(host)
		if language then
			return host.server:require(`ServerScriptService/Game/procedures/{language}/locklessField`).guilds
		end
		local migrations = { { name = "add levels", migrate = addLevel } }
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

local changeFormat = Live.scenario(function(cloud, language, closesOldServers)
	local old = Live.startDriver(cloud)
	Live.payVeterans(old, 2)
	Regulars.play(old)
	add(old, "bank", 80)
	if closesOldServers then
		old.server:close()
		cloud:wait(60)
	end
	local new = startNew(cloud, language)
	add(new, "level", 2)

	local busy = if closesOldServers then startNew(cloud, language) else old
	busy.trade(busy.join(1), busy.join(2), 10)
	busy.earn(busy.join(3), 7)
	local first = add(busy, "bank", 20)
	add(new, "bank", 3)
	new.server:crash()
	local second = add(busy, "bank", 400)
	busy.server:close()

	local last = startNew(cloud, language)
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

	for _, language in Live.LANGUAGES do
		it(`a new default of a lockless key keeps the edits of old servers ({language})`, function()
			expect(changeFormat(language, false)).to.equal(WHOLE)
		end)
	end

	it("a migration of a lockless key keeps every edit only if the old servers are closed", function()
		expect(changeFormat(nil, true)).to.equal(WHOLE)
		expect(changeFormat(nil, false)).to.equal(withBank(103, "outdated"))
	end)
end
