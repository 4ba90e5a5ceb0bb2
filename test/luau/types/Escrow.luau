--!strict
-- Escrows and stocks. Luau's type checkers accept each line, but for those that end with "refused".

local Baton = require("./Baton")

type Data = { coins: number }
type Guild = { bank: number }

local template: Data = { coins = 0 }
local playerData = Baton.DataDriver.new({ name = "Players", defaults = template })
local guilds = Baton.DataDriver.new({ name = "Guilds", defaults = { bank = 0 } })
local profile = playerData:load(1):unwrap()

local function take(data: Data, amount: number): number?
	data.coins -= amount
	return amount
end

local function decide(guild: Guild, amount: number): string?
	guild.bank += amount
	return "thanks"
end

local deposit: Baton.Escrow<Data, number, string> =
	Baton.escrow(playerData, guilds, "deposit", { take = take, decide = decide })
local outcome = deposit:run(profile, "Guild_1", 5):unwrap()
local answer: string? = outcome.answer
local count: number? = answer -- refused
print(count, outcome.status == "committed")
deposit:run(profile, "Guild_1", "five") -- refused
deposit:run(profile, 1, 5) -- refused
deposit:run("Ann", "Guild_1", 5) -- refused
Baton.escrow("Players", guilds, "by name", { take = take, decide = decide }) -- refused

local crowns = Baton.stock(playerData, "Crown", {
	count = 100,
	shards = 4,
	take = function(data: Data): boolean?
		return data.coins > 0
	end,
	give = function(data: Data, _: boolean, serial: number)
		data.coins += serial
	end,
})
local serial: number? = crowns:run(profile):unwrap().answer
local left: number = crowns:left():unwrap()
local text: string = crowns:left():unwrap() -- refused
print(serial, left, text)
local batch: Baton.Stock<Data, any> = crowns:batch(7)
print(batch:run(profile):unwrap().status, crowns:batch("May"):left():unwrap() + 1)
crowns:batch({}) -- refused

local store = Baton.ProfileStore.New("Store", template)
local session = store:StartSessionAsync("1")
if session then
	Baton.escrow(store, guilds, "deposit", { take = take, decide = decide }):run(session, "Guild_1", 5)
	Baton.stock(store, "Hat", { count = 1, take = take }):run(session, 5)
end

local service = Baton.ProfileService.GetProfileStore("Service", template)
local loaded = service:LoadProfileAsync("1")
if loaded then
	Baton.escrow(service, guilds, "deposit", { take = take, decide = decide }):run(loaded, "Guild_1", 5)
	Baton.stock(service, "Hat", { count = 1, take = take }):run(loaded, 5)
end
