--!strict
-- Uses everything that Baton exports, as a Luau game does: methods by ":", callbacks without self, lists from 1.

local Players = game:GetService("Players")
local ServerScriptService = game:GetService("ServerScriptService")

local Baton = require(ServerScriptService.Baton)

local used: { [string]: true } = {}

-- One exported name, used.
local function case(name: string, body: () -> ())
	used[name] = true
	body()
end

local function expect(actual: any, wanted: any, what: string)
	if actual ~= wanted then
		error(`{what} is {actual}, not {wanted}`, 2)
	end
end

type Data = { coins: number, pets: { string } }

local defaults: Data = { coins = 0, pets = {} }
local drivers = 0
local function newDriver(name: string)
	drivers += 1
	return Baton.DataDriver.new({ name = name, defaults = defaults, backend = Baton.memoryBackend(), handoff = false })
end

local function run()
	local driver = newDriver("Api")
	case("DataDriver", function()
		local grant = driver:message("grant", function(data, coins: number)
			return { coins = data.coins + coins, pets = data.pets }
		end)
		local saved: { string } = {}
		driver.onSaved:connect(function(userId, data)
			table.insert(saved, `{userId} {if data then data.coins else "erased"}`)
		end)
		driver:attach()
		local profile = driver:load(1):unwrap()
		expect(driver:get(1), profile, "get")
		local changes = 0
		profile.onChanged:connect(function(data, previous)
			changes += data.coins - previous.coins
		end)
		local coinsSeen: { string } = {}
		local stop = profile:onChangeOf(function(data)
			return data.coins
		end, function(now, before)
			table.insert(coinsSeen, `{before}>{now}`)
		end)
		profile:onReleasing(function(leaving)
			leaving:update(function(data)
				return { coins = data.coins + 1, pets = data.pets }
			end)
		end)
		profile:update(function(data)
			return { coins = 10, pets = { "Rex", "Max" } }
		end)
		expect(table.concat(coinsSeen, " "), "0>10", "what onChangeOf has told")
		stop()
		expect(profile.data.pets[1], "Rex", "the first pet")
		expect(#profile.data.pets, 2, "the number of pets")
		expect(profile:save().success, true, "save")
		expect(grant:send(1, 5):unwrap(), "queued", "a message to a player who is here")
		expect(profile.data.coins, 15, "the coins after the message")
		expect(driver:saveAll():unwrap(), 1, "saveAll")
		profile:release():unwrap()
		expect(changes, 16, "what onChanged has told")
		expect(grant:send(1, 5, { id = "sorry" }):unwrap(), "applied", "a message to a player who is not here")
		expect(grant:send(1, 5, { id = "sorry" }):unwrap(), "applied", "the same once more")
		local now = driver:peek(1):unwrap()
		expect(now and now.coins, 21, "peek")
		expect(#driver:listVersions(1):unwrap() >= 1, true, "listVersions")
		expect(driver:erasureTemplate().keyPattern, "Player_{UserId}", "the template")
		driver:erase(1):unwrap()
		expect(driver:peek(1):unwrap(), nil, "what is left of an erased user")
		expect(saved[#saved], "1 erased", "what onSaved has told last")
	end)
	case("transaction", function()
		local one, other = driver:load(2):unwrap(), driver:load(3):unwrap()
		local paid = Baton.transaction({ one, other }, function(ctx)
			ctx:set(one, { coins = 1, pets = {} })
			ctx:set(other, { coins = ctx:get(other).coins + 2, pets = {} })
		end)
		expect(paid:unwrap(), "committed", "a transaction")
		expect(other.data.coins, 2, "the other's coins")
		local byPlace = driver:transaction({ one, other }, function(data)
			return { data[2], data[1] }
		end)
		expect(byPlace:unwrap(), "committed", "a transaction by place")
		expect(one.data.coins, 2, "the coins after the exchange")
	end)
	case("trade", function()
		local one, other = driver:get(2), driver:get(3)
		assert(one and other, "both are loaded")
		local traded = Baton.trade(one, other, function(mine, yours)
			return { yours, mine }
		end)
		expect(traded:unwrap(), "committed", "a trade")
		expect(one.data.coins, 1, "the coins after the trade")
	end)
	local function pay(data: Data, price: number): number?
		if data.coins < price then
			return nil
		end
		data.coins -= price
		return price
	end
	case("escrow", function()
		local payer, banks = driver:load(40):unwrap(), newDriver("Banks")
		payer:set("coins", 10)
		local deposit = Baton.escrow(driver, banks, "deposit", {
			take = pay,
			decide = function(bank: Data, coins: number): number?
				bank.coins += coins
				return bank.coins
			end,
			refund = function(data: Data, coins: number)
				data.coins += coins
			end,
		})
		expect(deposit:run(payer, "Bank", 7):unwrap().answer, 7, "the answer of an escrow")
		expect(deposit:run(payer, "Bank", 7):unwrap().status, "cancelled", "a second deposit")
		expect(payer.data.coins, 3, "the coins after a deposit")
	end)
	case("stock", function()
		local payer = driver:load(41):unwrap()
		payer:set("coins", 10)
		local pet = Baton.stock(driver, "Pet", {
			count = 1,
			take = pay,
			give = function(data: Data, _: number, serial: number)
				table.insert(data.pets, `pet {serial}`)
			end,
			refund = function(data: Data, price: number)
				data.coins += price
			end,
		})
		expect(pet:left():unwrap(), 1, "the units of a new stock")
		expect(pet:run(payer, 4):unwrap().status, "committed", "the first sale")
		expect(pet:run(payer, 4):unwrap().status, "refused", "the second sale")
		expect(`{payer.data.coins}, {table.concat(payer.data.pets)}`, "6, pet 1", "what the buyer has")
	end)
	case("editing", function()
		local one, other = driver:load(4):unwrap(), driver:load(5):unwrap()
		one:edit(function(data: any)
			table.insert(data.pets, { level = 1 })
		end):unwrap()
		local refused = one:edit(function(data: any)
			data.pets[1].level = 0 / 0
		end, { "pets", 1 })
		expect(refused.error.path, "data.pets[1].level", "the path of refused data")
		local function give(mine: Data, yours: Data)
			table.insert(yours.pets, table.remove(mine.pets, 1) :: string)
		end
		Baton.trade(one, other, Baton.editing(give)):unwrap()
		expect(`{#one.data.pets} {#other.data.pets}`, "0 1", "the pets after the trade")
		expect(require(ServerScriptService.Baton.readonly), Baton, "the module with read-only types")
	end)
	case("leaderstats", function()
		local player = Players:GetPlayers()[1] or Players.PlayerAdded:Wait()
		local profile = driver:waitForProfile(player):unwrap()
		local function coins(data: Data): number | string
			return if data.coins < 1000 then data.coins else "1K+"
		end
		local function broken(): any
			return nil
		end
		Baton.leaderstats(driver, { B = coins, A = coins, Z = coins, Broken = broken }, { order = { "Z" } })
		for _, step in { { 2.5, "Z 2.5, A 2.5, B 2.5" }, { 1000, "Z 1K+, A 1K+, B 1K+" } } :: { { any } } do
			profile:edit(function(data)
				data.coins = step[1]
			end)
			local columns = player.leaderstats:GetChildren()
			table.sort(columns, function(a, b)
				return a.Priority.Value > b.Priority.Value
			end)
			for index, column in columns do
				columns[index] = `{column.Name} {column.Value}`
			end
			expect(table.concat(columns, ", "), step[2], "the player list")
		end
	end)
	case("replicate", function()
		Baton.replicate(driver, table.clone)
		expect(pcall(Baton.replicate, driver, table.clone), false, "a second replica of one name")
		Baton.replicate(driver, table.clone, { name = "Other" })
		expect(#game:GetService("ReplicatedStorage"):GetChildren(), 3, "two remotes and the client module")
	end)
	case("toStored", function()
		expect(Baton.toStored(Vector3.new(1, 2.5, 3)), "Vector3 1 2.5 3", "the text")
	end)
	case("fromStored", function()
		local BatonClient = require(game:GetService("ReplicatedStorage"):WaitForChild("BatonClient")) :: any
		local at = CFrame.Angles(0, 1, 0) + Vector3.new(1, 2, 3)
		expect(Baton.fromStored(Baton.toStored(at)), at, "the CFrame on the server")
		expect(BatonClient.fromStored(Baton.toStored(at)), at, "the CFrame on a client")
	end)
	case("receipts", function()
		local process = Baton.receipts(driver, {
			[1] = function(data, receipt)
				return { coins = data.coins + receipt.CurrencySpent, pets = data.pets }
			end,
		})
		local receipt: any = { PurchaseId = "p", PlayerId = 99, ProductId = 1, CurrencySpent = 5 }
		expect(process(receipt).Name, "NotProcessedYet", "a purchase of somebody who is not here")
	end)
	case("boundReceipts", function()
		expect(type(Baton.boundReceipts(driver, table.clone)), "function", "a receipt handler")
	end)
	case("leaderboard", function()
		local board = Baton.leaderboard(newDriver("Board"), "Coins", function(data)
			return data.coins
		end)
		expect(#board:top(10):unwrap(), 0, "the places of an empty leaderboard")
	end)
	case("memoryBackend", function()
		expect(type(Baton.memoryBackend()), "function", "a backend")
	end)
	case("MemoryRecords", function()
		local records = Baton.MemoryRecords.new()
		expect(records:get("k"), nil, "an unknown record")
		expect(type(Baton.memoryBackend(records)), "function", "a shared backend")
	end)
	case("httpBackend", function()
		expect(type(Baton.httpBackend({ url = "https://example.com" })), "function", "a backend over http")
	end)
	local platform = Baton.robloxPlatform()
	case("robloxPlatform", function()
		expect(platform.players, Players, "its players")
	end)
	case("plainKernel", function()
		expect(type(Baton.plainKernel(platform).sessions.finish), "function", "a kernel's part")
	end)
	case("Scheduler", function()
		local job = Baton.Scheduler.new(platform):schedule({ name = "job", periodSeconds = 1 }, function() end)
		job:cancel()
		expect(job.cancelled, true, "a cancelled job")
	end)
	case("Signal", function()
		local heard: { number } = {}
		local signal = Baton.Signal.new(platform.task)
		local connection = signal:connect(function(value: number)
			table.insert(heard, value)
		end)
		signal:fire(7)
		connection:disconnect()
		signal:fire(8)
		expect(table.concat(heard, ","), "7", "what was heard")
	end)
	case("MemoryDriver", function()
		local map = Baton.MemoryDriver.new(platform, "map")
		expect(map:set("k", 1):unwrap(), "created", "set")
		local read = map:get("k")
		expect(read.status == "found" and read.value, 1, "get")
	end)
	case("MessageDriver", function()
		local messages = Baton.MessageDriver.new(platform)
		local heard: any
		messages:subscribe("news", function(data)
			heard = data
		end):unwrap()
		messages:publish("news", "hello"):unwrap()
		task.wait(2)
		expect(heard, "hello", "the message")
		messages:disconnect()
	end)
	case("Handoff", function()
		expect(Baton.Handoff.beatSeconds, 3, "the seconds between two beats")
	end)
	case("Recovery", function()
		expect(Baton.Recovery.valid({}, "token"), false, "an empty journal")
		expect(Baton.Recovery:valid({}, "token"), false, "the same with a colon")
	end)
	case("fromLapis", function()
		expect(Baton.fromLapis(function(data)
			return data
		end).library, "Lapis", "the library's name")
	end)
	case("fromDataStore2", function()
		expect(Baton.fromDataStore2("MainKey", function(value)
			return value
		end).library, "DataStore2", "the library's name")
	end)
	case("fromProfileStore", function()
		expect(Baton.fromProfileStore(function(data)
			return data
		end).library, "ProfileStore", "the library's name")
	end)
	case("ProfileStore", function()
		local store = Baton.ProfileStore.New("InPlace", defaults).Mock
		local session = assert(store:StartSessionAsync("1"))
		table.insert(session.Data.pets, "cat")
		session:EndSession()
		expect(assert(store:GetAsync("1")).Data.pets[1], "cat", "the saved pet")
		expect(require(ServerScriptService.Baton.ProfileStore), Baton.ProfileStore, "the child module")
	end)
	case("ProfileService", function()
		local store = Baton.ProfileService.GetProfileStore("Tagged", defaults).Mock
		local session = assert(store:LoadProfileAsync("1"))
		local saves = 0
		session.KeyInfoUpdated:Once(function()
			saves += 1
		end)
		session:Save()
		session.KeyInfoUpdated:Wait()
		session:SetMetaTag("version", 2)
		expect(session:GetMetaTags("version"), 2, "the tag by the old typings' name")
		session:Release()
		expect(assert(store:ViewProfileAsync("1")):GetMetaTag("version"), 2, "the saved tag")
		expect(saves, 1, "the calls of a listener of Once")
		expect(require(ServerScriptService.Baton.ProfileService), Baton.ProfileService, "the child module")
	end)
	case("BatonError", function()
		local loaded = driver:load("")
		expect(loaded.success, false, "a load of an empty key")
		if not loaded.success then
			expect(loaded.error.type, "invalid_key", "its error")
			expect(tostring(loaded.error), loaded.error.message, "the error as text")
		end
		local cause = Baton.BatonError.new("busy", "Baton: try again", { retryable = true })
		expect(cause.retryable, true, "a detail")
		local failed = Baton.err(cause)
		expect(failed.error, cause, "the error of a result")
		expect(pcall(failed.unwrap, failed), false, "unwrap of an error")
	end)
	case("health", function()
		expect(Baton.health().dataStores, "ok", "the status of DataStores")
	end)
	case("onWarning", function()
		local code
		Baton.onWarning:Once(function(warning)
			code = warning.code
		end)
		driver:load("")
		task.wait()
		expect(code, "load_failed", "the code of the warning")
		expect(pcall(Baton.onWarning.Connect, print), false, "a call with a dot")
	end)
	case("onMetric", function()
		local store
		Baton.onMetric:Once(function(_, _, tags)
			store = tags.store
		end)
		driver:load("Measured"):unwrap()
		task.wait()
		expect(store, "Api", "the store of the metric")
	end)
	case("err", function() end)
	case("ok", function()
		expect(Baton.ok(5):unwrap(), 5, "the value of a result")
	end)
	expect((Baton :: any).new, nil, "Baton.new")
	for name in Baton :: any do
		expect(used[name], true, `whether "{name}" was used`)
	end
	for name in used do
		expect((Baton :: any)[name] ~= nil, true, `whether Baton has "{name}"`)
	end
end

local fine, why = xpcall(run, debug.traceback)
print(if fine then "the whole API works in Luau" else `failed: {why}`)
