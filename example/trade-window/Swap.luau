-- Runs inside the trade, so it checks the data at the moment of the exchange. Returning false undoes every change, so
-- the capacity check can come last. A player who is over the capacity can still trade pets away.

type Pets = { [string]: string }
type Offer = { userId: number, pets: Pets, coins: number }
type PastTrade = { at: number, partner: number, got: { string }, coins: number }
type Data = { pets: Pets, coins: number, equipped: string, history: { PastTrade } }
local CAPACITY, HISTORY = 50, 10

local function give(from: Data, to: Data, offer: Offer): boolean
	local got = {}
	for id, kind in offer.pets do
		if from.pets[id] ~= kind or from.equipped == id or to.pets[id] then return false end
		from.pets[id] = nil
		to.pets[id] = kind
		table.insert(got, kind)
	end
	from.coins -= offer.coins
	to.coins += offer.coins
	table.insert(to.history, { at = os.time(), partner = offer.userId, got = got, coins = offer.coins })
	if #to.history > HISTORY then
		table.remove(to.history, 1)
	end
	return true
end

local function petCount(data: Data): number
	local count = 0
	for _ in data.pets do
		count += 1
	end
	return count
end

return function(a: Data, b: Data, fromA: Offer, fromB: Offer): boolean
	if a.coins < fromA.coins or b.coins < fromB.coins then return false end
	local maxA, maxB = math.max(petCount(a), CAPACITY), math.max(petCount(b), CAPACITY)
	return give(a, b, fromA) and give(b, a, fromB) and petCount(a) <= maxA and petCount(b) <= maxB
end
