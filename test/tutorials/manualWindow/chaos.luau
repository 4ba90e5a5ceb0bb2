-- Plays example/trade-window. `loader` is driver.luau or dropIn.luau.

local loader = require(script.Parent.loader)
local pets = require(script.Parent.pets)
local dataOf = require(script.Parent:FindFirstChild("Storage") or script.Parent.storage).dataOf

-- Returns the window that the player's client shows, and the player's side of it.
local function windowOf(player: any): (any, any)
	local window
	for _, event in player:received("Trade") do
		if event[1] == "open" then
			window = event[2]
		elseif event[1] == "cancelled" or event[1] == "saving" then
			window = nil
		end
	end
	return window, window and window.sides[if window.sides[1].player == player.player then 1 else 2]
end

local function offer(player: any)
	local data = dataOf(player.player)
	if data then
		local ids = table.move(pets.idsOf(data), 1, player:number(1, 3), 1, {})
		player:fire("Trade", "offer", ids, player:number(0, data.coins))
	end
end

-- Cancels, changes the offer, or sells or equips an offered pet.
local function interfere(player: any, id: string?)
	local choice = player:number(1, 4)
	if choice == 1 then
		player:fire("Trade", "cancel")
	elseif choice == 2 then
		offer(player)
	elseif id then
		loader.edit(player.player, function(data: any)
			if data.pets[id] and choice == 3 then
				data.equipped = id
			elseif data.pets[id] and data.equipped ~= id then
				data.pets[id] = nil
				data.coins += pets.PRICE
			end
		end)
	end
end

local function trade(player: any)
	local partner = player:partner()
	if not partner then
		return
	end
	-- An open window is only confirmed, because constant changes would stop every countdown.
	if not windowOf(player) and not windowOf(partner) then
		player:fire("Trade", "invite", partner.player)
		partner:fire("Trade", "invite", player.player)
		offer(player)
		offer(partner)
		player:receive("Trade")
	end
	for _, each in { player, partner } do
		local window, side = windowOf(each)
		if window and not side.confirmed then
			each:fire("Trade", "confirm", window.version)
			if each:number(1, 8) == 1 then
				task.delay(each:number(20, 40) / 10, interfere, each, pets.idsOf(side.offer)[1])
			end
		end
	end
end

return {
	actions = { trade = trade },
	rules = {
		["no pet or coin is made or lost"] = function(calm: any): string?
			local gain = 0
			for _, stored in calm:all("PlayerData") do
				-- A player whose first load has not finished has no pets yet.
				local start = if stored.data.isNew then 0 else pets.START
				gain += stored.data.coins - pets.DEFAULTS.coins + (#pets.idsOf(stored.data) - start) * pets.PRICE
			end
			return calm:same("the gain in coins", gain, 0)
		end,
		["no id exists twice"] = function(calm: any)
			local owners = {}
			for _, stored in calm:all("PlayerData") do
				for id in stored.data.pets do
					assert(owners[id] == nil, `{owners[id]} and {stored.key} have {id}`)
					owners[id] = stored.key
				end
			end
		end,
		["every inventory is valid"] = function(calm: any)
			for _, stored in calm:all("PlayerData") do
				local data = stored.data
				assert(data.coins >= 0 and data.coins % 1 == 0, `{stored.key} has {data.coins} coins`)
				assert(#pets.idsOf(data) <= pets.CAPACITY, `{stored.key} has too many pets`)
				assert(data.equipped == "" or data.pets[data.equipped], `{stored.key} lacks the equipped pet`)
			end
		end,
	},
}
