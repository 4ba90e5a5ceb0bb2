-- What every instance can do.

local api = import("api")
local define = import("values/define")
local instances = import("instances")
local names = import("names")
local tree = import("tree")

type State = any

-- Seconds after which Roblox warns of a wait for a child: 5. A spec that waits for 5 s is to hear of it, too.
local WAIT_WARNING = 4.9

local states = define.states
local Instance = { Archivable = true, Name = {} }

function Instance.Name.set(state: State, name: string)
	if state.name ~= name then
		names.update(state, false)
		state.name = name
		names.update(state, tree.isInGame(state))
		tree.announce(state)
		tree.changed(state, "Name")
	end
end

local function proxies(list: { State }): { any }
	local out = table.create(#list)
	for index, state in list do
		out[index] = state.proxy
	end
	return out
end

function Instance.IsA(state: State, className: string): boolean
	return api.isA(state.className, className)
end

local function isNamed(state: State, name: string | number): boolean
	return state.name == name or type(name) == "number" and state.name == tostring(name)
end

local function isOfClass(state: State, className: string): boolean
	return state.className == className
end

for suffix, matches in { [""] = isNamed, OfClass = isOfClass, WhichIsA = Instance.IsA } do
	Instance[`FindFirstChild{suffix}`] = function(state: State, wanted: string, recursive: boolean?): any
		if recursive then
			local found = tree.firstDescendant(state, matches, wanted)
			return found and found.proxy
		end
		for _, child in state.children do
			if matches(child, wanted) then
				return child.proxy
			end
		end
		return nil
	end
	Instance[`FindFirstAncestor{suffix}`] = function(state: State, wanted: string): any
		repeat
			state = state.parent
		until state == nil or matches(state, wanted)
		return state and state.proxy
	end
end

function Instance.FindFirstDescendant(state: State, name: string): any
	return Instance.FindFirstChild(state, name, true)
end

function Instance.GetActor(state: State): any
	return if state.className == "Actor" then state.proxy else Instance.FindFirstAncestorOfClass(state, "Actor")
end

-- Whether an instance was destroyed or belongs to a player who has left, so that no script gives it children any more.
local function isGone(state: State): boolean
	while state.parent do
		state = state.parent
	end
	return state.isDestroyed or state.className == "Player"
end

function Instance.WaitForChild(state: State, name: string | number, seconds: number?): any
	local child = tree.childNamed(state, tostring(name))
	if child then
		return child.proxy
	end
	local world = state.world
	local wait = {
		name = tostring(name),
		parent = state,
		thread = coroutine.running(),
		owner = world.runner and world.runner:currentScript(),
		isEndless = seconds == nil or seconds == math.huge,
	}
	state.waiting = state.waiting or {}
	table.insert(state.waiting, wait)
	table.insert(world.waits, wait)
	function wait.finish(found: any)
		table.remove(state.waiting, table.find(state.waiting, wait))
		table.remove(world.waits, table.find(world.waits, wait))
		world.task.defer(wait.thread, found)
	end
	world.task.delay(if wait.isEndless then WAIT_WARNING else seconds, function()
		if table.find(state.waiting, wait) == nil then
			return
		elseif not wait.isEndless or coroutine.status(wait.thread) == "dead" then
			wait.finish(nil)
		elseif seconds == nil then
			wait.warning = `Infinite yield possible on '{tree.fullName(state)}:WaitForChild("{name}")'`
			wait.isStuck = not isGone(state)
			world.options.warn(wait.warning)
		end
	end)
	return coroutine.yield()
end

function Instance.GetChildren(state: State): { any }
	return proxies(state.children)
end

function Instance.GetDescendants(state: State): { any }
	return proxies(tree.descendants(state, {}))
end

Instance.GetFullName = tree.fullName

function Instance.IsDescendantOf(state: State, other: any): boolean
	return tree.isWithin(state.parent, states[other])
end

function Instance.IsAncestorOf(state: State, other: any): boolean
	return other ~= nil and tree.isWithin(states[other].parent, state)
end

function Instance.GetPropertyChangedSignal(state: State, name: string): any
	return tree.signalOf(state, `Changed {name}`)
end

function Instance.GetAttribute(state: State, name: string): any
	local attributes = instances.load(state).attributes
	return attributes and attributes[name]
end

function Instance.GetAttributes(state: State): { [string]: any }
	return table.clone(instances.load(state).attributes or {})
end

function Instance.SetAttribute(state: State, name: string, value: any)
	if type(value) == "table" or type(value) == "function" then
		api.raise(`{type(value)} is not a supported attribute type`)
	elseif Instance.GetAttribute(state, name) ~= value then
		state.attributes = state.attributes or {}
		state.attributes[name] = value
		tree.fire(state, "AttributeChanged", name)
		tree.fire(state, `Attribute {name}`)
	end
end

function Instance.GetAttributeChangedSignal(state: State, name: string): any
	return tree.signalOf(state, `Attribute {name}`)
end

function Instance.HasTag(state: State, tag: string): boolean
	return state.tags ~= nil and table.find(state.tags, tag) ~= nil
end

function Instance.AddTag(state: State, tag: string)
	if not Instance.HasTag(state, tag) then
		state.tags = state.tags or {}
		table.insert(state.tags, tag)
		tree.setTagged(state, tag, tree.isInGame(state))
	end
end

function Instance.RemoveTag(state: State, tag: string)
	if Instance.HasTag(state, tag) then
		table.remove(state.tags, table.find(state.tags, tag))
		tree.setTagged(state, tag, false)
	end
end

function Instance.GetTags(state: State): { string }
	local tags = table.clone(state.tags or {})
	table.sort(tags)
	return tags
end

function Instance.Remove(state: State)
	tree.setParent(state, nil)
end

function Instance.Destroy(state: State)
	if state.isDestroyed then
		return
	end
	state.isDestroyed = true
	tree.fire(state, "Destroying")
	tree.setParent(state, nil)
	Instance.ClearAllChildren(state)
	for _, event in state.events or {} do
		event.clear()
	end
end

function Instance.ClearAllChildren(state: State)
	for _, child in table.clone(state.children) do
		Instance.Destroy(child)
	end
end

function Instance.Clone(state: State): any
	local copies: { [any]: any } = {}
	local function copyTree(original: State, parent: State?)
		if not original.proxy.Archivable then
			return
		end
		copies[original.proxy] = instances.copy(original.proxy)
		local copy = states[copies[original.proxy]]
		if parent then
			copy.parent = parent
			table.insert(parent.children, copy)
		end
		for _, child in original.children do
			copyTree(child, copy)
		end
	end
	copyTree(state, nil)
	-- A reference to something that was copied, such as a PrimaryPart, leads to its copy.
	for _, copy in copies do
		local members = states[copy].members
		for name, value in members do
			members[name] = copies[value] or value
		end
	end
	return copies[state.proxy]
end

return { Instance = Instance }
