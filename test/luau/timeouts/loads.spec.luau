-- Rule E29: a script timeout in a load ends the player's wait, and leaves the lock on the record.
local looping = require(script.Parent.looping)

local ANN, BOB = 1, 2

-- Starts a server on which the function called `stopped` times out for Ann's data.
local function startServer(cloud, stopped, options)
	local scene = looping.startServer(cloud)
	local function hooked(name, body)
		return function(data)
			if name == stopped and data.isAnn then
				scene.loop()
			end
			return body(data)
		end
	end
	scene.server:run(function()
		options.name, options.defaults = "Data", { coins = 100 }
		options.migrations = { { name = "same", migrate = hooked("a migration", table.clone) } }
		options.fill = hooked("fill", function() end)
		options.check = hooked("check", function()
			return true
		end)
		scene.driver = scene.Baton.DataDriver.new(options)
		scene.gift = scene.driver:message("gift", hooked("a message", table.clone))
		scene.driver:attach()
	end)
	return scene
end

-- Joins a player, and returns the result of `waitForProfile` if that returns within 10 s.
local function join(cloud, scene, userId)
	local client = scene.server:join(userId)
	local result
	scene.task.delay(0, function()
		result = scene.driver:waitForProfile(client.player)
	end)
	cloud:wait(10)
	return result
end

return function()
	for _, stopped in { "fill", "check", "a migration", "a message" } do
		it(`a timeout in {stopped} kicks the loading player, and keeps the lock`, function()
			local cloud = looping.newCloud()
			local Inbox = { { Id = "1767225600000-1", Name = "gift", Value = 1 } }
			local record = { Data = { coins = 5, isAnn = true }, Meta = { Turn = 1, Migrations = {}, Inbox = Inbox } }
			cloud:store("Data"):set(`Player_{ANN}`, record)
			local scene = startServer(cloud, stopped, {})
			local loaded = join(cloud, scene, ANN)
			expect(loaded.error.type).to.equal("migration_failed")
			expect(string.find(loaded.error.message, "script timeout", 1, true)).to.be.ok()
			expect(#scene.server.server.kicks).to.equal(1)
			expect(join(cloud, scene, BOB).success).to.equal(true)

			local other = startServer(cloud, stopped, {})
			join(cloud, other, ANN)
			cloud:wait(120)
			expect(`{scene.loops} {other.loops}`).to.equal("1 0")
			expect(#other.server.server.kicks).to.equal(1)
			expect(cloud:store("Data"):get(`Player_{ANN}`).Lock.JobId).to.equal(scene.server.server.jobId)
		end)
	end
end
