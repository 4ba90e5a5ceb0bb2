local MarketplaceService = game:GetService("MarketplaceService")
local Farm = require(script.Parent.Farm)

local SEED_PRICE, HARVEST_COINS = 10, 25

local function isRipe(data: any, plot: any): boolean
	local plantedAt = data.plots[plot] or 0
	return plantedAt > 0 and os.time() - plantedAt >= Farm.settings.growSeconds
end

-- The client also sends the time at which its animation began.
Farm.make("RemoteEvent", "Plant").OnServerEvent:Connect(function(player: Player, plot: any, _shownAt: any)
	Farm.edit(player, function(data: any)
		if data.plots[plot] == 0 and data.coins >= SEED_PRICE then
			Farm.book(data, "seed", -SEED_PRICE)
			data.plots[plot] = os.time()
		end
	end)
end)

-- Returns the time at which the harvested crop was planted, or nil.
Farm.make("RemoteFunction", "Harvest").OnServerInvoke = function(player: Player, plot: any): number?
	local hasPass = MarketplaceService:UserOwnsGamePassAsync(player.UserId, 1)
	local plantedAt
	Farm.edit(player, function(data: any)
		if isRipe(data, plot) then
			plantedAt, data.plots[plot] = data.plots[plot], 0
			Farm.book(data, "harvest", if hasPass then 2 * HARVEST_COINS else HARVEST_COINS)
		end
	end)
	return plantedAt
end
