-- Small services. Those that would ask the real Roblox answer as for a new player, who owns only what they buy.

local api = import("api")
local coverage = import("coverage")
local define = import("values/define")
local instances = import("instances")
local signals = import("signal")
local tree = import("tree")
local Enum = import("values/enums")

type State = any

local function no(): boolean
	return false
end

local function none(): { any }
	return {}
end

local CollectionService = {}
for _, method in { "AddTag", "RemoveTag", "HasTag", "GetTags" } do
	CollectionService[method] = function(state: State, instance: any, ...: any): ...any
		-- Without an instance, the call is about the service itself.
		if type(instance) ~= "userdata" then
			return import("classes/instance").Instance[method](state, instance)
		end
		return instance[method](instance, ...)
	end
end
function CollectionService.GetTagged(state: State, tag: string): { any }
	return table.clone(state.world.tagged[tag] or {})
end
function CollectionService.GetInstanceAddedSignal(state: State, tag: string): any
	return tree.signalOf(state.world.root, `Tagged {tag}`)
end
function CollectionService.GetInstanceRemovedSignal(state: State, tag: string): any
	return tree.signalOf(state.world.root, `Untagged {tag}`)
end

local MarketplaceService = { ReceiptHandlers = {} }
for _, method in { "PlayerOwnsAsset", "PlayerOwnsAssetAsync", "PlayerOwnsBundle", "PlayerOwnsBundleAsync" } do
	MarketplaceService[method] = no
end
function MarketplaceService.UserOwnsGamePassAsync(state: State, userId: any, passId: any): boolean
	local bought = state.world.gamePasses[tonumber(userId)]
	return bought ~= nil and bought[tonumber(passId)] == true
end
function MarketplaceService.GetUserSubscriptionStatusAsync(): { IsSubscribed: boolean, IsRenewing: boolean }
	return { IsSubscribed = false, IsRenewing = false }
end
function MarketplaceService.GetUserSubscriptionDetailsAsync(): { SubscriptionState: any }
	return { SubscriptionState = Enum.SubscriptionState.NeverSubscribed }
end
MarketplaceService.GetUserSubscriptionPaymentHistoryAsync = none
-- Not Roblox's: kit/api/processReceipt.ts reads it.
function MarketplaceService.ReceiptHandlers.get(state: State): { any }
	state.handlers = state.handlers or {}
	return state.handlers
end
MarketplaceService.ProcessReceipt = {}
function MarketplaceService.ProcessReceipt.set(state: State, decide: any)
	instances.store(state, "ProcessReceipt", coverage.watchReceipts("ProcessReceipt", decide))
end
function MarketplaceService.BindReceiptHandler(state: State, kind: any, decide: (any) -> any, products: { number }?): any
	local handlers = state.proxy.ReceiptHandlers
	local handler = { kind = kind, decide = decide, products = products }
	if handler.kind == Enum.ReceiptType.DeveloperProduct then
		handler.decide = coverage.watchReceipts("BindReceiptHandler", decide, products)
	end
	table.insert(handlers, handler)
	return signals.connection(function()
		table.remove(handlers, table.find(handlers, handler))
	end)
end

local Debris = {}
function Debris.AddItem(state: State, instance: any, seconds: number?)
	if define.states[instance] == nil or tonumber(seconds or 0) == nil then
		api.raise("Debris:AddItem takes an Instance and seconds")
	end
	state.world.detached(function()
		state.world.task.delay(seconds or 10, instance.Destroy, instance)
	end)
end

local Lighting = { ClockTime = {} }
function Lighting.GetMinutesAfterMidnight(state: State): number
	local parts = string.split(state.proxy.TimeOfDay, ":")
	return parts[1] * 60 + (parts[2] or 0) + (parts[3] or 0) / 60
end
function Lighting.SetMinutesAfterMidnight(state: State, minutes: number)
	if instances.store(state, "TimeOfDay", os.date("!%H:%M:%S", math.round(minutes * 60) % 86400)) then
		tree.changed(state, "ClockTime")
	end
end
function Lighting.ClockTime.get(state: State): number
	return Lighting.GetMinutesAfterMidnight(state) / 60
end
function Lighting.ClockTime.set(state: State, hours: number)
	Lighting.SetMinutesAfterMidnight(state, hours * 60)
end

-- For each collision group, the groups that it does not collide with.
local function groupsOf(state: State): { [string]: { [string]: boolean } }
	state.groups = state.groups or { Default = {} }
	return state.groups
end

local PhysicsService = {}
function PhysicsService.RegisterCollisionGroup(state: State, name: string)
	groupsOf(state)[name] = groupsOf(state)[name] or {}
end
function PhysicsService.IsCollisionGroupRegistered(state: State, name: string): boolean
	return groupsOf(state)[name] ~= nil
end
function PhysicsService.CollisionGroupSetCollidable(state: State, a: string, b: string, collides: boolean)
	-- A group may have been registered in Studio.
	PhysicsService.RegisterCollisionGroup(state, a)
	PhysicsService.RegisterCollisionGroup(state, b)
	state.groups[a][b], state.groups[b][a] = not collides, not collides
end
function PhysicsService.CollisionGroupsAreCollidable(state: State, a: string, b: string): boolean
	return not (groupsOf(state)[a] or {})[b]
end

return {
	CollectionService = CollectionService,
	Debris = Debris,
	Lighting = Lighting,
	MarketplaceService = MarketplaceService,
	PhysicsService = PhysicsService,
}
