-- Follows the procedures of docs/record-server.md in the game. operations.long.test.ts runs the page's shell commands.
local Live = require(script.Parent.live)

-- The HTTP contract over a table. A copy of `rows` is a backup.
local function serveRecords(cloud)
	local database, writes = { rows = {} }, 0
	cloud.world.services.web:setSecret("RecordServer", "token")
	cloud:serve("https://data.example.com/records", function(request)
		local row, sent = database.rows[request.path], request.headers
		local now = tostring(cloud.world:cloudTime())
		if request.method == "GET" then
			local headers = { ETag = row and row.tag, ["baton-time"] = if row then row.time else now }
			return { status = if row then 200 else 404, body = row and row.body, headers = headers }
		end
		if (sent["if-match"] and sent["if-match"] ~= (row and row.tag)) or (sent["if-none-match"] and row) then
			return { status = 412 }
		end
		writes += 1
		local written = { body = request.body, tag = `"{writes}"`, time = now }
		database.rows[request.path] = if request.method == "PUT" then written else nil
		return { status = 204, headers = { ETag = written.tag, ["baton-time"] = now } }
	end)
	return database
end

local function definePayment(host)
	local function pay(data, coins)
		data.coins += coins
	end
	host.payment = host.driver:message("pay", host.Baton.editing(pay))
end

local move = Live.scenario(function(cloud, language, version)
	serveRecords(cloud)
	local old, crashing = Live.startDriver(cloud), Live.startDriver(cloud)
	Live.payVeterans(old, 4)
	old.trade(old.join(1), old.join(2), 30)
	crashing.earn(crashing.join(3), 5)
	crashing.crash()
	old.server:close()
	cloud:wait(60)

	local new = Live.startSample(cloud, language, version, definePayment)
	new.trade(new.join(1), new.join(2), 10)
	new.earn(new.join(5), 7)
	-- User 4 has not moved yet.
	new.server:run(function()
		new.payment:send(4, 20):unwrap()
	end)
	new.crash()
	return Live.startSample(cloud, language, version, definePayment).coinsOf(1, 2, 3, 4, 5)
end)

local restoreBackup = Live.scenario(function(cloud, language)
	local database = serveRecords(cloud)
	local host, crashing = Live.startSample(cloud, language, "newGame"), Live.startSample(cloud, language, "newGame")
	Live.payVeterans(host, 3)
	local ann, bob, cid = host.join(1), host.join(2), crashing.join(3)
	host.trade(ann, bob, 30)
	host.leave(2)
	local backup = table.clone(database.rows)

	host.trade(ann, host.join(4), 50)
	host.leave(4)
	crashing.earn(cid, 5)
	crashing.server:run(function()
		cid:save():unwrap()
	end)
	crashing.crash()
	host.server:close()
	cloud:wait(60)
	database.rows = backup
	return Live.startSample(cloud, language, "newGame").coinsOf(1, 2, 3, 4)
end)

return function()
	for _, language in Live.LANGUAGES do
		it(`players keep their data on the record server only if they are moved ({language})`, function()
			expect(move(language, "movedGame")).to.equal("60 140 105 120 7")
			expect(move(language, "newGame")).to.equal("-10 10 0 20 7")
		end)

		it(`a backup of a running game keeps its trades whole ({language})`, function()
			expect(restoreBackup(language)).to.equal("70 130 100 0")
		end)
	end
end
