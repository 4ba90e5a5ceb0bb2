local MarketplaceService = game:GetService("MarketplaceService")
local Data = require(script.Parent.Data)

local CODES = { LAUNCH = true }
local QUESTS = { { isDone = true }, { isDone = false } }

local function isOpen(profile: any, key: any): boolean
	return table.find(profile.data.claimed, key) == nil
end

local function pay(profile: any, key: any)
	profile:edit(function(data: any)
		data.coins += Data.REWARD
		table.insert(data.claimed, key)
	end)
end

Data.on("Daily", function(_: Player, profile: any)
	if isOpen(profile, "daily") then
		pay(profile, "daily")
	end
end)

Data.on("Group", function(player: Player, profile: any)
	if player:IsInGroupAsync(1) and isOpen(profile, "group") then
		pay(profile, "group")
	end
end)

-- No player owns this pass.
Data.on("Vip", function(player: Player, profile: any, hasPass: any)
	if hasPass and MarketplaceService:UserOwnsGamePassAsync(player.UserId, 1) and isOpen(profile, "vip") then
		pay(profile, "vip")
	end
end)

Data.on("Redeem", function(_: Player, profile: any, code: any)
	if CODES[code] and isOpen(profile, code) then
		pay(profile, code)
	end
end)

Data.on("Quest", function(_: Player, profile: any, number: any)
	local quest = QUESTS[number]
	if quest and quest.isDone and isOpen(profile, number) then
		pay(profile, number)
	end
end)
