local Baton = require(script.Parent.Baton)
local Data = require(script.Parent.Data)

type Offer = { id: string, seller: Player, buyer: Player, ids: { string }, price: number }

-- The latest offer to each buyer.
local offers: { [Player]: Offer } = {}
local offered: RemoteEvent, accepted: RemoteEvent

offered = Data.on("Offer", function(seller: Player, _: any, buyer: any, ids: any, price: any)
	if typeof(buyer) == "Instance" and buyer ~= seller and type(ids) == "table" and Data.isCount(price) then
		local id = game:GetService("HttpService"):GenerateGUID(false)
		offers[buyer] = { id = id, seller = seller, buyer = buyer, ids = ids, price = price }
		offered:FireClient(buyer, id)
	end
end)

local function movePets(from: any, to: any, ids: { string }): boolean
	for _, id in ids do
		local pet = Data.take(from, id)
		if pet == nil then
			return false
		end
		table.insert(to.pets, pet)
	end
	return #to.pets <= Data.CAPACITY
end

accepted = Data.on("Accept", function(player: Player, _: any, id: any)
	accepted:FireClient(player, "agreed", id)
	local offer = offers[player]
	if offer == nil or offer.id ~= id then
		return
	end
	offers[offer.buyer] = nil
	local seller, buyer = Data.driver:profileOf(offer.seller), Data.driver:profileOf(offer.buyer)
	if seller == nil or buyer == nil then
		return
	end
	local result = Baton.trade(seller, buyer, Baton.editing(function(from: any, to: any): boolean
		from.coins += offer.price
		to.coins -= offer.price
		return to.coins >= 0 and movePets(from, to, offer.ids)
	end))
	if result.value == "committed" then
		accepted:FireClient(offer.buyer, "paid", offer.id)
	end
end)
