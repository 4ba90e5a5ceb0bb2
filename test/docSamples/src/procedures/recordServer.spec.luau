-- Follows the procedures of server/record-server.md in the game. operations.long.test.ts runs the page's shell commands.
local Features = require(script.Parent.features)
local Live = require(script.Parent.live)
local Regulars = require(script.Parent.regulars)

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

-- The guilds are on the record server too, because a transaction's drivers must share their markers.
local function guildsOnRecordServer(host)
	return Features.newGuilds(host.Baton, { backend = host.sample.backend })
end

local function start(cloud, name)
	return Live.startSample(cloud, name, { guilds = guildsOnRecordServer })
end

local restoreBackup = Live.scenario(function(cloud)
	local database = serveRecords(cloud)
	local host, crashing = start(cloud, "newGame"), start(cloud, "newGame")
	Live.payVeterans(host, 3)
	Regulars.play(host)
	local ann, bob, cid = host.join(1), host.join(2), crashing.join(3)
	host.trade(ann, bob, 30)
	host.leave(2)
	local backup = table.clone(database.rows)

	host.trade(ann, host.join(4), 50)
	host.leave(4)
	host.coinsOf(Regulars.RECIPIENT)
	host.deposit(host.join(Regulars.MEMBER), 15)
	crashing.earn(cid, 5)
	crashing.server:run(function()
		cid:save():unwrap()
	end)
	crashing.crash()
	host.server:close()
	cloud:wait(60)
	database.rows = backup
	local last = start(cloud, "newGame")
	return `{last.coinsOf(1, 2, 3, 4)}; {Regulars.revisit(last)}`
end)

-- Only user 1 is saved soon after the backup. The database fails when that is `age` seconds old, and user 1 then gives
-- coins to user 2.
local restoreAfterFailure = Live.scenario(function(cloud, age)
	local database = serveRecords(cloud)
	local host = start(cloud, "newGame")
	Live.payVeterans(host, 2)
	local ann, bob = host.join(1), host.join(2)
	local backup = table.clone(database.rows)
	host.earn(ann, 1)
	host.server:run(function()
		ann:save():unwrap()
	end)
	cloud:wait(age)
	cloud:fail("Http", 60)
	host.earn(ann, -50)
	host.earn(bob, 50)
	cloud:wait(8)
	host.server:close()
	cloud:wait(60)
	database.rows = backup
	return start(cloud, "newGame").coinsOf(1, 2)
end)

return function()
	it("a backup of a running game keeps its trades whole, but has no scores", function()
		expect(restoreBackup()).to.equal(`70 130 100 0; {Regulars.report({ score = 65 })}`)
	end)

	it("a backup splits a transfer from after the database's failure, unless it is 15 minutes older", function()
		expect(restoreAfterFailure(300)).to.equal("100 150")
		expect(restoreAfterFailure(900)).to.equal("100 100")
	end)
end
