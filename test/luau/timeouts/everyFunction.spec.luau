-- Rule E29: wherever a script timeout stops the game's code, the other players are still saved.
local games = require(script.Parent.games)
local looping = require(script.Parent.looping)

local PLAYERS = 4
-- Each function is stopped at this many evenly spread calls.
local SAMPLES = 3

local function crash(cloud, scene)
	cloud:wait(10)
	scene.server:crash()
end

local function leave(cloud, scene)
	for _, client in table.clone(scene.server.clients) do
		client:leave()
		cloud:wait(0)
	end
	cloud:wait(10)
end

-- The players stay, so that Baton itself has to end their sessions.
local function shutDown(cloud, scene)
	cloud:act(function()
		scene.server.server:shutdown({ order = "closeOnly" })
	end)
end

local function stay() end

-- With `isPlayed`, the timeout comes while the players play, and otherwise during `ending`.
local PLANS = {
	["before a crash"] = { isPlayed = true, ending = crash },
	["while the players leave"] = { ending = leave },
	["during a shutdown"] = { ending = shutDown },
	["during a server hop"] = { ending = stay },
}

local function start(cloud, open, hook)
	local scene = looping.startServer(cloud)
	local isOpen = false
	scene.server:run(function()
		open(scene, function(name)
			return isOpen and hook(name) and scene.loop()
		end)
	end)
	isOpen = true
	for userId = 1, PLAYERS do
		scene.server:join(userId)
		cloud:wait(0)
	end
	return scene
end

-- Plays a game in which call number `nth` of the function `stopped` times out. Returns how often each function was
-- called, and what went wrong for more than one player, if anything.
local function play(open, plan, stopped, nth)
	local cloud, calls, isCounting = looping.newCloud(), {}, plan.isPlayed
	for userId = 1, if open == games.driver then PLAYERS else 0 do
		cloud:store("Data"):set(`Player_{userId}`, { Data = { coins = 100 }, Meta = { Turn = 1, Migrations = {} } })
	end
	local scene = start(cloud, open, function(name)
		if not isCounting then
			return false
		end
		calls[name] = (calls[name] or 0) + 1
		return name == stopped and calls[name] == nth
	end)
	cloud:wait(3)
	for _, round in if plan.isPlayed then scene.rounds else {} do
		for _, call in round do
			-- A call throws if its player has no profile.
			scene.task.delay(0, pcall, table.unpack(call))
		end
		cloud:wait(5)
	end
	for userId = 1, PLAYERS do
		scene.task.delay(0, pcall, scene.markDone, userId)
	end
	cloud:wait(0.05)
	isCounting = not isCounting
	plan.ending(cloud, scene)

	local other = start(cloud, open, function() end)
	for _ = 1, 30 do
		cloud:wait(if other.dataOf(1) and other.dataOf(2) and other.dataOf(3) and other.dataOf(4) then 0 else 1)
	end
	local coins, harmed = 0, {}
	for userId = 1, PLAYERS do
		local data = other.dataOf(userId)
		coins = coins and data and coins + data.coins
		if data == nil or not data.isDone then
			table.insert(harmed, `user {userId} {if data then "has lost progress" else "is locked out"}`)
		end
	end
	-- The servers would otherwise keep running during the later games of this spec.
	scene.server:crash()
	other.server:crash()
	if coins ~= nil and coins ~= 100 * PLAYERS then
		return calls, `the players have {coins} coins`
	end
	return calls, if #harmed > (if stopped then 1 else 0) then table.concat(harmed, ", ") else nil
end

return function()
	for api, open in games do
		for when, plan in PLANS do
			it(`a timeout in any function {when} harms at most one player ({api})`, function()
				local calls, problem = play(open, plan)
				local problems = { problem }
				for name, count in calls do
					for nth = 1, count, math.ceil(count / SAMPLES) do
						local _, found = play(open, plan, name, nth)
						problems[#problems + 1] = found and `call {nth} of {name}: {found}`
					end
				end
				expect(table.concat(problems, "\n")).to.equal("")
			end)
		end
	end
end
