-- The module "chaos" with a rule that no library can always keep for plain gifts, by which they are compared.

local Shop = require(script.Parent.Shop)
local promised = require(script.Parent.promised)

return {
	actions = promised.actions,
	dataOf = promised.dataOf,
	rules = {
		["no cash is made or lost"] = function(calm: any): string?
			return calm:same("cash", Shop.sumOf(calm, "Cash"), 100 * #calm.userIds)
		end,
	},
}
