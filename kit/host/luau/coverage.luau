-- Records what one chaos game has reached: the handlers that players can set off, and the calls that the kit refused.

local api = import("api")
local tree = import("tree")

type State = any
-- See `Entrance` and `Refusal` in kit/cli/playedGame.ts.
export type Entrance = { kind: string, key: string, path: string, isUsed: boolean }
export type Refusal = { name: string, line: string }
type Handler = { state: State, kind: string, line: string }

local coverage = {}

-- The kinds of entrances, by the event or callback that a game handles.
local KINDS: { [string]: string } = {
	OnServerEvent = "remote",
	OnServerInvoke = "remote",
	Triggered = "prompt",
	PromptTriggered = "prompt",
	MouseClick = "click",
	Touched = "touch",
}
local CLASSES: { [string]: { string } } = {
	remote = { "BaseRemoteEvent", "RemoteFunction" },
	prompt = { "ProximityPrompt", "ProximityPromptService" },
	click = { "ClickDetector" },
	touch = { "BasePart", "Humanoid" },
}

local GUID = "%x+%-%x%x%x%x%-%x%x%x%x%-%x%x%x%x%-%x+"

-- Nil outside a search, which then records nothing.
local handlers: { Handler }? = nil
local refusals: { [string]: string } = {}

local function noteHandler(state: State, name: string, callback: (...any) -> ...any)
	local kind = KINDS[name]
	for _, className in CLASSES[kind] or {} do
		if api.isA(state.className, className) then
			local source, line = debug.info(callback, "sl")
			table.insert(handlers, { state = state, kind = kind, line = `{source}:{line}` })
		end
	end
end

local function noteRefusal(name: string)
	local level = 2
	while string.find(debug.info(level, "s") or "", "^host/") or debug.info(level, "s") == "[C]" do
		level += 1
	end
	local source, line = debug.info(level, "sl")
	refusals[name] = refusals[name] or if source then `{source}:{line}` else ""
end

-- Starts the record of a new game.
function coverage.start()
	handlers, refusals = {}, {}
	tree.onHandler, api.onRefusal = noteHandler, noteRefusal
end

-- The names from a service down to an instance. One that was removed keeps its last path.
local function namesOf(state: State): { string }
	local names, seen = {}, {}
	while state and state.className ~= "DataModel" and not seen[state] do
		seen[state] = true
		-- Flamework gives the remotes of all namespaces one parent, and has the namespace only in an attribute.
		local id = state.attributes and state.attributes.id
		local hasNamespace = type(id) == "string" and string.sub(id, -#state.name - 1) == `/{state.name}`
		table.insert(names, 1, if hasNamespace then id else state.name)
		state = state.parent or state.formerParent
	end
	return names
end

-- Returns true if `ending` is the end of an instance's path, as the report of a search prints it.
function coverage.hasPathEnding(state: State, ending: string): boolean
	return string.sub(`/{table.concat(namesOf(state), "/")}`, -#ending - 1) == `/{ending}`
end

-- Tells apart remotes that have one name and one parent.
local function rankAmongNamesakes(state: State): number
	local rank = 1
	for _, sibling in if state.parent then state.parent.children else {} do
		if sibling == state then
			break
		end
		rank += if sibling.name == state.name then 1 else 0
	end
	return rank
end

local function entranceOf(state: State, kind: string, line: string): Entrance?
	local names = namesOf(state)
	local path = table.concat(names, "/")
	if kind == "remote" and #names == 2 and string.find(path, "^ReplicatedStorage/Baton_") then
		return nil
	end
	-- Coins and the like come in copies, which count as one if they share their handler, and their path but for GUIDs.
	local key = `{(string.gsub(path, GUID, ""))} {if kind == "remote" then rankAmongNamesakes(state) else line}`
	return { kind = kind, key = key, path = path, isUsed = state.isUsed == true }
end

-- The service's handler stands for all prompts: those that the server still has, and those that were used.
local function promptsOf(service: State): { State }
	local prompts = table.clone(service.usedPrompts or {})
	for _, state in tree.descendants(service.world.root, {}) do
		if state.className == "ProximityPrompt" and namesOf(state)[1] == "Workspace" then
			table.insert(prompts, state)
		end
	end
	return prompts
end

-- Returns what the game since `start` has reached and missed.
function coverage.finish(): { entrances: { Entrance }, refusals: { Refusal } }
	local report = { entrances = {}, refusals = {} }
	local byKey: { [string]: Entrance } = {}
	for _, handler in handlers or {} do
		local isService = handler.state.className == "ProximityPromptService"
		for _, state in if isService then promptsOf(handler.state) else { handler.state } do
			local entrance = entranceOf(state, handler.kind, handler.line)
			if entrance and byKey[entrance.key] then
				byKey[entrance.key].isUsed = byKey[entrance.key].isUsed or entrance.isUsed
			elseif entrance then
				byKey[entrance.key] = entrance
				table.insert(report.entrances, entrance)
			end
		end
	end
	for name, line in refusals do
		table.insert(report.refusals, { name = name, line = line })
	end
	handlers, tree.onHandler, api.onRefusal = nil, nil, nil
	return report
end

return coverage
