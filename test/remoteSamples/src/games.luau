-- A game around each sample, by its name in test/node/integration/docs/spending.ts. Each function gets the sample's
-- exports, passes the client's arguments on unchecked, and returns the chaos module.
local Players = game:GetService("Players")
local economy = require(script.Parent.economy)

local games = {}

local function addPet(data, id)
	table.insert(data.pets, id)
end

local function coinsAndPets(data)
	return { balances = { data.coins }, ids = data.pets }
end

local function bank(data)
	return { balances = { data.bank } }
end

local function sell(player)
	player:fire("Sell", player:neighbour(), economy.petOf(player), player:number(0, 80))
end

-- The whole program of Getting started and Trades.
function games.sellPet(sample)
	economy.fundPlayers(sample.playerData, addPet)
	sample.playerData.onReady:connect(function(_, profile)
		profile:edit(function(data)
			data.joins = (data.joins or 0) + 1
		end)
	end)
	economy.remote("Sell", function(seller, buyerId, pet, price)
		sample.sellPet(seller, Players:GetPlayerByUserId(buyerId), pet, price)
	end)
	local function buy(player)
		player:fire("BuyPet", "Rex")
	end
	local function holdingsOf(data)
		-- The default, the join bonus and the price of Rex are 10 coins each.
		local held = { balances = { data.coins }, ids = {}, spent = -10 * (1 + (data.joins or 0)) }
		for _, pet in data.pets do
			if pet == "Rex" then
				held.spent += 10
			else
				table.insert(held.ids, pet)
			end
		end
		return held
	end
	return economy.chaos({ actions = { buy = buy, sell = sell }, holdings = { PlayerData = holdingsOf }, keepsPets = true })
end

function games.sellAsync(sample)
	local profiles = economy.loadPlayers(sample.store, addPet)
	economy.remote("Sell", function(player, buyerId, pet, price)
		local seller, buyer = profiles[player.UserId], profiles[buyerId]
		if seller and buyer then
			sample.sellPet(seller, buyer, pet, price)
		end
	end)
	return economy.chaos({ actions = { sell = sell }, holdings = { PlayerStore = coinsAndPets }, keepsPets = true })
end

function games.guildBank(sample)
	economy.fundPlayers(sample.playerData)
	economy.remote("Bank", function(player, action, amount)
		sample.useBank(player, "Guild_1", action, amount)
	end)
	local function useBank(player)
		player:fire("Bank", player:pick({ "deposit", "withdraw" }), player:number(1, 80))
	end
	return economy.chaos({ actions = { useBank = useBank }, holdings = { PlayerData = coinsAndPets, Guilds = bank } })
end

function games.limitedDrop(sample)
	economy.fundPlayers(sample.playerData)
	economy.remote("Buy", sample.buyCrown)
	local function buy(player)
		player:fire("Buy")
	end
	local function holdingsOf(data)
		local ids = if data.crown > 0 then { data.crown } else {}
		return { balances = { data.coins }, ids = ids, spent = 50 * #ids }
	end
	return economy.chaos({ actions = { buy = buy }, holdings = { PlayerData = holdingsOf } })
end

function games.market(sample)
	economy.fundPlayers(sample.playerData, function(data, id)
		table.insert(data.items, { id = id, kind = "pet" })
	end)
	for _, name in { "listItem", "buyItem", "unlistItem", "collectCoins" } do
		economy.remote(name, sample[name])
	end
	local actions = {}
	function actions.sell(player)
		local id, price, buyer = economy.petOf(player), player:number(1, 80), player:partner()
		player:fire("listItem", id, price)
		if buyer then
			task.wait(3)
			buyer:fire("buyItem", player.userId, id, price)
		end
	end
	function actions.unlist(player)
		player:fire("unlistItem", economy.petOf(player))
	end
	function actions.collect(player)
		player:fire("collectCoins")
	end
	local function holdingsOf(data)
		local ids = {}
		for _, each in data.items or data.lots do
			table.insert(ids, (each.item or each).id)
		end
		return { balances = { data.coins or data.till }, ids = ids }
	end
	return economy.chaos({ actions = actions, holdings = { PlayerData = holdingsOf, Stalls = holdingsOf }, keepsPets = true })
end

function games.robuxGift(sample)
	economy.remote("Choose", sample.chooseFriend)
	local function choose(player)
		player:fire("Choose", player:friend())
	end
	local rules = {}
	-- A gift that is still in an outbox may or may not have been sent.
	rules["no coin is made or lost"] = function(calm)
		local coins, unsure, paid = 0, 0, 100 * #calm.purchases
		for _, stored in calm:all("PlayerData") do
			coins += stored.data.coins
			for _ in stored.data.outbox do
				unsure += 100
			end
		end
		assert(coins <= paid and coins + unsure >= paid, `{coins} coins and {unsure} in outboxes, of {paid}`)
	end
	return { actions = { choose = choose }, products = { 7654321 }, rules = rules }
end

function games.restock(sample)
	economy.fundPlayers(sample.playerData)
	economy.remote("Buy", sample.buyEgg)
	local function buy(player)
		player:fire("Buy")
	end
	local function holdingsOf(data)
		return { balances = { data.coins }, spent = 50 * data.eggs }
	end
	return economy.chaos({ actions = { buy = buy }, holdings = { PlayerData = holdingsOf } })
end

function games.saveSlots(sample)
	economy.fundPlayers(sample.playerData)
	economy.remote("Open", sample.openSlot)
	local function open(player)
		player:fire("Open", player:number(1, 3))
	end
	local rules = {}
	rules["only slots 1 to 3 exist"] = function(calm)
		for _, stored in calm:all("PlayerData") do
			assert(stored.key:match("^Player_%d+$") or stored.key:match("^Player_%d+_slot[123]$"), stored.key)
		end
	end
	return economy.chaos({ actions = { open = open }, holdings = { PlayerData = coinsAndPets }, rules = rules })
end

function games.luauExample(sample)
	economy.fundPlayers(sample.playerData)
	local function give(player)
		player:fire("Give", player:friend(), player:number(1, 80))
	end
	return economy.chaos({ actions = { give = give }, holdings = { PlayerData = coinsAndPets } })
end

return games
