-- What the instances of one DataModel share, and the instances of its place.

local api = import("api")
local instances = import("instances")
local signals = import("signal")
local states = import("values/define").states
local tree = import("tree")

type State = any

-- Below these, a legacy script runs on a server.
local RUNS_SCRIPTS = { ServerScriptService = true, Workspace = true, Backpack = true, PlayerGui = true }
local SERVER_CONTEXT = 1

local function shouldRun(state: State): boolean
	if state.className ~= "Script" or state.source == nil or state.disabled or not tree.isInGame(state) then
		return false
	elseif state.runContext then
		return state.runContext == SERVER_CONTEXT
	end
	repeat
		state = state.parent
	until state == nil or RUNS_SCRIPTS[state.className]
	return state ~= nil
end

local function restartArguments(time: { UnixTimestampMillis: number }, source: any, attributes: any): (any, any, any)
	local restartTime = import("datatypes").DateTime.fromUnixTimestampMillis(time.UnixTimestampMillis)
	return restartTime, import("values/enums").CloseReason:FromName(source) or source, attributes
end

local function addPlace(world: any, place: { any })
	for index, item in place do
		local state = instances.create(world, item.className, item.name)
		world.placed[index] = state
		state.parent = world.placed[item.parent] or world.root
		table.insert(state.parent.children, state)
		if item.address then
			state.item = item
		end
		if item.source then
			state.source = index
		end
		if item.source and item.className ~= "ModuleScript" then
			state.disabled, state.runContext = item.disabled, item.runContext
			world.updateScript(state)
		end
		if item.tags then
			state.tags = string.split(item.tags, "\0")
			for _, tag in state.tags do
				tree.setTagged(state, tag, true)
			end
		end
	end
end

-- `options` are those of dataModel.luau.
return function(options: any): any
	local world = {
		options = options,
		task = options.task,
		runner = options.runner,
		switches = options.switches or {},
		supplied = options.supplied,
		-- The states of the place's instances, in its order.
		placed = {},
		services = {},
		-- The instances in the game, by tag.
		tagged = {},
		-- The `WaitForChild` calls that have not returned.
		waits = {},
		-- The join data of players who are about to come, by user id.
		arrivals = {},
		-- The ids of the gamepasses that each user has bought. The servers of a cloud share one table.
		gamePasses = {},
		-- When each user was awarded each badge, in Unix seconds. It is shared like `gamePasses`.
		badges = {},
		-- The scripts that run when the server starts.
		scripts = {},
	}
	local uptimeClock = options.virtualClock or options.clock
	local startedAt = uptimeClock()

	function world.uptime(): number
		return uptimeClock() - startedAt
	end

	function world.create(className: string, name: string?, parent: any): any
		local instance = instances.create(world, className, name).proxy
		instance.Parent = parent
		return instance
	end

	-- Does work of the engine, whose threads and connections outlive the script that asked for it.
	function world.detached(work: () -> ())
		if world.runner then
			world.runner:start(work)
		else
			work()
		end
	end

	local startScript: ((script: any) -> any)?

	local function run(state: State)
		if state.running == nil and shouldRun(state) then
			state.running = startScript(state.proxy)
			-- It may have destroyed itself.
			world.updateScript(state)
		end
	end

	-- Starts or stops a script that was moved, enabled, disabled or destroyed.
	function world.updateScript(state: State)
		if state.running and (state.disabled or state.isDestroyed) then
			state.running:destroy()
			state.running = nil
		elseif state.running or not shouldRun(state) then
			return
		elseif startScript then
			world.detached(function()
				world.task.defer(run, state)
			end)
		else
			table.insert(world.scripts, state.proxy)
		end
	end

	-- From now on scripts run. `start` returns the EmulatedScript.
	function world.start(start: (script: any) -> any)
		startScript = start
		for _, script in world.scripts do
			run(states[script])
		end
	end

	local root = instances.create(world, "DataModel", "Game")
	world.root, world.game = root, root.proxy
	root.members.JobId = options.jobId or ""
	root.members.ServerRestartScheduled = if options.restartScheduled
		then signals.wrap(world.task.spawn, options.restartScheduled, restartArguments)
		else tree.signalOf(root, "ServerRestartScheduled")
	-- Scripts also write `game.Players`.
	function root.delegate(name: string): any
		local class = api.class(name)
		return if class and class.isService then world.game:GetService(name) else nil
	end
	addPlace(world, options.place)
	return world
end
