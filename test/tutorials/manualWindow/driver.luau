-- Loads the players of example/trade-window with a driver.

local Baton = require(game:GetService("ServerScriptService").Baton)
local pets = require(script.Parent.pets)

local playerData = Baton.DataDriver.new({ name = "PlayerData", defaults = pets.DEFAULTS })
playerData:observe(function(player: Player, profile: any)
	profile:edit(function(data: any)
		pets.welcome(player, data)
	end)
end)
playerData:attach()

local function edit(player: Player, change: (any) -> ())
	local profile = playerData:profileOf(player)
	if profile then
		profile:edit(change)
	end
end

return { playerData = playerData, edit = edit }
