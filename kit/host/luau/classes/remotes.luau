-- Remotes as the server sees them, and bindables. No client runs: `FireServer` and `InvokeServer` take the player whose
-- client it would be, and what goes to clients is kept in `Sent`.

local api = import("api")
local define = import("values/define")
local instances = import("instances")
local transfer = import("transfer")
local tree = import("tree")

type State = any

local function callbackOf(state: State, name: string): (...any) -> ...any
	return state.members[name] or error(`no script has set {name} of {tree.fullName(state)}. Set it before a player invokes the remote.`, 0)
end

-- A spec may put a table of its own in a player's place.
local function isPlayer(value: any): boolean
	local state = define.states[value]
	return if state then state.className == "Player" else type(value) == "table" and value.UserId ~= nil
end

local RemoteEvent, RemoteFunction, BindableEvent, BindableFunction = { Sent = {} }, { OnServerInvoke = {} }, {}, {}

function RemoteEvent.Sent.get(state: State): { any }
	state.sent = state.sent or {}
	return state.sent
end

function RemoteEvent.FireClient(state: State, player: any, ...: any)
	if not isPlayer(player) then
		api.raise("FireClient: player argument must be a Player object")
	end
	-- Specs get this list and compare it, so it has no keys but those of the arguments.
	local stamp = state.world.stamp
	local envelope = { __index = { player = player, at = state.world.options.clock(), moment = stamp and stamp() } }
	table.insert(state.proxy.Sent, setmetatable({ transfer.overNetwork(state.world, ...) }, envelope))
end

function RemoteEvent.FireAllClients(state: State, ...: any)
	local players = state.world.options.players
	for _, player in if players then players:GetPlayers() else {} do
		state.proxy:FireClient(player, ...)
	end
end

function RemoteEvent.FireServer(state: State, player: any, ...: any)
	state.isUsed = true
	tree.fire(state, "OnServerEvent", player, transfer.overNetwork(state.world, ...))
end

function RemoteFunction.OnServerInvoke.set(state: State, callback: any)
	instances.store(state, "OnServerInvoke", callback)
	tree.noteHandler(state, "OnServerInvoke", callback)
end

function RemoteFunction.InvokeServer(state: State, player: any, ...: any): ...any
	local answer = callbackOf(state, "OnServerInvoke")
	state.isUsed = true
	return transfer.overNetwork(state.world, answer(player, transfer.overNetwork(state.world, ...)))
end

function BindableEvent.Fire(state: State, ...: any)
	tree.fire(state, "Event", transfer.withinServer(state.world, ...))
end

function BindableFunction.Invoke(state: State, ...: any): ...any
	return transfer.withinServer(state.world, callbackOf(state, "OnInvoke")(transfer.withinServer(state.world, ...)))
end

return {
	RemoteEvent = RemoteEvent,
	UnreliableRemoteEvent = RemoteEvent,
	RemoteFunction = RemoteFunction,
	BindableEvent = BindableEvent,
	BindableFunction = BindableFunction,
}
