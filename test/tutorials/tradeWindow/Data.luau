local Baton = require(script.Parent.Baton)

local playerData = Baton.DataDriver.new({ name = "PlayerData", defaults = { coins = 0, pets = {}, isNew = true } })
playerData:observe(function(player: Player, profile: any)
	profile:edit(function(data: any)
		if data.isNew then
			data.isNew = false
			data.pets = { `Rex{player.UserId}`, `Tom{player.UserId}`, `Zed{player.UserId}` }
		end
	end)
end)
Baton.replicate(playerData, function(data: any): any
	return { pets = data.pets }
end)
playerData:attach()
return playerData
