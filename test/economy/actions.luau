-- What an unmodified client does. Like a real one, it offers only what its player owns, can pay for or has yet to claim.

local Data = require(script.Parent.Data)

local function withData(action: (player: any, data: any) -> ()): (player: any) -> ()
	return function(player: any)
		local profile = Data.driver:profileOf(player.player)
		if profile then
			action(player, profile.data)
		end
	end
end

local function spareIds(data: any): { string }
	local ids = {}
	for _, pet in data.pets do
		if pet.id ~= data.equipped and pet.id ~= data.bound then
			table.insert(ids, pet.id)
		end
	end
	return ids
end

local CLAIMS = {
	{ remote = "Daily", key = "daily" },
	{ remote = "Group", key = "group" },
	{ remote = "Vip", key = "vip", argument = false },
	{ remote = "Redeem", key = "LAUNCH", argument = "LAUNCH" },
	{ remote = "Quest", key = 1, argument = 1 },
}

return {
	buy = withData(function(player: any, data: any)
		if data.coins < 100 then
			return
		end
		local choice = player:number(1, 3)
		if choice == 1 then
			player:fire("BuyPotions", player:number(1, 8))
		elseif choice == 2 then
			player:fire("BuyHat", player:pick(game:GetService("ReplicatedStorage").Hats:GetChildren()))
		elseif #data.pets < Data.CAPACITY then
			player:fire("BuyPet", Data.PET_PRICE, player:number(0, 9))
		end
	end),
	claim = withData(function(player: any, data: any)
		local claim = player:pick(CLAIMS)
		if not table.find(data.claimed, claim.key) then
			player:fire(claim.remote, claim.argument)
		end
	end),
	pets = withData(function(player: any, data: any)
		local ids, choice = spareIds(data), player:number(1, 3)
		if choice == 1 and #ids >= 1 then
			player:fire("Equip", player:pick(ids))
		elseif choice == 2 and #ids >= 1 then
			player:fire("Sell", { player:pick(ids) })
		elseif #ids >= 2 then
			player:fire("Merge", ids[1], ids[2])
		end
	end),
	gift = withData(function(player: any, data: any)
		if data.coins >= 50 then
			player:fire("Gift", player:neighbour(), player:number(1, 50), "Enjoy")
		end
	end),
	trade = withData(function(player: any, data: any)
		local partner, id = player:partner(), player:pick(spareIds(data))
		if not partner or not id then
			return
		end
		player:fire("Offer", partner.player, { id }, player:number(0, 80))
		if not partner:receive("Offer") then
			return
		end
		partner:fire("Accept", table.remove(partner:received("Offer"))[1])
		if player:number(1, 2) == 1 then
			player:fire("Sell", { id })
		end
	end),
}
