-- Plays one run of the soak test (test/simulation/soak), and counts what its server holds at each rest.

local encode = import("json")
local newCensus = import("census")
local servers = import("servers")
local signals = import("signal")

type Counts = { [string]: number }

local PLAIN_PLACE, TRACKED_PLACE = 1, 2
-- The heap is smallest for a moment in each cycle of the collector. With more cycles, that size varies less.
local WEIGHING_CYCLES = 12

local function emit(event: { [string]: any })
	hostEmit(encode(event))
end

local load = servers.load(PLAIN_PLACE, function(text: string)
	emit({ type = "log", text = text })
end)
local collectGarbage: (cycles: number) -> number = load("kit", "cloud", "garbage").collectGarbage
local census = newCensus()
-- The server under test and its DataModel.
local server: any, model: any

local function bootTracked(on: any, ...: string): any
	server, model = on, servers.model(TRACKED_PLACE, on, on.platform.warn, nil, nil, { __sites = census.sites })
	return model.require(model.find("ServerScriptService", "Baton", ...))
end

local function boot(on: any, ...: string): any
	local own = servers.model(PLAIN_PLACE, on, on.platform.warn)
	return own.require(own.find("ServerScriptService", "Baton", ...))
end

-- The connections to the events of the server's instances. One is collected with its instance.
local toInstances: { [any]: boolean } = setmetatable({}, { __mode = "k" }) :: any
local newConnection = signals.connection
function signals.connection(disconnect: () -> ()): any
	local connection = newConnection(disconnect)
	toInstances[connection] = server.runner:isCurrent() or nil
	return connection
end

-- Counts what the server has asked the engine to keep.
local function inEngine(): Counts
	local threads = 0
	for thread in server.runner.owners do
		threads += if coroutine.status(thread) == "dead" then 0 else 1
	end
	local connections = #server.closers + server.world.services.broker:subscriptionsOf(server)
	for _, signal in { server.playersService.PlayerAdded, server.playersService.PlayerRemoving, server.restartScheduled } do
		connections += #signal.connections
	end
	for connection in toInstances do
		connections += if connection.Connected then 1 else 0
	end
	local instances = #model.game:GetDescendants()
	for _ in model.game:GetService("ServerStorage"):GetAttributes() do
		instances += 1
	end
	return { threads = threads, connections = connections, ["instances and attributes"] = instances }
end

-- Ends the server, empties Baton's tables, and returns how many KB that frees. The emulator's records stay. Dropping the
-- server would not be enough, because Luau keeps some closures with the compiled code.
local function endAndWeigh(): number
	server.world:forgetPast()
	local beforeKb = collectGarbage(WEIGHING_CYCLES)
	server:crash()
	server.world:forgetPast()
	census.empty()
	return beforeKb - collectGarbage(WEIGHING_CYCLES)
end

local plan = { api = hostArgument("api"), option = if hostArgument("option") == "" then nil else hostArgument("option") }
for _, name in { "seed", "rounds", "seats", "busySeconds", "visitSeconds" } do
	plan[name] = tonumber(hostArgument(name))
end
local soak = load("test", "simulation", "soak", "soak").Soak.new(plan, {
	boot = boot,
	bootTracked = bootTracked,
	onRest = function(rest: { [string]: any })
		rest.engine, rest.entries = inEngine(), census.count()
		emit({ type = "rest", rest = rest })
	end,
})
local life = soak:play()
life.heapKb = endAndWeigh()
emit({ type = "life", life = life })
emit({ type = "end" })
