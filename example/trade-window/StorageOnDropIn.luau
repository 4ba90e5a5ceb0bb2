-- Replaces Storage.luau in a game on a drop-in. The data module provides the store, and the profiles by player.

local Data = require(script.Parent.Data)

local function dataOf(player: Player): any
	return Data.profiles[player] and Data.profiles[player].Data
end

local function commit(first: Player, second: Player, change: (any, any) -> boolean): string
	local a, b = Data.profiles[first], Data.profiles[second]
	if not a or not b then return "failed" end
	local isStored, problem = Data.store:TradeAsync({ a, b }, function()
		return change(a.Data, b.Data)
	end)
	return if isStored then "traded" elseif problem == "unfinished" then "pending" else "failed"
end

return { dataOf = dataOf, commit = commit }
