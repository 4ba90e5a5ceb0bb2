local Cloud = require("@baton-kit").Cloud

local LOBBY, MATCH = 10, 20

return function()
	local cloud, lobby, match, service, ann, bob
	local function call(method, ...)
		local args = table.pack(...)
		return table.unpack(lobby:run(function()
			return { service[method](service, table.unpack(args, 1, args.n)) }
		end))
	end
	local function optionsOf(properties, data)
		local options = lobby.globals.Instance.new("TeleportOptions")
		for name, value in properties do
			options[name] = value
		end
		options:SetTeleportData(data)
		return options
	end
	local function failures()
		local heard = {}
		lobby:run(function()
			service.TeleportInitFailed:Connect(function(player, result, _, placeId, options)
				table.insert(heard, `{player.Name} {result.Name} {placeId} {options:GetTeleportData()}`)
			end)
		end)
		return heard
	end

	beforeEach(function()
		cloud = Cloud.new()
		lobby = cloud:startServer({ placeId = LOBBY })
		cloud:startServer({ placeId = LOBBY })
		match = cloud:startServer({ placeId = MATCH })
		service = lobby.game:GetService("TeleportService")
		ann, bob = lobby:join(1, "Ann"), lobby:join(2, "Bob")
	end)

	it("brings a copy of its data to the place, in time for PlayerAdded, and only once", function()
		local seen
		match:run(function()
			match.game.Players.PlayerAdded:Connect(function(player)
				seen = player:GetJoinData()
			end)
		end)
		local data = { map = "Ice", part = lobby.globals.workspace }
		local options = optionsOf({}, data)
		data.map = "Lava"
		call("TeleportAsync", MATCH, { ann.player }, options)
		cloud:wait(5)
		expect(ann.server).to.equal(match)
		expect(`{seen.TeleportData.map} {seen.TeleportData.part} {seen.SourcePlaceId} {seen.Members}`).to.equal("Ice nil 10 nil")
		ann:hop(match)
		expect(next(seen)).to.equal(nil)
	end)

	for method, argumentsOf in {
		Teleport = function() return ann.player, "hi" end,
		TeleportToSpawnByName = function() return "Spawn", ann.player, "hi" end,
		TeleportToPlaceInstance = function() return match.game.JobId, ann.player, "", "hi" end,
		TeleportPartyAsync = function() return { ann.player }, "hi" end,
	} do
		it(`moves a player by {method}`, function()
			local answer = call(method, MATCH, argumentsOf())
			cloud:wait(5)
			expect(answer).to.equal(if method == "TeleportPartyAsync" then match.game.JobId else nil)
			expect(ann.server).to.equal(match)
			expect(ann:isPlaying()).to.equal(true)
			expect(ann.player:GetJoinData().TeleportData).to.equal("hi")
		end)
	end

	it("starts one server for each access code, which takes nobody else", function()
		local code, id = call("ReserveServer", MATCH)
		call("TeleportToPrivateServer", MATCH, code, { ann.player }, "", 7)
		cloud:wait(5)
		local reserved = ann.server
		expect(`{reserved.game.PlaceId} {reserved.game.PrivateServerId} {ann.player:GetJoinData().TeleportData}`).to.equal(`20 {id} 7`)
		call("TeleportAsync", MATCH, { bob.player }, optionsOf({ ReservedServerAccessCode = code }))
		match:close()
		local cid = lobby:join(3)
		local party = call("TeleportPartyAsync", MATCH, { cid.player })
		cloud:wait(5)
		expect(bob.server).to.equal(reserved)
		expect(`{cid.server.game.PlaceId} "{cid.server.game.PrivateServerId}" {cid.server.game.JobId}`).to.equal(`20 "" {party}`)
	end)

	it("keeps a group together on a server that it reserves", function()
		local result = call("TeleportAsync", MATCH, { ann.player, bob.player }, optionsOf({ ShouldReserveServer = true }))
		cloud:wait(5)
		expect(ann.server).to.equal(bob.server)
		expect(ann.server).never.to.equal(match)
		expect(ann.server.game.PrivateServerId).to.equal(result.PrivateServerId)
		expect(table.concat(bob.player:GetJoinData().Members, " ")).to.equal("1 2")
	end)

	it("takes any other server for a place that has none", function()
		call("Teleport", 99, ann.player)
		cloud:wait(5)
		expect(ann.server).to.equal(cloud.servers[2])
	end)

	it("tells of an outage and of a server that has ended, and leaves the player", function()
		local heard = failures()
		cloud:fail("Teleport", 2)
		call("Teleport", MATCH, ann.player, "a")
		expect(pcall(call, "ReserveServer", MATCH)).to.equal(false)
		cloud:wait(3)
		match:crash()
		call("TeleportToPlaceInstance", MATCH, match.game.JobId, bob.player, "", "b")
		cloud:wait(5)
		expect(table.concat(heard, ", ")).to.equal("Ann Failure 20 a, Bob GameEnded 20 b")
		expect(#lobby.game.Players:GetPlayers()).to.equal(2)
	end)

	it("refuses what Roblox refuses", function()
		local both = optionsOf({ ShouldReserveServer = true, ServerInstanceId = "x" })
		expect(select(2, pcall(call, "TeleportAsync", MATCH, { ann.player }, both)):find("only one of")).to.be.ok()
		expect(select(2, pcall(call, "TeleportAsync", MATCH, {})):find("at least one Player")).to.be.ok()
		expect(select(2, pcall(call, "Teleport", MATCH, 1)):find("Only a Player")).to.be.ok()
	end)
end
