--!strict
-- `Baton.readonly`, which needs the new type checker. It accepts each line, but for those that end with "refused".

local Baton = require("./readonly")

type Pet = { level: number, parent: Pet? }
type Data = { coins: number, pets: { Pet } }

local playerData = Baton.DataDriver.new({ name = "PlayerData", defaults = { coins = 0, pets = {} } :: Data })

playerData.onReady:connect(function(_, profile)
	profile:edit(function(data)
		data.coins += profile.data.pets[1].level
		data.pets[1].level = 2
	end)
	profile.data.coins = 1 -- refused
	profile.data.pets[1].level = 2 -- refused
	Baton.trade(profile, playerData:load(2):unwrap(), function()
		return false
	end)
end)

Baton.replicate(playerData, function(data: Data)
	return { coins = data.coins }
end)
Baton.leaderstats(playerData, {
	Coins = function(data: Data)
		return data.coins
	end,
})

local function coinsOf(data: Baton.Frozen<Data>): number
	return data.coins
end
local ann = playerData:load(1):unwrap()
Baton.transaction({ ann }, function(ctx)
	ctx:edit(ann, function(data: Data)
		data.coins = coinsOf(ann.data) + 1
	end)
end)

local guilds = Baton.DataDriver.new({ name = "Guilds", defaults = { bank = 0 } })
local guild = guilds:lockless("Guild_7"):unwrap()
local deposit = guilds:message("deposit", Baton.editing(function(data: { bank: number }, coins: number)
	data.bank += coins
end))
guild:queue(deposit, 10)
Baton.transaction({ ann, guild }, function(ctx)
	ctx:set(guild, { bank = ctx:get(guild).bank + ctx:get(ann).coins })
	local _bank: string = ctx:get(guild).bank -- refused
	local _coins: string = ctx:get(ann).coins -- refused
end)
