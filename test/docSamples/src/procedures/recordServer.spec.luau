-- Follows the procedures of docs/record-server.md in the game. operations.long.test.ts runs the page's shell commands.
local DropInHost = require(script.Parent.dropInHost)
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

-- Starts a server of a sample, with the game's message on both drivers. `gift` has that message's options.
local function start(cloud, language, name, gift)
	local version = { guilds = guildsOnRecordServer, gift = gift }
	local host = Live.startSample(cloud, language, name, version)
	if host.sample.dataStoreData then
		host.server:run(function()
			Features.defineGift(host.Baton, host.sample.dataStoreData, version)
		end)
	end
	return host
end

local move = Live.scenario(function(cloud, language, version)
	serveRecords(cloud)
	local old, crashing = Live.startDriver(cloud), Live.startDriver(cloud)
	Live.payVeterans(old, 4)
	Regulars.play(old)
	old.trade(old.join(1), old.join(2), 30)
	crashing.earn(crashing.join(3), 5)
	crashing.crash()
	old.server:close()
	cloud:wait(60)

	local new = start(cloud, language, version)
	new.trade(new.join(1), new.join(2), 10)
	new.earn(new.join(5), 7)
	-- User 4 has not moved yet.
	new.pay(4, 20)
	new.crash()
	local last = start(cloud, language, version)
	return `{last.coinsOf(1, 2, 3, 4, 5)}; {Regulars.revisit(last)}`
end)

local moveWithoutOldMessage = Live.scenario(function(cloud, language)
	serveRecords(cloud)
	local old = Live.startDriver(cloud)
	Regulars.play(old)
	old.server:close()
	cloud:wait(60)
	return Live.startSample(cloud, language, "movedGame").coinsOf(Regulars.RECIPIENT)
end)

local moveSharingGame = Live.scenario(function(cloud, language)
	serveRecords(cloud)
	local old = DropInHost.start(cloud, { keyPrefix = "Player_" })
	Regulars.play(old)
	old.server:close()
	cloud:wait(60)
	return Regulars.revisit(start(cloud, language, "movedSharingGame", { receiveShared = true }))
end)

-- User 1 is paid under one id before and after the move.
local resendAfterMove = Live.scenario(function(cloud, language)
	serveRecords(cloud)
	local old = Live.startDriver(cloud)
	Live.payVeterans(old, 1)
	old.pay(1, 10, "prize")
	old.server:close()
	cloud:wait(60)
	local new = start(cloud, language, "movedGame")
	new.pay(1, 10, "prize")
	return new.coinsOf(1)
end)

-- The game has an importer of its own, which has imported user 1 but not user 2. Returns what the rehearsal finds for
-- user 1, and the coins of both after the move.
local moveImporter = Live.scenario(function(cloud, language, version)
	serveRecords(cloud)
	cloud:store("PlayerData"):set("Player_1", 100)
	cloud:store("PlayerData"):set("Player_2", 200)
	local old = Live.startDriver(cloud, {
		importLegacy = function(coins)
			return { coins = coins }
		end,
	})
	old.earn(old.join(1), 5)
	old.server:close()
	cloud:wait(60)
	local studio, sample = Live.loadSample(cloud, language, version, true)
	local rehearsed = studio:run(function()
		return sample.playerData:peek(1):unwrap()
	end)
	return `rehearsal {rehearsed and rehearsed.coins}, players {start(cloud, language, version).coinsOf(1, 2)}`
end)

local restoreBackup = Live.scenario(function(cloud, language)
	local database = serveRecords(cloud)
	local host, crashing = start(cloud, language, "newGame"), start(cloud, language, "newGame")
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
	local last = start(cloud, language, "newGame")
	return `{last.coinsOf(1, 2, 3, 4)}; {Regulars.revisit(last)}`
end)

-- Only user 1 is saved soon after the backup. The database fails when that is `age` seconds old, and user 1 then gives
-- coins to user 2.
local restoreAfterFailure = Live.scenario(function(cloud, age)
	local database = serveRecords(cloud)
	local host = start(cloud, "luau", "newGame")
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
	return start(cloud, "luau", "newGame").coinsOf(1, 2)
end)

return function()
	for _, language in Live.LANGUAGES do
		it(`players keep their data on the record server only if they are moved ({language})`, function()
			-- What the page says that the move leaves out.
			local moved = Regulars.report({ buyer = 400, bank = 0, score = "none" })
			expect(move(language, "movedGame")).to.equal(`60 140 105 120 7; {moved}`)
			local reset = Regulars.report({ gift = "0 0", buyer = 200, member = 0, bank = 0 })
			expect(move(language, "newGame")).to.equal(`-10 10 0 20 7; {reset}`)
		end)

		it(`a waiting gift is lost unless the DataStore's driver defines its message too ({language})`, function()
			expect(moveWithoutOldMessage(language)).to.equal("100")
		end)

		it(`the move loses a waiting gift of ProfileStore's API, even with receiveShared ({language})`, function()
			local moved = Regulars.report({ gift = "70 100", buyer = 400, bank = 0, score = "none" })
			expect(moveSharingGame(language)).to.equal(moved)
		end)

		it(`a message that is sent again under its id after the move pays again ({language})`, function()
			expect(resendAfterMove(language)).to.equal("120")
		end)

		it(`a game that imports moves only if each driver's own options win ({language})`, function()
			expect(moveImporter(language, "movedImporter")).to.equal("rehearsal 105, players 105 200")
			expect(moveImporter(language, "replacedImporter")).to.equal("rehearsal nil, players 0 0")
		end)

		it(`a backup of a running game keeps its trades whole, but has no scores ({language})`, function()
			expect(restoreBackup(language)).to.equal(`70 130 100 0; {Regulars.report({ score = 65 })}`)
		end)
	end

	it("a backup splits a transfer from after the database's failure, unless it is 15 minutes older", function()
		expect(restoreAfterFailure(300)).to.equal("100 150")
		expect(restoreAfterFailure(900)).to.equal("100 100")
	end)
end
