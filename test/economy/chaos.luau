local Data = require(script.Parent.Data)

-- The keys of the rewards that a player can earn.
local EARNABLE = { "daily", "group", "LAUNCH", 1 }

-- Returns the value of a player's belongings, without the rewards.
local function worthOf(data: any): number
	local worth = data.coins + data.tips + data.potions * Data.POTION_PRICE
	for _, pet in data.pets do
		worth += pet.level * Data.PET_PRICE
	end
	for _, hat in data.hats do
		worth += Data.HAT_PRICES[hat]
	end
	for _, key in EARNABLE do
		worth -= if table.find(data.claimed, key) then Data.REWARD else 0
	end
	return worth
end

local function forEveryone(holds: (data: any) -> boolean): (calm: any) -> ()
	return function(calm: any)
		for _, stored in calm:all(Data.driver) do
			assert(holds(stored.data), stored.key)
		end
	end
end

return {
	actions = require(script.Parent.actions),
	products = { Data.PRODUCT },
	services = {
		PolicyService = {
			GetPolicyInfoForPlayerAsync = function(): any
				return { ArePaidRandomItemsRestricted = false }
			end,
		},
	},
	classes = {
		Player = {
			IsInGroupAsync = function(): boolean
				return true
			end,
		},
	},
	rules = {
		["no value is made or lost"] = function(calm: any): string?
			local worth = 0
			for _, stored in calm:all(Data.driver) do
				worth += worthOf(stored.data)
			end
			local start = Data.START_COINS + Data.START_PETS * Data.PET_PRICE
			return calm:same("value", worth, start * #calm.userIds + Data.PRODUCT_COINS * #calm.purchases)
		end,
		["amounts are whole and not negative"] = forEveryone(function(data: any): boolean
			return Data.isCount(data.coins) and Data.isCount(data.potions) and Data.isCount(data.tips)
		end),
		["the pets fit, and include the equipped and the bound one"] = forEveryone(function(data: any): boolean
			local hasEquipped = data.equipped == "" or Data.find(data, data.equipped) ~= nil
			return #data.pets <= Data.CAPACITY and hasEquipped and Data.find(data, data.bound) ~= nil
		end),
		["no id exists twice"] = function(calm: any)
			local seen = {}
			for _, stored in calm:all(Data.driver) do
				for _, pet in stored.data.pets do
					assert(not seen[pet.id], pet.id)
					seen[pet.id] = true
				end
			end
		end,
		["buyers pay only for offers that they accepted"] = function(calm: any)
			local agreed = {}
			for _, event in calm:heard("Accept") do
				local key = `{event.userId} {event.args[2]}`
				assert(event.args[1] == "agreed" or agreed[key], key)
				agreed[key] = true
			end
		end,
	},
	dataOf = function(player: Player): any
		local profile = Data.driver:profileOf(player)
		return profile and profile.data
	end,
}
