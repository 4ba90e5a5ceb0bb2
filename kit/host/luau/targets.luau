-- Finds the instances that a name or path in `player.trigger` can mean.

local interactions = import("interactions")
local names = import("names")
local paths = import("paths")

type State = any

-- Returns the entries that `holds` accepts, or all of them if it accepts none.
local function prefer(list: { State }, holds: (State) -> boolean): { State }
	local preferred = {}
	for _, state in list do
		if holds(state) then
			table.insert(preferred, state)
		end
	end
	return if preferred[1] then preferred else list
end

-- See `noteHandler` in coverage.luau.
local function hasHandler(state: State): boolean
	return state.hasHandler or state.className == "ProximityPrompt" and state.world.handlesAllPrompts or false
end

local function isOn(state: State): boolean
	return interactions.isOn(state.proxy)
end

local function isThere(state: State, player: any, isCarried: boolean): boolean
	local instance = state.proxy
	if not interactions.isUsable(instance) then
		return false
	elseif state.className == "Tool" then
		return isCarried and interactions.isInReach(instance, player)
	end
	return interactions.isInReach(instance, player) or isCarried and interactions.carrierOf(instance) ~= nil
end

-- Returns the instances among which the seed chooses. Templates outside the Workspace do not count, nor does scenery
-- beside a namesake with a handler.
return function(world: any, path: string, player: any): { State }
	-- Only such a path means what is in a backpack. A pickup with a tool's name may be about to appear.
	local isCarried = string.find(`/{path}`, "/Backpack/", 1, true) ~= nil
	-- A whole path means the first such copy, since an action may have looked at that one.
	local first = paths.follow(world, path)
	first = if first and isThere(first, player, isCarried) then first else nil
	if first and hasHandler(first) then
		return { first }
	end
	local found = names.find(world, path, function(state: State): boolean
		return (paths.endsWith(paths.of(state), path) or paths.endsWith(paths.ofCopies(state), path))
			and isThere(state, player, isCarried)
	end)
	found = prefer(found, hasHandler)
	return if first and not (found[1] and hasHandler(found[1])) then { first } else prefer(found, isOn)
end
