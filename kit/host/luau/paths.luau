-- The paths of instances, as actions write them and as the summary of a search prints them.

local names = import("names")
local tree = import("tree")

type State = any

local paths = {}

-- Returns the names from a service down to an instance. One that was removed keeps its last path. With `isCarried`, the
-- path of a tool and of its parts begins with "Backpack", wherever the tool is and whoever has it.
local function namesOf(state: State, isCarried: boolean): { string }
	local steps, seen = {}, {}
	while state and state.className ~= "DataModel" and not seen[state] do
		seen[state] = true
		-- Flamework gives the remotes of all namespaces one parent, and has the namespace only in an attribute.
		local id = state.attributes and state.attributes.id
		local hasNamespace = type(id) == "string" and string.sub(id, -#state.name - 1) == `/{state.name}`
		table.insert(steps, 1, if hasNamespace then id else state.name)
		if isCarried and state.className == "Tool" then
			table.insert(steps, 1, "Backpack")
			break
		end
		state = state.parent or state.formerParent
	end
	return steps
end

function paths.of(state: State): string
	return table.concat(namesOf(state, false), "/")
end

-- Returns the path that all copies of a target of `trigger` share, whatever their GUIDs and owners are.
function paths.ofCopies(state: State): string
	return names.withoutGuids(table.concat(namesOf(state, true), "/"))
end

-- Returns true if `ending` consists of the last names of `path`.
function paths.endsWith(path: string, ending: string): boolean
	return string.sub(`/{path}`, -#ending - 1) == `/{ending}`
end

-- Returns the instance at a whole path, taking the first child of each name.
function paths.follow(world: any, path: string): State?
	local state = world.root
	for _, name in string.split(path, "/") do
		state = state and tree.childNamed(state, name)
	end
	return state
end

return paths
