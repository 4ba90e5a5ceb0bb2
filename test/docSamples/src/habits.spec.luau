-- Tests the advice that the manual gives in words, without a sample.
local Cloud = require("@baton-kit").Cloud

local function play(body)
	local cloud = Cloud.new()
	cloud:expectWarning("edit_rejected")
	local server = cloud:startServer({ scripts = false })
	local Baton = server:require("ServerScriptService/Baton")
	-- Each profile can hold 100 coins.
	local function driverOf(name)
		local function check(data)
			return data.coins <= 100
		end
		return Baton.DataDriver.new({ name = name, defaults = { coins = 50 }, check = check })
	end
	server:run(function()
		body({ Baton = Baton, driverOf = driverOf, task = server.globals.task })
	end)
end

return function()
	it("an optional edit of a full profile fails a sale under task.spawn, but not under task.defer", function()
		play(function(server)
			local ann, plot = server.driverOf("Players"):load(1):unwrap(), server.driverOf("Plots"):load(1):unwrap()
			local function sell(start)
				return ann:edit(function(data)
					data.coins += 1
					start(plot.increment, plot, "coins", 60)
				end).success
			end
			expect(sell(server.task.spawn)).to.equal(false)
			expect(sell(server.task.defer)).to.equal(true)
			server.task.wait(1)
			expect(ann.data.coins).to.equal(51)
		end)
	end)

	it("a helper that throws for a released player creates no coins", function()
		play(function(server)
			local players = server.driverOf("Players")
			local ann = players:load(1):unwrap()
			players:load(2):unwrap():release():unwrap()
			expect(function()
				ann:edit(function(data)
					data.coins += 30
					assert(players:get(2), "no profile"):increment("coins", -30)
				end)
			end).to.throw("no profile")
			expect(ann.data.coins).to.equal(50)
		end)
	end)

	it("a listener's reward fails the edit that caused its event, unless it is deferred", function()
		play(function(server)
			local ann, plot = server.driverOf("Players"):load(1):unwrap(), server.driverOf("Plots"):load(1):unwrap()
			local function collect(start)
				local connection = plot.onChanged:connect(function()
					start(ann.increment, ann, "coins", 1)
				end)
				ann:edit(function(data)
					data.coins += plot.data.coins
					plot:set("coins", 0)
				end)
				server.task.wait(1)
				connection:disconnect()
				return `{ann.data.coins} {plot.data.coins}`
			end
			expect(collect(pcall)).to.equal("50 50")
			expect(collect(server.task.defer)).to.equal("100 0")
		end)
	end)

	it("a helper inside ctx.edit cancels the transaction by returning its cancelled edit", function()
		play(function(server)
			local ann = server.driverOf("Players"):load(1):unwrap()
			local function pay(profile)
				return profile:edit(function(data)
					if data.coins < 30 then
						return false
					end
					data.coins -= 30
					return true
				end)
			end
			for _, outcome in { "committed", false } do
				local paid = server.Baton.transaction({ ann }, function(ctx)
					ctx:edit(ann, function()
						return pay(ann)
					end)
					return true
				end)
				expect(paid:unwrap()).to.equal(outcome)
			end
			expect(ann.data.coins).to.equal(20)
		end)
	end)

	it("a leaving victim can be edited in onReleasing, but not traded with", function()
		play(function(server)
			local players = server.driverOf("Players")
			local thief, victim, traded = players:load(1):unwrap(), players:load(2):unwrap(), nil
			victim:onReleasing(function()
				thief:edit(function(data)
					data.coins += 10
					victim:increment("coins", -10)
				end)
				traded = server.Baton.trade(thief, victim, function(first, second)
					return { second, first }
				end)
			end)
			victim:release():unwrap()
			expect(traded.error.type).to.equal("released")
			expect(`{thief.data.coins} {players:peek(2):unwrap().coins}`).to.equal("60 40")
		end)
	end)

	it("a lockless increment counts an amount of a player's draft", function()
		play(function(server)
			local guilds = server.driverOf("Guilds")
			local ann, guild = server.driverOf("Players"):load(1):unwrap(), guilds:lockless("Guild"):unwrap()
			guild:fetch():unwrap()
			ann:edit(function(data)
				guild:increment("coins", data.coins)
				data.coins = 0
			end)
			guild:save():unwrap()
			expect(guilds:peek("Guild"):unwrap().coins).to.equal(100)
		end)
	end)

	it("an index that TradeAsync's function refreshes with task.defer is current during the save", function()
		play(function(server)
			local store = server.Baton.ProfileStore.New("Pets", { pets = { "Rex", "Tom" } })
			local ann, bob = store:StartSessionAsync("ann"), store:StartSessionAsync("bob")
			local positionOfTom, isStored = 2, nil
			server.task.spawn(function()
				isStored = store:TradeAsync({ ann, bob }, function()
					table.insert(bob.Data.pets, table.remove(ann.Data.pets, 1))
					server.task.defer(function()
						positionOfTom = table.find(ann.Data.pets, "Tom")
					end)
				end)
			end)
			server.task.wait(0.1)
			expect(isStored).to.equal(nil)
			expect(positionOfTom).to.equal(1)
			server.task.wait(10)
			expect(isStored).to.equal(true)
		end)
	end)

	it("a new scope resets data, leaderboards and stocks, and clients still get their replica", function()
		local cloud = Cloud.new()
		for _, scope in { "global", "Season2" } do
			local server = cloud:startServer({ scripts = false })
			local Baton = server:require("ServerScriptService/Baton")
			local ann = server:join(1)
			server:run(function()
				local players = Baton.DataDriver.new({ name = "PlayerData", scope = scope, defaults = { crowns = 0 } })
				local board = Baton.leaderboard(players, "Crowns", function(data)
					return data.crowns
				end)
				local crowns = Baton.stock(players, "Crown", {
					count = 1,
					take = function()
						return true
					end,
					give = function(data)
						data.crowns += 1
					end,
				})
				Baton.replicate(players, table.clone)
				expect(#board:top(1):unwrap()).to.equal(0)
				players:attach()
				expect(crowns:run(players:waitForProfile(ann.player):unwrap()):unwrap().status).to.equal("committed")
			end)
			cloud:wait(1)
			expect(ann:replica("PlayerData").crowns).to.equal(1)
			server:close()
			cloud:wait(30)
		end
	end)
end
