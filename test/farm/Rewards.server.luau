local Players = game:GetService("Players")
local Farm = require(script.Parent.Farm)

local settings = Farm.settings

local function today(): number
	return os.time() // settings.daySeconds
end

local mailbox = Farm.make("Part", "Mailbox", workspace)
Farm.make("ProximityPrompt", "Daily", mailbox).Triggered:Connect(function(player: Player)
	local bonus = if player:IsInGroupAsync(1) then 10 else 0
	Farm.edit(player, function(data: any)
		if data.dailyDay < today() then
			data.dailyDay = today()
			Farm.book(data, "daily", 50 + bonus)
		end
	end)
end)

Farm.make("Part", "Chest", workspace).Touched:Connect(function(hit: BasePart)
	local player = Players:GetPlayerFromCharacter(hit.Parent)
	if player == nil then
		return
	end
	Farm.edit(player, function(data: any)
		if os.time() - data.chestAt >= settings.chestSeconds then
			data.chestAt = os.time()
			Farm.book(data, "chest", 20)
		end
	end)
end)

Farm.make("RemoteEvent", "Gift").OnServerEvent:Connect(function(player: Player)
	Farm.edit(player, function(data: any)
		if not data.hasGift then
			data.hasGift = true
			Farm.book(data, "gift", 100)
		end
	end)
end)

-- Each join pays a coin for every second since the last, up to a limit.
Farm.playerData:observe(function(_: Player, profile: any)
	profile:edit(function(data: any)
		if data.idleAt > 0 then
			Farm.book(data, "idle", math.min(os.time() - data.idleAt, settings.idleSeconds))
		end
		data.idleAt = os.time()
	end)
end)
