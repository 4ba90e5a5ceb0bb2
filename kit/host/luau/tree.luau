-- The states behind instances: their hierarchy and their events.

local api = import("api")
local names = import("names")
local signals = import("signal")

export type State = {
	-- What the instances of one DataModel share: see world.luau.
	world: any,
	proxy: any,
	className: string,
	name: string,
	parent: State?,
	-- The parent from which it was last removed. Only a search keeps that.
	formerParent: State?,
	children: { State },
	-- Properties that were set, and methods that a spec has replaced.
	members: { [string]: any },
	events: { [string]: { signal: any, fire: (...any) -> (), clear: () -> () } }?,
	attributes: { [string]: any }?,
	tags: { string }?,
	-- The `WaitForChild` calls on it.
	waiting: { any }?,
	isDestroyed: boolean?,
	-- Its entry in the place, until its properties are read from there.
	item: any,
	-- What the files in classes/ keep.
	[string]: any,
}

local tree = {}

function tree.fullName(state: State): string
	local parent = state.parent
	return if parent and parent.className ~= "DataModel" then `{tree.fullName(parent)}.{state.name}` else state.name
end

function tree.childNamed(state: State, name: string): State?
	for _, child in state.children do
		if child.name == name then
			return child
		end
	end
	return nil
end

-- Appends the descendants to `list`, parents first.
function tree.descendants(state: State, list: { State }): { State }
	for _, child in state.children do
		table.insert(list, child)
		if child.children[1] then
			tree.descendants(child, list)
		end
	end
	return list
end

-- Returns the first descendant that `matches` accepts, parents first.
function tree.firstDescendant(state: State, matches: (State, any) -> boolean, wanted: any): State?
	for _, child in state.children do
		local found = if matches(child, wanted) then child else child.children[1] and tree.firstDescendant(child, matches, wanted)
		if found then
			return found
		end
	end
	return nil
end

-- Whether `state` is `ancestor` or below it.
function tree.isWithin(state: State?, ancestor: State): boolean
	while state and state ~= ancestor do
		state = state.parent
	end
	return state ~= nil
end

function tree.isInGame(state: State): boolean
	return tree.isWithin(state, state.world.root)
end

-- Tells a search, through `onHandler`, that a script has connected to an event or set a callback.
function tree.noteHandler(state: State, name: string, callback: any)
	if tree.onHandler and type(callback) == "function" then
		tree.onHandler(state, name, callback)
	end
end

function tree.signalOf(state: State, name: string): any
	state.events = state.events or {}
	if state.events[name] == nil then
		local world = state.world
		local signal, fire, clear = signals.new(world.task.spawn, world.runner, world.switches.handlerOrder, function(callback: any)
			tree.noteHandler(state, name, callback)
		end)
		state.events[name] = { signal = signal, fire = fire, clear = clear }
	end
	return state.events[name].signal
end

-- Fires an event, if a script has ever asked for it.
function tree.fire(state: State, name: string, ...: any)
	local event = state.events and state.events[name]
	if event then
		event.fire(...)
	end
end

-- Fires the events for a property that has a new value.
function tree.changed(state: State, name: string)
	if state.events == nil then
		return
	elseif not api.isA(state.className, "ValueBase") then
		tree.fire(state, "Changed", name)
	elseif name == "Value" then
		tree.fire(state, "Changed", state.members.Value)
	end
	tree.fire(state, `Changed {name}`)
end

-- Notes that an instance with a tag has come into the game, or is there no longer.
function tree.setTagged(state: State, tag: string, isTagged: boolean)
	local tagged = state.world.tagged
	tagged[tag] = tagged[tag] or {}
	local at = table.find(tagged[tag], state.proxy)
	if isTagged and at == nil then
		table.insert(tagged[tag], state.proxy)
		tree.fire(state.world.root, `Tagged {tag}`, state.proxy)
	elseif at and not isTagged then
		table.remove(tagged[tag], at)
		tree.fire(state.world.root, `Untagged {tag}`, state.proxy)
	end
end

-- Resumes the threads that wait for this child.
function tree.announce(child: State)
	local waiting = child.parent and child.parent.waiting
	if waiting == nil then
		return
	end
	for _, wait in table.clone(waiting) do
		if wait.name == child.name then
			wait.finish(child.proxy)
		end
	end
end

-- Fires an event for each of `moved` at `from` and its ancestors, but not at those that `other` has, too.
local function tellAncestors(from: State?, other: State?, event: string, moved: { State })
	while from do
		if from.events and from.events[event] and not tree.isWithin(other, from) then
			for _, each in moved do
				tree.fire(from, event, each.proxy)
			end
		end
		from = from.parent
	end
end

function tree.setParent(state: State, parent: State?)
	if state.parent == parent then
		return
	elseif parent and state.isDestroyed then
		api.raise(`The Parent property of {state.name} is locked, current parent: NULL, new parent {parent.name}`)
	elseif tree.isWithin(parent, state) then
		api.raise(`Attempt to set parent of {tree.fullName(state)} to {tree.fullName(parent)} would result in circular reference`)
	end
	local moved = tree.descendants(state, { state })
	tellAncestors(state.parent, parent, "DescendantRemoving", moved)
	local before, wasInGame = state.parent, tree.isInGame(state)
	state.parent = parent
	if state.world.names and tree.isInGame(state) ~= wasInGame then
		names.updateTree(state, not wasInGame)
	end
	if parent then
		table.insert(parent.children, state)
	end
	if before then
		state.formerParent = if tree.onHandler then before else nil
		table.remove(before.children, table.find(before.children, state))
		tree.fire(before, "ChildRemoved", state.proxy)
	end
	if parent then
		tree.announce(state)
		tree.fire(parent, "ChildAdded", state.proxy)
		tellAncestors(parent, before, "DescendantAdded", moved)
	end
	for _, each in moved do
		if each.events then
			tree.fire(each, "AncestryChanged", state.proxy, parent and parent.proxy)
		end
		if each.tags then
			for _, tag in table.clone(each.tags) do
				tree.setTagged(each, tag, tree.isInGame(each))
			end
		end
		if each.className == "Script" then
			each.world.updateScript(each)
		end
	end
	tree.changed(state, "Parent")
end

return tree
