-- Two games that give Baton every kind of function. Each function first calls `hook` with its name.
local ANN, BOB, CY, DEE = 1, 2, 3, 4

local driverGame, dropInGame = {}, {}

function driverGame.open(scene, hook)
	local Baton = scene.Baton
	local function hooked(name, body)
		return function(...)
			hook(name)
			return body and body(...)
		end
	end
	local function coinsOf(data)
		return data.coins
	end
	local function stamp(data)
		data.stamps += 1
		return data.stamps
	end
	local defaults = { coins = 100, stamps = 0, isDone = false }
	local driver = Baton.DataDriver.new({
		name = "Data",
		defaults = defaults,
		migrations = { { name = "same", migrate = hooked("a migration", table.clone) } },
		fill = hooked("fill"),
		check = hooked("check", function(data)
			return type(data.coins) == "number"
		end),
		key = hooked("key", function(user)
			return `Player_{user.UserId}`
		end),
		onMetric = hooked("onMetric"),
		onSessionEnd = hooked("onSessionEnd"),
	})
	local guilds = Baton.DataDriver.new({ name = "Guilds", defaults = defaults })
	local kernel = Baton.plainKernel(driver.platform)
	local gift = driver:message("gift", Baton.editing(hooked("a message", stamp)))
	local stamping = guilds:message("stamp", Baton.editing(hooked("a queued message", stamp)))
	local bank = Baton.escrow(driver, guilds, "bank", {
		take = hooked("take", stamp),
		decide = hooked("decide", stamp),
		give = hooked("give", stamp),
		refund = hooked("refund", stamp),
	})
	local products = { [1] = Baton.editing(hooked("a product", stamp)) }
	local grant = Baton.receipts(driver, products, { onGranted = hooked("onGranted") })
	Baton.leaderstats(driver, { Coins = hooked("leaderstats", coinsOf) })
	Baton.leaderboard(driver, "Rich", hooked("a leaderboard", coinsOf))
	driver.onReady:connect(hooked("onReady"))
	driver.onSaved:connect(hooked("driver.onSaved"))
	driver:observe(function(_, profile)
		for _, event in { "onChanged", "onSaved", "onReleased" } do
			profile[event]:connect(hooked(event))
		end
		profile:onReleasing(hooked("onReleasing"))
		hook("an observer")
		return hooked("an observer's cleanup")
	end)
	driver:attach(kernel)
	kernel.scheduler:schedule({ name = "own", periodSeconds = 20 }, hooked("a job"))
	local guild = guilds:lockless("Guild"):unwrap()
	guild:fetch():unwrap()
	guild.onChanged:connect(hooked("a lockless onChanged"))
	guild.onSaved:connect(hooked("a lockless onSaved"))

	local function save(userId)
		driver:get(userId):edit(stamp)
		driver:get(userId):save()
		hook("the code after save")
	end
	local function trade(from, to)
		local pay = Baton.editing(function(first, second)
			first.coins -= 1
			second.coins += 1
		end)
		Baton.trade(driver:get(from), driver:get(to), pay)
		hook("the code after trade")
	end
	local function donate(userId)
		Baton.transaction({ driver:get(userId), guild }, function(ctx)
			ctx:edit(driver:get(userId), stamp)
			ctx:edit(guild, stamp)
		end)
		hook("the code after transaction")
	end
	local function deposit(userId)
		bank:run(driver:get(userId), "Bank")
		hook("the code after an escrow")
	end
	local function flush()
		guild:queue(stamping)
		guild:save()
		hook("the code after a flush")
	end
	local function send(userId)
		gift:send(userId, 1)
		hook("the code after send")
	end
	local function buy(userId)
		grant({ PlayerId = userId, ProductId = 1, PurchaseId = `P{userId}` })
	end
	function scene.dataOf(userId)
		return driver:get(userId) and driver:get(userId).data
	end
	function scene.markDone(userId)
		driver:get(userId):set("isDone", true)
	end
	-- The calls of one round start in the same frame.
	scene.rounds = {
		{ { save, ANN }, { save, BOB }, { save, CY } },
		{ { trade, ANN, BOB }, { save, ANN }, { save, CY }, { save, DEE } },
		{ { donate, ANN }, { donate, BOB }, { donate, CY } },
		{ { deposit, ANN }, { deposit, BOB }, { flush }, { flush } },
		{ { send, ANN }, { send, BOB }, { buy, CY }, { buy, DEE } },
	}
end

function dropInGame.open(scene, hook)
	local ProfileStore = scene.server.booted.require("ServerScriptService/Baton/ProfileStore")
	ProfileStore.SetConstant("ON_SAVE_BEFORE_SCAN", 1)
	local store, profiles = ProfileStore.New("Data", { coins = 100, stamps = 0, isDone = false }), {}
	local players = scene.server.game:GetService("Players")
	players.PlayerAdded:Connect(function(player)
		local profile = store:StartSessionAsync(`Player_{player.UserId}`)
		profiles[player.UserId] = profile
		for _, event in { "OnSave", "OnAfterSave", "OnLastSave", "OnSessionEnd" } do
			profile[event]:Connect(function()
				hook(event, player.UserId)
			end)
		end
		profile:MessageHandler(function(_, processed)
			hook("MessageHandler")
			processed()
		end)
		hook("the code after StartSessionAsync")
	end)
	players.PlayerRemoving:Connect(function(player)
		return profiles[player.UserId] and profiles[player.UserId]:EndSession()
	end)

	local function save(userId)
		profiles[userId].Data.stamps += 1
		profiles[userId]:Save()
	end
	local function trade(from, to, unlisted)
		store:TradeAsync({ profiles[from], profiles[to] }, function()
			profiles[from].Data.coins -= 2
			profiles[to].Data.coins += 1
			profiles[unlisted].Data.coins += 1
		end)
		hook("the code after TradeAsync")
	end
	local function send(userId)
		store:MessageAsync(`Player_{userId}`, {})
	end
	function scene.dataOf(userId)
		return profiles[userId] and profiles[userId].Data
	end
	function scene.markDone(userId)
		profiles[userId].Data.isDone = true
	end
	scene.profiles, scene.trade = profiles, trade
	scene.rounds = {
		{ { save, ANN }, { save, BOB }, { save, CY } },
		{ { trade, ANN, BOB, DEE }, { save, CY } },
		{ { send, ANN }, { send, BOB } },
	}
end

return { driver = driverGame.open, dropIn = dropInGame.open }
