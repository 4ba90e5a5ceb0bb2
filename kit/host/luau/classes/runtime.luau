-- The server itself: its services, frames, clock and scripts.

local api = import("api")
local define = import("values/define")
local signals = import("signal")
local transfer = import("transfer")
local tree = import("tree")
local Enum = import("values/enums")

type State = any

local function constant(value: any): () -> any
	return function()
		return value
	end
end

local DataModel = { PlaceId = 1, GameId = 1, PlaceVersion = 1, CreatorId = 1, IsLoaded = constant(true) }

function DataModel.GetService(state: State, name: string): any
	local world = state.world
	local service = world.services[name] or world.options.services and world.options.services[name]
	if service then
		return service
	elseif api.isListed and (api.class(name) == nil or api.class(name).isInternal) then
		api.raise(`'{name}' is not a valid Service name`)
	end
	service = state.proxy:FindFirstChildOfClass(name) or world.create(name, name, state.proxy)
	world.services[name] = service
	local backend = world.options.backends and world.options.backends[name]
	if backend then
		import("cloudObjects")(define.states[service], backend)
	elseif name == "Players" and world.options.players then
		import("classes/players").attach(define.states[service])
	end
	return service
end
DataModel.FindService, DataModel.service = DataModel.GetService, DataModel.GetService

function DataModel.BindToClose(state: State, callback: (reason: any) -> ())
	local bind = state.world.options.bindToClose
	if bind then
		bind(function(reason: any)
			callback(Enum.CloseReason:FromName(reason or "Unknown") or reason)
		end)
	end
end

local RunService = {
	IsRunning = constant(true),
	IsServer = constant(true),
	IsClient = constant(false),
	IsEdit = constant(false),
	IsRunMode = constant(false),
}

function RunService.IsStudio(state: State): boolean
	return state.world.options.isStudio == true
end

-- Frames pass only while somebody listens, so that an idle server's clock can jump.
local function frameSignal(world: any, hasUptime: boolean): any
	local task = world.task
	local function arguments(passed: number): ...number
		if hasUptime then
			return world.uptime(), passed
		end
		return passed
	end
	return signals.from(task.spawn, function(callback: (...number) -> ()): any
		local isConnected, last = true, world.uptime()
		local function frame()
			if isConnected then
				-- First, because the handler may yield or throw.
				task.delay(0, frame)
				local before = last
				last = world.uptime()
				callback(arguments(last - before))
			end
		end
		-- One thread for all frames takes a third less time. It suffices outside games' specs, where no handler yields.
		local function allFrames()
			local passed = task.wait()
			while isConnected do
				callback(arguments(passed))
				passed = task.wait()
			end
		end
		if world.options.backends then
			task.delay(0, frame)
		else
			task.spawn(allFrames)
		end
		return signals.connection(function()
			isConnected = false
		end)
	end, function(): ...number
		return arguments(task.wait())
	end)
end

for _, event in { "Heartbeat", "Stepped", "PreAnimation", "PreSimulation", "PostSimulation" } do
	RunService[event] = {
		get = function(state: State): any
			state.members[event] = frameSignal(state.world, event == "Stepped")
			return state.members[event]
		end,
	}
end

local Workspace = { DistributedGameTime = {} }

function Workspace.GetServerTimeNow(state: State): number
	return state.world.options.time()
end

function Workspace.DistributedGameTime.get(state: State): number
	return state.world.uptime()
end

for name, className in { Terrain = "Terrain", CurrentCamera = "Camera" } do
	Workspace[name] = {
		get = function(state: State): any
			return state.proxy:FindFirstChildOfClass(className) or state.world.create(className, nil, state.proxy)
		end,
	}
end

local BaseScript = {}
for name, whenDisabled in { Disabled = true, Enabled = false } do
	BaseScript[name] = {
		get = function(state: State): boolean
			return (state.disabled == true) == whenDisabled
		end,
		set = function(state: State, value: boolean)
			if state.proxy[name] ~= value then
				state.disabled = value == whenDisabled
				tree.changed(state, name)
				state.world.updateScript(state)
			end
		end,
	}
end

-- The options of `SetAsync` and of `IncrementAsync`.
local WriteOptions = {}

function WriteOptions.SetMetadata(state: State, metadata: { [string]: any })
	if type(metadata) ~= "table" then
		api.raise("Unable to cast to Dictionary")
	end
	state.metadata = transfer.withinServer(state.world, metadata)
end

function WriteOptions.GetMetadata(state: State): { [string]: any }
	return transfer.withinServer(state.world, state.metadata or {})
end

return {
	BaseScript = BaseScript,
	DataModel = DataModel,
	DataStoreIncrementOptions = WriteOptions,
	-- The features that this once turned on are always on.
	DataStoreOptions = { SetExperimentalFeatures = define.nothing },
	DataStoreSetOptions = WriteOptions,
	RunService = RunService,
	Workspace = Workspace,
}
