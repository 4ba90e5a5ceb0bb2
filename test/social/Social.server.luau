-- Adds what crosses servers to the game of test/economy: pets by mail, a clan's bank, and a counter of visits.
-- Only rehearsals of updates play it. Those have no exploiters, so the remotes trust their arguments.

local Baton = require(script.Parent.Baton)
local Data = require(script.Parent.Data)

local mail = Data.driver:message("mail", Baton.editing(function(data: any, pet: any)
	table.insert(data.pets, pet)
end))

Data.on("Mail", function(_: Player, profile: any, userId: number, id: string)
	Baton.transaction({ profile }, function(ctx: any): boolean
		local pet: any
		ctx:edit(profile, function(data: any)
			pet = Data.take(data, id)
		end)
		if pet then
			ctx:send(mail, userId, pet)
		end
		return pet ~= nil
	end)
end)

Data.clans = Baton.DataDriver.new({ name = "Clans", defaults = { bank = 0 } })

local deposit = Baton.escrow(Data.driver, Data.clans, "deposit", {
	take = function(data: any, amount: number): number | false
		if data.coins < amount then
			return false
		end
		data.coins -= amount
		return amount
	end,
	decide = function(clan: any, amount: number): number
		clan.bank += amount
		return clan.bank
	end,
	refund = function(data: any, amount: number)
		data.coins += amount
	end,
})

Data.on("Deposit", function(_: Player, profile: any, amount: number)
	deposit:run(profile, "Red", amount)
end)

local counters = Baton.DataDriver.new({ name = "Counters", defaults = { visits = 0 } })
local counter = counters:lockless("Game"):unwrap()

Data.driver:observe(function()
	counter:increment("visits", 1)
end)
