-- Follows "Switch back" of docs/from-profilestore.md, and the advice that it replaced.
local DropInHost = require(script.Parent.dropInHost)
local Live = require(script.Parent.live)
local Regulars = require(script.Parent.regulars)

local HALF_HOUR = 1800

-- Starts a trade of 30 coins from user 1 to user 2, without waiting for it.
local function startTrade(host, ann, bob)
	host.server:run(function()
		host.server.globals.task.spawn(host.store.TradeAsync, host.store, { ann, bob }, function()
			ann.Data.coins -= 30
			bob.Data.coins += 30
			return true
		end)
	end)
end

local function crashInTrade(host, ann, bob)
	host.server:crashAtWrite(3)
	startTrade(host, ann, bob)
	host.cloud:waitUntil(function()
		return not host.server:isRunning()
	end)
end

-- Returns a server that still has `TradeAsync`, and the profiles of its users 1 and 2.
local function startTrading(cloud)
	local old = DropInHost.start(cloud, {})
	Live.payVeterans(old, 2)
	Regulars.play(old)
	return old, old.join(1), old.join(2)
end

-- Step 3. The last server of the drop-in ends.
local function startOriginal(last)
	last.server:close()
	return DropInHost.start(last.cloud, { isOriginal = true })
end

-- A server with `TradeAsync` crashes in a trade, at the latest moment that the steps allow.
local goBack = Live.scenario(function(cloud, restartsServers)
	local old, ann, bob = startTrading(cloud)
	local withoutTrades = DropInHost.start(cloud, {})
	if restartsServers then
		crashInTrade(old, ann, bob)
	end
	withoutTrades.earn(withoutTrades.join(3), 7)
	cloud:wait(HALF_HOUR)
	local original = startOriginal(withoutTrades)
	if not restartsServers then
		crashInTrade(old, ann, bob)
	end
	cloud:wait(HALF_HOUR)
	return `{original.coinsOf(1, 2, 3)}; {Regulars.revisit(original)}`
end)

-- A server crashes in a trade, and MemoryStore loses its log.
local goBackAfterOutage = Live.scenario(function(cloud, rejoinsBaton)
	local old, ann, bob = startTrading(cloud)
	crashInTrade(old, ann, bob)
	cloud.world.services.memory.memory:flush()
	local withoutTrades = DropInHost.start(cloud, {})
	withoutTrades.join(3)
	cloud:wait(HALF_HOUR)
	if rejoinsBaton then
		withoutTrades.coinsOf(1, 2)
	end
	return startOriginal(withoutTrades).coinsOf(1, 2)
end)

return function()
	it("the originals load every trader only if the servers with TradeAsync were restarted", function()
		expect(goBack(true)).to.equal(`70 130 7; {Regulars.report()}`)
		expect(goBack(false)).to.equal(`refused refused 7; {Regulars.report()}`)
	end)

	it("half an hour does not recover a trade that an outage has interrupted, but a join on Baton does", function()
		expect(goBackAfterOutage(false)).to.equal("refused refused")
		expect(goBackAfterOutage(true)).to.equal("70 130")
	end)
end
