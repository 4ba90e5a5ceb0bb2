-- Roblox's API, as tools/engine generates it. Each entry is loaded when a script first needs it.

export type Member = { kind: "properties" | "methods" | "events", type: string, owner: string }

-- The page does without the list: there every class and enum exists.
local api = { isListed = hostApi ~= nil, isChaos = false }

local entries: { [string]: any } = {}

function api.get(key: string): any
	if entries[key] == nil then
		entries[key] = api.isListed and hostApi(key)() or false
	end
	return entries[key] or nil
end

local classes: { [string]: any } = {}

function api.class(className: string): any
	if classes[className] == nil then
		classes[className] = api.get(`class {className}`) or false
	end
	return classes[className] or nil
end

local lineages: { [string]: { string } } = {}

-- A class and its ancestors, the class first.
function api.lineage(className: string): { string }
	if lineages[className] == nil then
		local class = api.class(className)
		local parent = if class then class.parent elseif className ~= "Instance" then "Instance" else nil
		lineages[className] = { className, table.unpack(if parent then api.lineage(parent) else {}) }
	end
	return lineages[className]
end

function api.isA(className: string, ancestor: string): boolean
	return className == ancestor or table.find(api.lineage(className), ancestor) ~= nil
end

-- A member of a class, inherited ones included.
function api.memberOf(className: string, name: string): Member?
	for _, owner in api.lineage(className) do
		local class = api.class(owner)
		for _, kind in { "properties", "methods", "events" } do
			if class and class[kind][name] then
				return { kind = kind, type = class[kind][name], owner = owner }
			end
		end
	end
	return nil
end

function api.classNames(): { string }
	return api.get("classes")
end

-- The names of a class's own and inherited members, or nil if there is no such class.
function api.membersOf(className: string): { string }?
	local names = {}
	for _, owner in api.lineage(className) do
		local class = api.class(owner)
		if class == nil then
			return nil
		end
		for _, kind in { "properties", "methods", "events" } do
			for name in class[kind] do
				table.insert(names, name)
			end
		end
	end
	return names
end

-- How a spec supplies a member of a class, a member of a global table, or (without `name`) a global.
function api.advice(owner: string, name: string?): string
	local class = name and api.class(owner)
	local option = if not class then "globals" elseif class.isService then "services" else "classes"
	local value = if name then `\{ {name} = … }` else "…"
	local field = `{option} = \{ {owner} = {value} }`
	if api.isChaos then
		return `Supply your own implementation in the module "chaos": {field}`
	end
	return `Supply your own implementation: cloud:startServer(\{ {field} })`
end

-- Throws for something that the kit does not emulate. `shown` is how scripts write it. A search hears of it through
-- `onRefusal`, because the game may catch the error.
function api.refuse(shown: string, advice: string): never
	if api.onRefusal then
		api.onRefusal(shown)
	end
	return api.raise(`{shown} needs the real Roblox. {advice}`)
end

-- Returns a function that refuses, to stand in for a member or a global.
function api.missing(shown: string, owner: string, name: string?): () -> never
	return function()
		api.refuse(shown, api.advice(owner, name))
	end
end

-- Throws at the line of the script that called into the host, as the engine does.
function api.raise(message: string): never
	local level = 2
	while string.find(debug.info(level, "s") or "", "^host/") do
		level += 1
	end
	error(message, level)
end

return api
