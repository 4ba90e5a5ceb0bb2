-- Save slots in keys of their own. recipes.md has the limits.

local Baton = require(game:GetService("ServerScriptService").Baton)

type Data = { gems: number, slot: number, level: number } -- gems and slot belong to the account

local playerData = Baton.DataDriver.new({
	name = "PlayerData",
	defaults = { gems = 0, slot = 1, level = 1 },
})
local slots: { [Player]: Baton.Profile<Data>? } = {}
local opening: { [Player]: boolean? } = {}

local function closeSlot(player: Player)
	local open = slots[player]
	slots[player] = nil
	if open then
		open:release()
	end
end

local function openSlot(player: Player, slot: any): string
	if not table.find({ 1, 2, 3 }, slot) then
		return "invalid"
	elseif playerData:profileOf(player) == nil or opening[player] then
		return "wait"
	end
	opening[player] = true
	closeSlot(player)
	local key = `Player_{player.UserId}_slot{slot}`
	local loaded = playerData:load(key, { userIds = { player.UserId }, waitForLock = true, handoffSeconds = 15 })
	opening[player] = nil
	if not loaded.success then
		return loaded.error.type
	end
	slots[player] = loaded.value
	local account = playerData:profileOf(player)
	if account == nil then
		closeSlot(player)
		return "left"
	end
	account:set("slot", slot)
	return "open"
end

playerData:observe(function(player, account)
	task.spawn(function()
		openSlot(player, account.data.slot)
		if slots[player] == nil and not opening[player] then
			player:Kick("Your save slot could not be loaded. Please rejoin.")
		end
	end)
	return function()
		closeSlot(player)
	end
end)
playerData:attach()

return { playerData = playerData, openSlot = openSlot, slots = slots }
