--!strict
-- A small game: every player earns a coin a second, and can give coins to a friend, who may be offline.

local Players = game:GetService("Players")
local ReplicatedStorage = game:GetService("ReplicatedStorage")
local ServerScriptService = game:GetService("ServerScriptService")

local Baton = require(ServerScriptService.Baton)

type Data = { coins: number, color: string }

local playerData = Baton.DataDriver.new({
	name = "PlayerData",
	defaults = { coins = 0, color = Baton.toStored(Color3.new(1, 1, 1)) },
})

local giveEvent = ReplicatedStorage:WaitForChild("Give") :: RemoteEvent

local function addCoins(data: Data, coins: number)
	data.coins += coins
end
local gift = playerData:message("gift", Baton.editing(addCoins))

-- Each gift costs several DataStore requests.
local COOLDOWN = 5 -- seconds
local gaveAt: { [Player]: number } = {}
Players.PlayerRemoving:Connect(function(player: Player)
	gaveAt[player] = nil
end)

-- An error's message names keys and stores, so only the log gets it.
local function explain(failure: Baton.BatonError): string
	if failure.type == "busy" then
		return "Your last gift is still being saved."
	end
	warn(failure.message)
	if failure.type == "undecided" then
		return "Your gift is not confirmed yet. It will either arrive or be returned."
	end
	return "That did not work. Please try again."
end

local function give(player: Player, friendId: number, coins: number): string
	local profile = playerData:profileOf(player)
	if profile == nil then
		return "Your data is still loading."
	end
	if os.clock() - (gaveAt[player] or -math.huge) < COOLDOWN then
		return "Wait a moment before your next gift."
	end
	gaveAt[player] = os.clock()
	-- A message to a user who has never played would create a record that nobody loads.
	local friend = playerData:peek(friendId)
	if not friend.success then
		return explain(friend.error)
	elseif friend.value == nil then
		return "That user has never played this game."
	elseif not profile.active then
		-- peek yields, and the player can leave meanwhile.
		return "Your data is not loaded."
	end
	-- The coins leave one player and reach the other together, or neither.
	local given = Baton.transaction({ profile }, function(ctx)
		if ctx:get(profile).coins < coins then
			return false
		end
		ctx:edit(profile, function(data: Data)
			data.coins -= coins
		end)
		ctx:send(gift, friendId, coins)
		return true
	end)
	if not given.success then
		return explain(given.error)
	end
	return if given.value == "committed" then `You gave {coins} coins.` else "You do not have so many coins."
end

playerData:observe(function(player, profile)
	print(`{player.Name} has {profile.data.coins} coins`)
	return function()
		print(`{player.Name} leaves with {profile.data.coins} coins`)
	end
end)
Baton.leaderstats(playerData, {
	Coins = function(data: Data)
		return data.coins
	end,
})
-- A LocalScript reads this with require(ReplicatedStorage:WaitForChild("BatonClient")).replica("PlayerData").
Baton.replicate(playerData, function(data)
	return { coins = data.coins }
end)
-- And this of any player, with replicas("Colors"):of(player) and fromStored.
Baton.replicate(playerData, function(data)
	return { color = data.color }
end, { name = "Colors", to = "everybody" })
playerData:attach()

-- A client can send any value, including NaN, 0.5 and 1e300.
local function isInteger(value: unknown): boolean
	return typeof(value) == "number" and value % 1 == 0 and math.abs(value) < 2 ^ 53
end

giveEvent.OnServerEvent:Connect(function(player: Player, friendId: unknown, coins: unknown)
	local answer = "Enter another user's ID and an amount."
	if isInteger(friendId) and friendId ~= player.UserId and isInteger(coins) and (coins :: number) > 0 then
		answer = give(player, friendId :: number, coins :: number)
	end
	-- A gift yields, and the player can leave meanwhile.
	if player.Parent ~= nil then
		giveEvent:FireClient(player, answer)
	end
end)

while true do
	task.wait(1)
	for _, player in Players:GetPlayers() do
		local profile = playerData:profileOf(player)
		if profile ~= nil then
			profile:increment("coins", 1)
		end
	end
end
