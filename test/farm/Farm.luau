-- The driver and settings of a farm with rewards, timers and a rebirth.

local Baton = require(script.Parent.Baton)

local Farm = {}

Farm.settings = {
	hasLedger = false,
	growSeconds = 300,
	daySeconds = 86400,
	chestSeconds = 600,
	idleSeconds = 28800,
	rebirthPrice = 5000,
}

Farm.playerData = Baton.DataDriver.new({
	name = "PlayerData",
	-- Each plot has the time at which it was planted, or 0.
	defaults = { coins = 0, ledger = {}, plots = { 0, 0, 0 }, dailyDay = 0, chestAt = 0, idleAt = 0, hasGift = false },
})
Farm.playerData:attach()

function Farm.book(data: any, name: string, coins: number)
	data.coins += coins
	if Farm.settings.hasLedger then
		table.insert(data.ledger, { name = name, coins = coins, at = os.time() })
	end
end

-- Edits a player's data, if it is loaded.
function Farm.edit(player: Player, change: (data: any) -> ())
	local profile = Farm.playerData:profileOf(player)
	if profile then
		profile:edit(change)
	end
end

function Farm.dataOf(player: Player): any
	local profile = Farm.playerData:profileOf(player)
	return profile and profile.data
end

function Farm.make(className: string, name: string, parent: Instance?): any
	local instance = Instance.new(className)
	instance.Name = name
	instance.Parent = parent or game:GetService("ReplicatedStorage")
	return instance
end

return Farm
