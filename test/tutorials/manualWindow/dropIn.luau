-- Loads the players of example/trade-window with Baton.ProfileStore.

local Players = game:GetService("Players")
local Baton = require(game:GetService("ServerScriptService").Baton)
local pets = require(script.Parent.pets)

local store = Baton.ProfileStore.New("PlayerData", pets.DEFAULTS)
local profiles: { [Player]: any } = {}

Players.PlayerAdded:Connect(function(player: Player)
	local profile = store:StartSessionAsync(`Player_{player.UserId}`, {
		Cancel = function(): boolean
			return player.Parent == nil
		end,
	})
	if profile == nil then
		player:Kick("No data")
	elseif player.Parent == nil then
		profile:EndSession()
	else
		profiles[player] = profile
		pets.welcome(player, profile.Data)
		profile.OnSessionEnd:Connect(function()
			profiles[player] = nil
			player:Kick("The session has ended")
		end)
	end
end)
Players.PlayerRemoving:Connect(function(player: Player)
	if profiles[player] then
		profiles[player]:EndSession()
	end
end)

local function edit(player: Player, change: (any) -> ())
	if profiles[player] and profiles[player]:IsActive() then
		change(profiles[player].Data)
	end
end

return { store = store, profiles = profiles, edit = edit }
