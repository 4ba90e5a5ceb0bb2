local Farm = require(script.Parent.Farm)

local function canAfford(data: any): boolean
	return data ~= nil and data.coins >= Farm.settings.rebirthPrice
end

-- Takes all coins and crops for a bonus. Returns true if the player was reborn.
Farm.make("RemoteFunction", "Rebirth").OnServerInvoke = function(player: Player): boolean
	if not canAfford(Farm.dataOf(player)) then
		return false
	end
	game:GetService("BadgeService"):AwardBadgeAsync(player.UserId, 1)
	local isReborn = false
	Farm.edit(player, function(data: any)
		if canAfford(data) then
			Farm.book(data, "rebirth", -data.coins)
			Farm.book(data, "bonus", 30)
			data.plots = { 0, 0, 0 }
			isReborn = true
		end
	end)
	return isReborn
end
