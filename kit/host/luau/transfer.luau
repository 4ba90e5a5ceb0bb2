-- What becomes of the arguments of remotes and bindables. The rules are the "Argument limitations" in Roblox's guides to
-- both. Of mixed tables and gaps those only warn; there the kit does what was recorded of bindables, and what developers
-- have reported of remotes.

local api = import("api")
local define = import("values/define")
local tree = import("tree")

type State = any
-- What arrives of a value that is neither a table nor a buffer.
type Filter = (value: any) -> any

local SERVER_ONLY = { ServerScriptService = true, ServerStorage = true }

local transfer = {}

local function nameOf(key: any): string
	local kind = define.typeof(key)
	if kind == "string" or kind == "number" then
		return tostring(key)
	elseif kind == "boolean" then
		api.raise("Invalid table key type used")
	end
	return `<{define.capitalized(kind)}> ({tostring(key)})`
end

local function copy(value: any, filter: Filter, keepsGaps: boolean, open: { [any]: boolean }): any
	if type(value) == "buffer" then
		return buffer.fromstring(buffer.tostring(value))
	elseif type(value) ~= "table" then
		return filter(value)
	elseif open[value] then
		api.raise("tables cannot be cyclic")
	end
	open[value] = true
	local result = {}
	if rawget(value, 1) ~= nil then
		-- A table with an entry at 1 is sent as an array, without its other keys. Allocating the copy at its full length
		-- makes `#` return that length even if the array has gaps.
		result = table.create(if keepsGaps then rawlen(value) else 0)
		for index = 1, rawlen(value) do
			local item = rawget(value, index)
			if item == nil and not keepsGaps then
				break
			end
			result[index] = copy(item, filter, keepsGaps, open)
		end
	else
		for key, item in next, value do
			result[nameOf(key)] = copy(item, filter, keepsGaps, open)
		end
	end
	open[value] = nil
	return result
end

local function copyAll(filter: Filter, keepsGaps: boolean, ...: any): ...any
	local args = table.pack(...)
	for index = 1, args.n do
		args[index] = copy(args[index], filter, keepsGaps, {})
	end
	return table.unpack(args, 1, args.n)
end

-- Whether the server of `world` and its clients both have an instance.
local function isReplicated(state: State, world: any): boolean
	-- With deferred signals, `PlayerRemoving` handlers get a player who is out of the kit's game already.
	if state.className == "Player" then
		return true
	end
	while state.parent and state.parent ~= world.root do
		state = state.parent
	end
	return state.parent ~= nil and not SERVER_ONLY[state.className]
end

-- The values as they arrive at the other end of a remote of `world`.
function transfer.overNetwork(world: any, ...: any): ...any
	return copyAll(function(value: any): any
		local state = type(value) == "userdata" and define.states[value]
		local isLost = type(value) == "function" or type(value) == "thread" or state and not isReplicated(state, world)
		return if isLost then nil else value
	end, false, ...)
end

-- A value as it arrives with a teleport, in a game that has none of this server's instances.
function transfer.toOtherServer(value: any): any
	return copy(value, function(each: any): any
		local isLost = type(each) == "function" or type(each) == "thread" or define.typeof(each) == "Instance"
		return if isLost then nil else each
	end, false, {})
end

local function itself(value: any): any
	return value
end

-- The values as they arrive at the other end of a bindable of `world`.
function transfer.withinServer(world: any, ...: any): ...any
	return copyAll(itself, world.switches.listGaps ~= "cut", ...)
end

return transfer
