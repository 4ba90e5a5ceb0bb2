-- The module "chaos" with what the tutorials promise on every library.

local Shop = require(script.Parent.Shop)

local function sumOf(calm: any, field: string): number
	local sum = 0
	for _, stored in calm:all("Players") do
		sum += stored.data[field]
	end
	return sum
end

return {
	products = { 1 },
	actions = {
		give = function(player: any)
			player:fire("Give", player:neighbour(), player:number(1, 50))
		end,
	},
	dataOf = function(player: Player): any
		return Shop.profiles[player] and Shop.profiles[player].Data
	end,
	rules = {
		["each purchase gives one gem"] = function(calm: any): string?
			return calm:same("gems", sumOf(calm, "Gems"), #calm.purchases)
		end,
	},
	sumOf = sumOf,
}
