-- Commits a trade on a driver. A "pending" trade may still complete, so do not tell players that it failed.

local Baton = require(game:GetService("ServerScriptService").Baton)
local playerData = require(script.Parent.Data)

local function dataOf(player: Player): any
	local profile = playerData:profileOf(player)
	return profile and profile.data
end

local function commit(first: Player, second: Player, change: (any, any) -> boolean): string
	local a, b = playerData:profileOf(first), playerData:profileOf(second)
	if not a or not b then return "failed" end
	local result = Baton.trade(a, b, Baton.editing(change))
	if not result.success then
		return if result.error.type == "undecided" then "pending" else "failed"
	end
	return if result.value == "committed" then "traded" else "failed"
end

return { dataOf = dataOf, commit = commit }
