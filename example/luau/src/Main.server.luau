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
	strict = true,
})

local giveEvent = ReplicatedStorage:WaitForChild("Give") :: RemoteEvent

local function addCoins(data: Data, coins: number)
	data.coins += coins
end
local gift = playerData:message("gift", Baton.editing(addCoins))

local function give(player: Player, friendId: number, coins: number): string
	local profile = playerData:profileOf(player)
	if profile == nil then
		return "Your data is still loading."
	end
	-- The coins leave one player and reach the other together, or neither.
	local given = Baton.transaction({ profile }, function(ctx)
		if coins <= 0 or ctx:get(profile).coins < coins then
			return false
		end
		ctx:edit(profile, function(data: Data)
			data.coins -= coins
		end)
		ctx:send(gift, friendId, coins)
		return true
	end)
	if not given.success then
		return given.error.message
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

-- A client may send anything.
giveEvent.OnServerEvent:Connect(function(player: Player, friendId: unknown, coins: unknown)
	if typeof(friendId) == "number" and typeof(coins) == "number" and coins % 1 == 0 then
		giveEvent:FireClient(player, give(player, friendId, coins))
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
