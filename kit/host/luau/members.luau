-- What a name means on a class: the API list says whether it exists, and the files in classes/ how it behaves.

local api = import("api")
local withCasts = import("arguments")
local define = import("values/define")
local tree = import("tree")

export type Member = {
	kind: "properties" | "methods" | "events",
	name: string,
	type: string,
	method: ((...any) -> ...any)?,
	get: ((state: any) -> any)?,
	set: ((state: any, value: any) -> ())?,
	default: any,
}

-- Each file returns, by class and member: a function of the state (a method), a table with `get` or `set` (a computed
-- property), or any other value (a default that the list lacks).
local FILES = {
	instance = { "Instance" },
	runtime = { "BaseScript", "DataModel", "DataStoreIncrementOptions", "DataStoreOptions", "DataStoreSetOptions", "RunService", "Workspace" },
	remotes = { "BindableEvent", "BindableFunction", "RemoteEvent", "RemoteFunction", "UnreliableRemoteEvent" },
	players = { "Humanoid", "Player", "Players", "Team", "Teams" },
	playerInfo = { "Chat", "FriendPages", "GroupService", "LocalizationService", "PolicyService", "TextFilterResult", "TextService" },
	spatial = { "Attachment", "BasePart", "Model", "PVInstance" },
	teleports = { "TeleportOptions", "TeleportService" },
	pathfinding = { "Path", "PathfindingService" },
	animation = { "AnimationTrack", "Animator", "Sound", "Tween", "TweenService" },
	badges = { "BadgeService" },
	services = { "CollectionService", "Debris", "Lighting", "MarketplaceService", "PhysicsService" },
}
local fileOf: { [string]: string } = {}
for file, classNames in FILES do
	for _, className in classNames do
		fileOf[className] = `classes/{file}`
	end
end

-- Commands of these classes only reach physics, the screen, the speakers or a dashboard.
local PRESENTATION = {
	"AnalyticsService", "AnimationTrack", "BasePart", "Beam", "Chat", "ContentProvider", "GuiObject", "Humanoid", "Model",
	"ParticleEmitter", "SoundService", "Terrain", "Trail",
}

local function emulated(className: string, name: string): any
	if name == "IsA" then
		-- Also of the few classes that are no instances.
		return import("classes/instance").Instance.IsA
	end
	for _, owner in api.lineage(className) do
		local found = fileOf[owner] and import(fileOf[owner])[owner][name]
		if found ~= nil then
			return found
		end
	end
	return nil
end

-- A method that is listed, but not emulated. One without a result lets the script go on.
local function standIn(className: string, name: string, listed: any): (any) -> ()
	if listed.type ~= "void" then
		return api.missing(`{className}:{name}`, className, name)
	elseif table.find(PRESENTATION, listed.owner) then
		return function() end
	end
	return function(state: any)
		state.world.options.warn(`{className}:{name} does nothing without the real Roblox. {api.advice(className, name)}`)
	end
end

local function describe(className: string, name: string): Member?
	local listed, own = api.memberOf(className, name), emulated(className, name)
	if listed == nil and own == nil then
		return nil
	end
	local kind = if type(own) == "function" then "methods" elseif listed then listed.kind else "properties"
	local member: Member = { kind = kind, name = name, type = if listed then listed.type else "any?" }
	if kind == "methods" then
		local method = if own then withCasts(className, name, own) else standIn(className, name, listed)
		function member.method(self: any, ...: any): ...any
			return method(define.states[self] or api.raise(`Expected ':' not '.' calling member function {name}`), ...)
		end
	elseif type(own) == "table" then
		member.get, member.set, member.default = own.get, own.set, own.default
	elseif kind == "events" then
		function member.get(state: any): any
			return tree.signalOf(state, name)
		end
	else
		member.default = own
	end
	if kind == "properties" and listed and member.default == nil and member.get == nil then
		local stored, default = import("values/stored"), api.class(className).defaults[name]
		member.default = if default == nil then stored.zero(listed.type) else stored.decode(listed.type, default)
	end
	return member
end

local cache: { [string]: { [string]: Member | false } } = {}

return function(className: string, name: string): Member?
	local members = cache[className]
	if members == nil then
		members = {}
		cache[className] = members
	end
	if members[name] == nil then
		members[name] = describe(className, name) or false
	end
	return members[name] or nil
end
