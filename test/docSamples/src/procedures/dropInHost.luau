-- A server of the procedures' game on ProfileStore's API, written as that library's guide has it. Its host has the
-- functions of a driver's host.
local Features = require(script.Parent.features)

local DropInHost = {}

-- `options` are:
--   keyPrefix   what precedes the user id in a key
--   isOriginal  runs the original library in place of the drop-in, which has no `trade` or `mail`
function DropInHost.start(cloud, options)
	local server = cloud:startServer({ scripts = false })
	local Baton = server:require("ServerScriptService/Baton")
	local ProfileStore = if options.isOriginal
		then server:require("ServerScriptService/Game/procedures/originalProfileStore")
		else Baton.ProfileStore
	local store, guilds = table.unpack(server:run(function()
		return { ProfileStore.New("PlayerStore", { coins = 0, PurchaseIdCache = {} }), Features.newGuilds(Baton) }
	end))
	local scores = server.game:GetService("DataStoreService"):GetOrderedDataStore("OwnScores")
	local host = { cloud = cloud, server = server, store = store }
	local clients, profiles = {}, {}

	local function keyOf(userId)
		return `{options.keyPrefix or ""}{userId}`
	end

	server.game:GetService("MarketplaceService").ProcessReceipt = function(receipt)
		local profile = profiles[receipt.PlayerId]
		if not table.find(profile.Data.PurchaseIdCache, receipt.PurchaseId) then
			table.insert(profile.Data.PurchaseIdCache, receipt.PurchaseId)
			profile.Data.coins += Features.PRODUCT_COINS
			profile:Save()
			profile.OnAfterSave:Wait()
		end
		return server.globals.Enum.ProductPurchaseDecision.PurchaseGranted
	end

	-- Returns the player's profile, or nil.
	function host.join(userId)
		clients[userId] = server:join(userId)
		local profile = server:run(function()
			local started = store:StartSessionAsync(keyOf(userId))
			if started then
				started:Reconcile()
				started:MessageHandler(function(sent, processed)
					started.Data.coins += sent.coins
					processed()
				end)
			end
			return started
		end)
		profiles[userId] = profile
		if profile then
			Features.retryReceipts(clients[userId])
		end
		return profile
	end

	function host.leave(userId)
		local profile = profiles[userId]
		profiles[userId] = nil
		clients[userId]:leave()
		if profile then
			server:run(function()
				profile:EndSession()
				scores:SetAsync(tostring(userId), profile.Data.coins)
			end)
		end
		cloud:wait(3)
	end

	function host.earn(profile, amount)
		profile.Data.coins += amount
	end

	function host.trade(giver, receiver, amount)
		local isStored, problem = false, nil
		server:run(function()
			isStored, problem = store:TradeAsync({ giver, receiver }, function()
				giver.Data.coins -= amount
				receiver.Data.coins += amount
				return true
			end)
		end)
		assert(isStored, problem)
	end

	function host.mail(giver, userId, coins)
		assert(server:run(function()
			return store:TradeAsync({ giver }, function()
				giver.Data.coins -= coins
				return store:MessageAsync(keyOf(userId), { coins = coins })
			end)
		end))
	end

	function host.deposit(member, coins)
		member.Data.coins -= coins
		server:run(function()
			local guild = guilds:lockless(Features.GUILD):unwrap()
			guild:increment("bank", coins):unwrap()
			guild:save():unwrap()
		end)
	end

	function host.bank()
		return server:run(function()
			return guilds:peek(Features.GUILD):unwrap().bank
		end)
	end

	function host.scoreOf(userId)
		return tostring(cloud:orderedStore("OwnScores")[tostring(userId)] or "none")
	end

	-- Each user joins and leaves. Returns their coins, or "refused", as one text.
	function host.coinsOf(...)
		local found = {}
		for _, userId in { ... } do
			local profile = host.join(userId)
			table.insert(found, if profile then tostring(profile.Data.coins) else "refused")
			host.leave(userId)
		end
		return table.concat(found, " ")
	end

	return host
end

return DropInHost
