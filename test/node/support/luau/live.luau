-- Plays the place of the live check in a Studio session on the emulated cloud, and hands over what it prints.

local encode = import("json")
local servers = import("servers")
local startClient = import("replicaClient")
local Enum = import("values/enums")

local DONE = "To keep this report"
-- What a text object of Roblox shows.
local SHOWN_BYTES = 16384

local function log(text)
	hostEmit(encode({ type = "log", text = text }))
end

local World = servers.load(1, log)("kit", "cloud", "world").World
local world = World.new({ seed = 1, profile = "live", switches = { startupBurst = 600 } })
-- The facts make transforms throw and yield.
table.insert(world.expectThreadErrors, "on purpose")
table.insert(world.expectThreadErrors, "cannot yield")
world:run(function()
	-- What a run has left that was stopped.
	world:store("BatonLiveCheck"):set("00aPlayer_7", 1)
	local server = world:startServer({ isStudio = true })
	local screen
	local player = server:join(1)
	player.User = { Id = 1, DomainType = Enum.DomainType.Experience }
	player.WaitForChild = function()
		return screen
	end
	local isDone = false
	local printed: { string } = {}
	local model = servers.model(1, server, function(text)
		log(text)
		table.insert(printed, text)
		isDone = isDone or string.sub(text, 1, #DONE) == DONE
	end)
	screen = model.game:GetService("StarterGui")
	-- Baton assumes that a module loads in a thread of its own. The host gives it the thread of the script that requires it.
	local requireHere = model.require
	function model.require(module: any, from: any): any
		if typeof(module) == "string" or module.Name ~= "Copy" then
			return requireHere(module, from)
		end
		return server:run(function(): any
			return requireHere(module, from)
		end)
	end
	servers.start(model, server)
	local client = startClient(1, server, model, player, "ServerStorage")
	server:spawn(client.model.chunk(client.model.find("StarterPlayer", "StarterPlayerScripts", "Check")))
	server:spawn(function()
		while not isDone do
			server.task.wait(0.1)
			client.deliver()
		end
	end)
	world:waitUntil(function()
		return isDone
	end, 900)
	local shown: { string } = {}
	for _, instance in screen:GetDescendants() do
		if instance.ClassName == "TextBox" then
			table.insert(shown, string.sub(instance.Text, 1, SHOWN_BYTES))
		end
	end
	local report: string = table.concat(shown, "\n")
	local output: string = table.concat(printed, "\n", 1, #printed - 1)
	local first: number = string.find(output, "Baton's live check (Studio", 1, true) or 1
	log(`the screen has {if string.sub(output, first) == report then "all" else "not all"} of {#output - first + 1} bytes`)
	for _, warning in ipairs(server.warnings) do
		log(`warning: {warning}`)
	end
	local keys = world:store("BatonLiveCheck"):keys()
	for _, key in world:store("BatonLiveCheck", "Studio"):keys() do
		table.insert(keys, key)
	end
	for key in world.dataStores:orderedValues("BatonLiveCheck", "Studio") do
		table.insert(keys, key)
	end
	-- The next run would refuse an experience with any but its own data stores.
	log(`data stores: {table.concat(world.dataStores:storeNames(), " ")}`)
	log(`{#keys} keys left: {table.concat(keys, " ")}`)
end)
hostEmit(encode({ type = "end" }))
