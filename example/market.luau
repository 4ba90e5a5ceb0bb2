-- A player market from four escrows. Each seller has a key, the stall. The coins from a sale wait in its till, so the
-- seller can be offline. If two players buy the same lot, one gets the item and the other a refund.
--
-- To show a stall, peek at its key. For a trade across servers, reserve a lot for one buyer and price it in items.

local Baton = require(game:GetService("ServerScriptService").Baton)

type Item = { id: string, kind: string }
type Offer = { id: string, price: number }
type Lot = { item: Item, price: number }
type Data = { coins: number, items: { Item } }
type Stall = { till: number, lots: { Lot } }

local defaults: Data = { coins = 0, items = {} }
local emptyStall: Stall = { till = 0, lots = {} }
local playerData = Baton.DataDriver.new({ name = "PlayerData", defaults = defaults })
local stalls = Baton.DataDriver.new({ name = "Stalls", defaults = emptyStall })

local list = Baton.escrow(playerData, stalls, "list", {
	take = function(data: Data, offer: Offer): Lot | false
		for index, item in data.items do
			if item.id == offer.id then
				table.remove(data.items, index)
				return { item = item, price = offer.price }
			end
		end
		return false
	end,
	decide = function(stall: Stall, lot: Lot): boolean
		if #stall.lots >= 20 then
			return false
		end
		table.insert(stall.lots, lot)
		return true
	end,
	refund = function(data: Data, lot: Lot)
		table.insert(data.items, lot.item)
	end,
})

local buy = Baton.escrow(playerData, stalls, "buy", {
	take = function(data: Data, offer: Offer): Offer | false
		if data.coins < offer.price then
			return false
		end
		data.coins -= offer.price
		return offer
	end,
	decide = function(stall: Stall, offer: Offer): Item | false
		for index, lot in stall.lots do
			-- The price came from the buyer, so it must match the lot's.
			if lot.item.id == offer.id and lot.price == offer.price then
				table.remove(stall.lots, index)
				stall.till += offer.price
				return lot.item
			end
		end
		return false
	end,
	give = function(data: Data, _: Offer, item: Item)
		table.insert(data.items, item)
	end,
	refund = function(data: Data, offer: Offer)
		data.coins += offer.price
	end,
})

local unlist = Baton.escrow(playerData, stalls, "unlist", {
	take = function(_: Data, id: string): string
		return id
	end,
	decide = function(stall: Stall, id: string): Item | false
		for index, lot in stall.lots do
			if lot.item.id == id then
				table.remove(stall.lots, index)
				return lot.item
			end
		end
		return false
	end,
	give = function(data: Data, _: string, item: Item)
		table.insert(data.items, item)
	end,
})

local collect = Baton.escrow(playerData, stalls, "collect", {
	take = function(_: Data): boolean
		return true
	end,
	decide = function(stall: Stall): number | false
		local coins = stall.till
		if coins == 0 then
			return false
		end
		stall.till = 0
		return coins
	end,
	give = function(data: Data, _: boolean, coins: number)
		data.coins += coins
	end,
})

playerData:attach()

local function offerOf(id: any, price: any): Offer?
	if type(id) == "string" and #id <= 50 and type(price) == "number" and price >= 1 and price % 1 == 0 then
		return { id = id, price = price }
	end
	return nil
end

local COOLDOWN = 5 -- seconds
local askedAt: { [number]: number } = {}

-- In strict Luau, the type checker knows an escrow's input and answer only if you name them.
local function visit(player: Player, sellerId: number, exchange: Baton.Escrow<Data, any, any>, input: any): string
	local profile = playerData:profileOf(player)
	if profile == nil then
		return "not loaded"
	end
	if os.clock() - (askedAt[player.UserId] or -math.huge) < COOLDOWN then
		return "too fast"
	end
	askedAt[player.UserId] = os.clock()
	-- A request to a stall that does not exist would create its key.
	if sellerId ~= player.UserId then
		local stall = stalls:peek(`Stall_{sellerId}`)
		if not stall.success then
			return stall.error.type
		elseif stall.value == nil then
			return "refused"
		elseif not profile.active then -- peek yields
			return "not loaded"
		end
	end
	local result = exchange:run(profile, `Stall_{sellerId}`, input)
	return if result.success then result.value.status else result.error.type
end

local function listItem(player: Player, id: any, price: any): string
	local offer = offerOf(id, price)
	return if offer then visit(player, player.UserId, list, offer) else "invalid"
end

local function buyItem(player: Player, sellerId: any, id: any, price: any): string
	local offer = offerOf(id, price)
	if offer == nil or not (type(sellerId) == "number" and sellerId % 1 == 0) then
		return "invalid"
	end
	return visit(player, sellerId, buy, offer)
end

local function unlistItem(player: Player, id: any): string
	return if type(id) == "string" and #id <= 50 then visit(player, player.UserId, unlist, id) else "invalid"
end

local function collectCoins(player: Player): string
	return visit(player, player.UserId, collect, nil)
end

return { listItem = listItem, buyItem = buyItem, unlistItem = unlistItem, collectCoins = collectCoins }
