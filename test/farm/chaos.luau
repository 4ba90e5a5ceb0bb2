-- Follows "Sources and sinks" in kit/chaos.md: a ledger, one bound for each source, and checks of what leaves no trace.

local Farm = require(script.Parent.Farm)

local playerData, settings = Farm.playerData, Farm.settings

local function entriesOf(data: any, name: string): { any }
	local entries = {}
	for _, entry in data.ledger do
		if entry.name == name then
			table.insert(entries, entry)
		end
	end
	return entries
end

local function beforeScripts()
	settings.hasLedger = true
	settings.growSeconds, settings.daySeconds, settings.chestSeconds, settings.idleSeconds = 3, 20, 8, 15
	settings.rebirthPrice = 200
	playerData:observe(function(_: Player, profile: any)
		profile:edit(function(data: any)
			if #entriesOf(data, "start") == 0 then
				Farm.book(data, "start", 100)
			end
		end)
	end)
end

local function forEveryone(holds: (data: any) -> boolean): (calm: any) -> ()
	return function(calm: any)
		for _, stored in calm:all(playerData) do
			assert(holds(stored.data), stored.key)
		end
	end
end

-- A rule for each entry of one source or sink. `previous` is the entry of that name before it.
local function forEach(name: string, holds: (entry: any, previous: any, data: any, index: number) -> boolean): (calm: any) -> ()
	return forEveryone(function(data: any): boolean
		local entries = entriesOf(data, name)
		for index, entry in entries do
			if not holds(entry, entries[index - 1], data, index) then
				return false
			end
		end
		return true
	end)
end

return {
	beforeScripts = beforeScripts,
	actions = {
		plant = function(player: any)
			player:fire("Plant", player:number(1, 3), os.time())
		end,
		harvest = function(player: any)
			local plantedAt = player:invoke("Harvest", player:number(1, 3))
			player:check(not plantedAt or os.time() - plantedAt >= settings.growSeconds, "only ripe crops are harvested")
		end,
		daily = function(player: any)
			player:trigger("Daily")
		end,
		chest = function(player: any)
			player:trigger("Chest")
		end,
		gift = function(player: any)
			player:fire("Gift")
		end,
		rebirth = function(player: any)
			local data = player:invoke("Rebirth") and Farm.dataOf(player.player)
			player:check(not data or math.max(table.unpack(data.plots)) == 0, "a rebirth clears the plots")
		end,
	},
	rules = {
		["the ledger explains every coin"] = forEveryone(function(data: any): boolean
			local coins = 0
			for _, entry in data.ledger do
				coins += entry.coins
			end
			return coins == data.coins
		end),
		["each harvest had a seed, which had time to grow"] = forEach("harvest", function(entry: any, _, data: any, index: number)
			local seed = entriesOf(data, "seed")[index]
			return seed ~= nil and entry.at - seed.at >= settings.growSeconds
		end),
		["one daily reward a day"] = forEach("daily", function(entry: any, previous: any)
			return previous == nil or previous.at // settings.daySeconds < entry.at // settings.daySeconds
		end),
		["the chest has a cooldown"] = forEach("chest", function(entry: any, previous: any)
			return previous == nil or entry.at - previous.at >= settings.chestSeconds
		end),
		["one gift"] = forEach("gift", function(_, previous: any)
			return previous == nil
		end),
		["idle income pays each second once, up to its limit"] = forEach("idle", function(entry: any, previous: any, data: any)
			return entry.coins <= math.min(entry.at - (previous or entriesOf(data, "start")[1]).at, settings.idleSeconds)
		end),
		["each rebirth bonus was paid for"] = forEach("bonus", function(_, _, data: any, index: number)
			return -entriesOf(data, "rebirth")[index].coins >= settings.rebirthPrice
		end),
	},
	dataOf = Farm.dataOf,
}
