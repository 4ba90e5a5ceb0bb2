-- The module "chaos" with what the tutorials promise on every library.

local Shop = require(script.Parent.Shop)

local isOnBaton = script.Parent:FindFirstChild("Baton") ~= nil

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
			return calm:same("gems", Shop.sumOf(calm, "Gems"), #calm.purchases)
		end,
	},
	-- ProfileStore registers a session, and yields before it hands that over. A player who is back by then meets this.
	expectedErrors = if isOnBaton then nil else { "is already loaded in this session" },
}
