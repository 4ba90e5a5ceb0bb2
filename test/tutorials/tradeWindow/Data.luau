local Baton = require(script.Parent.Baton)

local playerData = Baton.DataDriver.new({ name = "PlayerData", defaults = { pets = { "Rex", "Tom", "Zed" } } })
Baton.replicate(playerData, function(data: any): any
	return { pets = data.pets }
end)
playerData:attach()
return playerData
