-- An index of a game's instances by name, so that the cost of a lookup does not grow with the map.

type State = any
-- For each key, the instances that have it, with numbers that rise in the order in which they were listed.
type Index = { count: number, entries: { [any]: { [State]: number } } }

local names = {}

local GUID = "%x+%-%x%x%x%x%-%x%x%x%x%-%x%x%x%x%-%x+"
-- The index also lists every remote under this key.
local REMOTES = {}
local IS_REMOTE: { [string]: boolean } = { RemoteEvent = true, UnreliableRemoteEvent = true, RemoteFunction = true }

-- Replaces each GUID with a star.
function names.withoutGuids(text: string): string
	return (string.gsub(text, GUID, "*"))
end

-- A name may contain slashes and GUIDs. It gets the same key as every path or printed name that can mean it.
local function keyOf(name: string): string
	return if string.find(name, "[/-]") then names.withoutGuids(string.match(name, "[^/]*$") :: string) else name
end

local function set(index: Index, key: any, state: State, number: number?)
	local entries = index.entries[key] or {}
	entries[state] = number
	index.entries[key] = if number or next(entries) then entries else nil
end

-- Adds an instance to its game's index, or removes it. Remove it before its name changes.
function names.update(state: State, isListed: boolean)
	local index: Index? = state.world.names
	if index == nil then
		return
	end
	index.count += 1
	local number = if isListed then index.count else nil
	set(index, keyOf(state.name), state, number)
	if IS_REMOTE[state.className] then
		set(index, REMOTES, state, number)
	end
end

-- Like `update`, for an instance and all its descendants.
function names.updateTree(state: State, isListed: boolean)
	names.update(state, isListed)
	for _, child in state.children do
		names.updateTree(child, isListed)
	end
end

local function listed(world: any, key: any, matches: (State) -> boolean): { State }
	-- The index is built at the first lookup, since most specs never make one.
	if world.names == nil then
		world.names = { count = 0, entries = {} }
		for _, service in world.root.children do
			names.updateTree(service, true)
		end
	end
	local numbers, found = world.names.entries[key] or {}, {}
	for state in numbers do
		if matches(state) then
			table.insert(found, state)
		end
	end
	-- A table that is keyed by tables has another order in each run, and a seed must replay the same game.
	table.sort(found, function(a: State, b: State): boolean
		return numbers[a] < numbers[b]
	end)
	return found
end

-- Returns the instances in the game that have the last name of `path`, and that `matches` accepts.
function names.find(world: any, path: string, matches: (State) -> boolean): { State }
	return listed(world, keyOf(path), matches)
end

-- Returns the remotes in the game that `matches` accepts.
function names.remotes(world: any, matches: (State) -> boolean): { State }
	return listed(world, REMOTES, matches)
end

return names
