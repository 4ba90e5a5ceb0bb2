local Players = game:GetService("Players")
local Baton = require(script.Parent.Baton)
local Data = require(script.Parent.Data)

local function transfer(mine: any, theirs: any, coins: number, note: string)
	Baton.trade(mine, theirs, Baton.editing(function(from: any, to: any): boolean
		from.coins -= coins
		from.note = note
		to.coins += coins
		return from.coins >= 0
	end))
end

Data.on("Gift", function(player: Player, mine: any, userId: any, coins: any, note: any)
	local friend = Players:GetPlayerByUserId(userId)
	local theirs = friend and friend ~= player and Data.driver:profileOf(friend)
	local isNote = type(note) == "string" and #note <= 100 and utf8.len(note)
	if theirs and isNote and Data.isCount(coins) and mine.data.coins >= coins then
		transfer(mine, theirs, coins, note)
	end
end)
