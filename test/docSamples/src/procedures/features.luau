-- What every server of the procedures' game has besides its players' coins: gifts, a product, a guild bank and a
-- leaderboard.
local Features = { GUILD = "Guild_7", PRODUCT_COINS = 100 }

local PRODUCT = 1234567

-- For each cloud, the purchase ids by user that Roblox has no answer for.
local unanswered = setmetatable({}, { __mode = "k" })

local function receiptsOf(cloud, userId)
	unanswered[cloud] = unanswered[cloud] or {}
	unanswered[cloud][userId] = unanswered[cloud][userId] or {}
	return unanswered[cloud][userId]
end

-- Makes Roblox present a receipt at each of the user's joins, until a server grants it.
function Features.oweReceipt(cloud, userId, purchaseId)
	table.insert(receiptsOf(cloud, userId), purchaseId)
end

-- Presents the receipts of a client who has just joined.
function Features.retryReceipts(client)
	local receipts = receiptsOf(client.server.cloud, client.userId)
	for _, purchaseId in table.clone(receipts) do
		if client:isPlaying() and client:buy(PRODUCT, purchaseId) == "PurchaseGranted" then
			table.remove(receipts, table.find(receipts, purchaseId))
		end
	end
end

local function addCoins(data, coins)
	data.coins += coins
end

local function coinsIn(data)
	return data.coins
end

-- Defines the message that carries coins to a player. `version` is that of `Features.install`.
function Features.defineGift(Baton, driver, version)
	local add = version.add or addCoins
	local function receive(data, sent)
		return add(data, sent.coins)
	end
	return driver:message("gift", Baton.editing(receive), version.gift)
end

-- Adds the features to a host. Call it on the host's server.
-- `version` has what differs in that version of the game:
--   add(data, coins, receipt)  changes a player's coins, for gifts, the product and deposits
--   score(data)                returns them
--   gift                       the options of the gifts' message
--   guilds(host)               returns the guilds' driver
function Features.install(host, version)
	local Baton, server = host.Baton, host.server
	local add = version.add or addCoins

	local gift = Features.defineGift(Baton, host.driver, version)

	server.game:GetService("MarketplaceService").ProcessReceipt = Baton.receipts(host.driver, {
		[PRODUCT] = Baton.editing(function(data, receipt)
			return add(data, Features.PRODUCT_COINS, receipt)
		end),
	})

	host.guilds = if version.guilds then version.guilds(host) else Features.newGuilds(Baton)
	local board = Baton.leaderboard(host.driver, "Coins", version.score or coinsIn)

	-- Sends coins that come from nobody, as an operator does.
	function host.pay(userId, coins, id)
		server:run(function()
			gift:send(userId, { coins = coins }, { id = id }):unwrap()
		end)
	end

	local function spend(participants, coins, deliver)
		local outcome = Baton.transaction(participants, function(ctx)
			ctx:edit(participants[1], function(data)
				add(data, -coins)
			end)
			deliver(ctx)
			return true
		end)
		assert(outcome:unwrap() == "committed", "the transaction was cancelled")
	end

	function host.mail(giver, userId, coins)
		server:run(function()
			spend({ giver }, coins, function(ctx)
				ctx:send(gift, userId, { coins = coins })
			end)
		end)
	end

	function host.deposit(member, coins)
		server:run(function()
			local guild = host.guilds:lockless(Features.GUILD):unwrap()
			spend({ member, guild }, coins, function(ctx)
				ctx:edit(guild, function(data)
					data.bank += coins
				end)
			end)
			guild:close()
		end)
	end

	function host.bank()
		return server:run(function()
			local guild = host.guilds:peek(Features.GUILD):unwrap()
			return if guild then guild.bank else 0
		end)
	end

	-- Returns the user's score as text. A server caches the list for a minute.
	function host.scoreOf(userId)
		local places = server:run(function()
			return board:top(100):unwrap()
		end)
		for _, place in places do
			if place.userId == userId then
				return tostring(place.value)
			end
		end
		return "none"
	end
end

-- Creates the guilds' driver. `changes` are the options that differ in this version of the game.
function Features.newGuilds(Baton, changes)
	local options = { name = "Guilds", defaults = { bank = 0 } }
	for name, value in changes or {} do
		options[name] = value
	end
	return Baton.DataDriver.new(options)
end

return Features
