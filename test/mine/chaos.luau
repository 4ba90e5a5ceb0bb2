local Data = require(script.Parent.Data)

local function forEveryone(holds: (data: any, ownsPass: boolean) -> boolean): (calm: any) -> ()
	return function(calm: any)
		for _, userId in calm.userIds do
			assert(holds(Data.driver:peek(userId):unwrap(), calm:ownsPass(userId, Data.PASS)), userId)
		end
	end
end

return {
	actions = {
		buy = function(player: any)
			-- Most players never buy the pass, and nobody buys it twice.
			if player.userId == 1 and not game:GetService("MarketplaceService"):UserOwnsGamePassAsync(1, Data.PASS) then
				player:trigger("PromptGamePassPurchaseFinished", Data.PASS)
			end
		end,
		tip = function(player: any)
			local friend = player:partner()
			if friend then
				player:trigger("Chatted", `/tip {friend.name} {player:number(1, 30)}`)
			end
		end,
		sell = function(player: any)
			player:trigger("Backpack/Pick")
		end,
	},
	rules = {
		["no coin is made or lost"] = function(calm: any): string?
			local worth = 0
			for _, stored in calm:all(Data.driver) do
				local data = stored.data
				worth += data.coins + data.ore * Data.ORE_COINS - (if data.hasPack then Data.PACK_COINS else 0)
			end
			return calm:same("coins", worth, #calm.userIds * (Data.START_COINS + Data.START_ORE * Data.ORE_COINS))
		end,
		["nobody owes coins or ore"] = forEveryone(function(data: any): boolean
			return data.coins >= 0 and data.ore >= 0
		end),
		["exactly the owners of the pass have its pack"] = forEveryone(function(data: any, ownsPass: boolean): boolean
			return data.hasPack == ownsPass
		end),
	},
}
