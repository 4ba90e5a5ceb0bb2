local Baton = require(script.Parent.Baton)

local Data = { START_COINS = 100, START_ORE = 2, ORE_COINS = 10, PASS = 7, PACK_COINS = 500, SWING_SECONDS = 0.05 }

Data.driver = Baton.DataDriver.new({
	name = "PlayerData",
	defaults = { coins = Data.START_COINS, ore = Data.START_ORE, hasPack = false },
})
Data.driver:attach()

return Data
