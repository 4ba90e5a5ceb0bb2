-- Returns the module "chaos" for `tradeWindow`, with the action of docs/chaos.md.

local playerData = require(script.Parent.Data)

local START_PETS, PET_PRICE = 3, 10

return function(trade: (player: any) -> ()): any
	return {
		actions = { trade = trade },
		rules = {
			["no pet is made or lost"] = function(calm: any): string?
				local pets = 0
				for _, stored in calm:all(playerData) do
					pets += #stored.data.pets + stored.data.coins / PET_PRICE
				end
				return calm:same("pets", pets, START_PETS * #calm.userIds)
			end,
		},
		dataOf = function(player: Player): any
			local profile = playerData:profileOf(player)
			return profile and profile.data
		end,
	}
end
