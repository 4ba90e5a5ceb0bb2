-- Refunds an arena's open bets at shutdown. recipes.md has the rules for such code.

local Baton = require(game:GetService("ServerScriptService").Baton)

type Arena = { closedAt: number, bets: { { userId: number, coins: number } } }

local playerData = Baton.DataDriver.new({ name = "PlayerData", defaults = { coins = 0 } })
local refund = playerData:message("refund", Baton.editing(function(data: { coins: number }, coins: number)
	data.coins += coins
end))
playerData:attach()

local defaults: Arena = { closedAt = 0, bets = {} }
local arenas = Baton.DataDriver.new({ name = "Arenas", defaults = defaults })

local function refundBets(arena: Baton.Profile<Arena>, batches: number)
	for _ = 1, batches do
		if #arena.data.bets == 0 then
			return
		end
		local result = Baton.transaction({ arena }, function(ctx)
			ctx:edit(arena, function(data: Arena)
				for _ = 1, math.min(20, #data.bets) do
					local bet = assert(table.remove(data.bets))
					ctx:send(refund, bet.userId, bet.coins)
				end
			end)
			return true
		end)
		if not result.success then
			return
		end
	end
end

local function openArena(key: string): Baton.Profile<Arena>?
	local loaded = arenas:load(key, { waitForLock = true })
	if not loaded.success then
		return nil
	end
	local arena = loaded.value
	game:BindToClose(function()
		arena:set("closedAt", os.time())
		refundBets(arena, 3)
	end)
	refundBets(arena, math.huge) -- those that the last server could not refund
	return arena
end

return { openArena = openArena, refund = refund }
