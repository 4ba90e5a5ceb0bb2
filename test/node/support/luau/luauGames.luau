-- Plays the Luau games: the example is place 2, the script that walks the whole API is place 3. Both have the built model.

local encode = import("json")
local servers = import("servers")
local startClient = import("replicaClient")

local printed = {}
local function printer(name)
	return function(text)
		table.insert(printed, `{name}: {text}`)
		hostEmit(encode({ type = "log", text = `{name}: {text}` }))
	end
end

local load = servers.load(1, printer("cloud"))
local newWorld = load("kit", "cloud", "world").World.new

local function expectPrinted(text: string)
	if table.find(printed, text) == nil then
		error(`expected "{text}"; the servers printed:\n{table.concat(printed, "\n")}`, 0)
	end
end

local api = newWorld({ seed = 1 })
api:run(function()
	local server = api:startServer({})
	servers.boot(3, server, printer("api"))
	server:join(50, "Cid")
	api:wait(60)
	expectPrinted("api: the whole API works in Luau")
	assert(string.find(table.concat(server.warnings), "Baton.new is nil", 1, true), "no warning names DataDriver.new")
	server:shutdown()
end)

local world = newWorld({ seed = 1, profile = "live" })
world:run(function()
	local first, second = world:startServer({}), world:startServer({})
	local model = servers.boot(2, first, printer("first"))
	servers.boot(2, second, printer("second"))
	local ann = first:join(1, "Ann")
	local bob = second:join(2, "Bob")
	world:wait(3)
	second:leave(bob)
	world:wait(30)
	expectPrinted("first: Ann has 0 coins")
	local earned: number = world:store("PlayerData"):get("Player_2").Data.coins
	local give = model.find("ReplicatedStorage", "Give")
	local function send(...)
		local before, args = #give.Sent, table.pack(...)
		first:run(function()
			give:FireServer(ann, table.unpack(args, 1, args.n))
		end)
		world:waitUntil(function()
			return #give.Sent > before
		end, 60)
		return give.Sent[#give.Sent][1]
	end
	assert(send(2, 10) == "You gave 10 coins.", "the gift")
	assert(send(2, 1) == "Wait a moment before your next gift.", "the cooldown")
	for _, invalid in { 1, 0.5, 0 / 0, math.huge, 1e300, -1e300, "2" } :: { any } do
		assert(send(invalid, 1) == "Enter another user's ID and an amount.", `a gift to {invalid}`)
	end
	for _, invalid in { 0, -1, 0.5, 0 / 0, 1e300, "1" } :: { any } do
		assert(send(2, invalid) == "Enter another user's ID and an amount.", `a gift of {invalid} coins`)
	end
	for _, stranger in { 0, 99 } do
		world:wait(5)
		assert(send(stranger, 1) == "That user has never played this game.", `a gift to user {stranger}`)
	end
	assert(#world:store("PlayerData"):keys() == 2, "a gift has created a key")
	world:wait(5)
	local outage = world.faults:add({ service = "DataStore", effect = "failBefore" })
	assert(send(2, 1) == "That did not work. Please try again.", "a gift during an outage")
	outage:remove()
	world:wait(30)
	assert(send(2, 5000) == "You do not have so many coins.", "a gift of too many coins")
	assert(model.find("ReplicatedStorage", "BatonClient"), "the client module is not where clients see it")
	local client = startClient(2, first, model, ann, "ServerScriptService")
	local BatonClient = first:run(function(): any
		return client.model.require(client.model.game:GetService("ReplicatedStorage"):WaitForChild("BatonClient"))
	end)
	local own, ownColor, colors
	first:run(function()
		own, ownColor = BatonClient.replica("PlayerData"), BatonClient.replica("Colors")
		colors = BatonClient.replicas("Colors")
	end)
	for _ = 1, 3 do
		-- A change reaches the client a frame later, so the comparison must not fall on the frame of a new coin.
		local coins: number = ann.leaderstats.Coins.Value
		repeat
			world:wait(0.1)
		until ann.leaderstats.Coins.Value ~= coins
		world:wait(0.3)
		client.deliver()
		assert(own:get().coins == ann.leaderstats.Coins.Value, "the coins on the client and in the player list")
	end
	local cid = first:join(3, "Cid")
	world:wait(10)
	client.deliver()
	local other = colors:of(cid)
	assert(BatonClient.fromStored(other:get().color).R == 1, "another player's color")
	assert(ownColor:get().color == other:get().color, "the own part of a view for everybody")
	first:leave(cid)
	world:wait(1)
	assert(other:get() ~= nil and colors:of(cid):get() == nil, "the replica of a player who has left")
	second:join(2, "Bob")
	world:wait(10)
	expectPrinted(`second: Bob has {earned + 10} coins`)
	first:shutdown()
	second:shutdown()
end)
hostEmit(encode({ type = "end" }))
