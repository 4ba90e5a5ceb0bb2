-- What the games around the samples share: players with coins and pets, remotes, and the rules.
local Players = game:GetService("Players")

local COINS, PETS = 100, 3

local economy = {}

-- Returns the id of one of the pets that a chaos player starts with.
function economy.petOf(player)
	return `pet {player:number(1, PETS)} of {player.userId}`
end

local function fund(data, userId, addPet)
	if data.isFunded then
		return
	end
	data.isFunded = true
	data.coins = (data.coins or 0) + COINS
	for index = 1, if addPet then PETS else 0 do
		addPet(data, `pet {index} of {userId}`)
	end
end

-- Gives each new player of a driver coins, and pets if there is an `addPet(data, id)`.
function economy.fundPlayers(driver, addPet)
	driver:observe(function(player, profile)
		profile:edit(function(data)
			fund(data, player.UserId, addPet)
		end)
	end)
end

-- Loads and funds the players of a drop-in store. Returns their profiles by user id.
function economy.loadPlayers(store, addPet)
	local profiles = {}
	Players.PlayerAdded:Connect(function(player)
		local function hasLeft()
			return player.Parent == nil
		end
		local profile = store:StartSessionAsync(tostring(player.UserId), { Cancel = hasLeft })
		if profile == nil then
			player:Kick()
			return
		elseif hasLeft() then
			profile:EndSession()
			return
		end
		fund(profile.Data, player.UserId, addPet)
		profiles[player.UserId] = profile
	end)
	Players.PlayerRemoving:Connect(function(player)
		local profile = profiles[player.UserId]
		profiles[player.UserId] = nil
		if profile then
			profile:EndSession()
		end
	end)
	return profiles
end

function economy.remote(name, handler)
	local remote = Instance.new("RemoteEvent")
	remote.Name = name
	remote.OnServerEvent:Connect(handler)
	remote.Parent = game:GetService("ReplicatedStorage")
end

-- Returns a chaos module. For each store, `holdings` has a function from a record's data to its `balances`, the `ids`
-- of its items, and the net coins that it has `spent` at the game's shops.
function economy.chaos(options)
	local function audit(calm)
		local found = { funded = 0, coins = 0, balances = {}, ids = {} }
		for store, holdingsOf in options.holdings do
			for _, stored in calm:all(store) do
				local held = holdingsOf(stored.data)
				found.funded += if stored.data.isFunded then 1 else 0
				found.coins += held.spent or 0
				for _, balance in held.balances do
					found.coins += balance
					table.insert(found.balances, balance)
				end
				for _, id in held.ids or {} do
					table.insert(found.ids, id)
				end
			end
		end
		return found
	end

	local rules = options.rules or {}
	rules["every balance is whole, and nobody is in debt"] = function(calm)
		for _, balance in audit(calm).balances do
			assert(balance >= 0 and balance % 1 == 0, `a balance is {balance}`)
		end
	end
	rules["no id exists twice"] = function(calm)
		local ids = audit(calm).ids
		for index, id in ids do
			assert(table.find(ids, id) == index, `{id} exists twice`)
		end
	end
	rules["no coin is made or lost"] = function(calm)
		local found = audit(calm)
		return calm:same("coins", found.coins, COINS * (found.funded + #calm.purchases))
	end
	if options.keepsPets then
		rules["no pet is lost"] = function(calm)
			local found = audit(calm)
			return calm:same("pets", #found.ids, PETS * found.funded)
		end
	end
	return { actions = options.actions, products = options.products, rules = rules }
end

return economy
