-- Players, their teams and humanoids. Each is a new player, who is in no group.

local api = import("api")
local define = import("values/define")
local instances = import("instances")
local signals = import("signal")
local transfer = import("transfer")
local tree = import("tree")
local Enum = import("values/enums")

type State = any

local function filter(list: { any }, property: string, value: any): { any }
	local found = {}
	for _, each in list do
		if each[property] == value then
			table.insert(found, each)
		end
	end
	return found
end

-- From now on, the players of the emulated server are instances below this `Players`.
local function attach(service: State)
	local world = service.world
	local emulated = world.options.players
	service.members.PlayerAdded = signals.wrap(world.task.spawn, emulated.PlayerAdded)
	service.members.PlayerRemoving = signals.wrap(world.task.spawn, emulated.PlayerRemoving, function(player: any, reason: any)
		return player, Enum.PlayerExitReason:FromName(reason or "Unknown") or reason
	end)
	service.names, service.userIds = {}, {}
	function emulated.dress(player: any): any
		local state = instances.create(world, "Player", player.Name, tostring(player.UserId))
		local members = state.members
		members.UserId, members.userId, members.DisplayName = player.UserId, player.UserId, player.DisplayName
		state.emulated = player
		state.joinData, world.arrivals[player.UserId] = world.arrivals[player.UserId], nil
		service.names[player.UserId], service.userIds[player.Name] = player.Name, player.UserId
		tree.setParent(state, service)
		return state.proxy
	end
	function emulated.onGone(player: any)
		if define.states[player] then
			player.Parent = nil
		end
	end
end

local Players = { NumPlayers = {} }

function Players.GetPlayers(state: State): { any }
	local emulated = state.world.options.players
	return if emulated then emulated:GetPlayers() else {}
end

function Players.NumPlayers.get(state: State): number
	return #Players.GetPlayers(state)
end

function Players.GetPlayerByUserId(state: State, userId: number): any
	local emulated = state.world.options.players
	return emulated and emulated:GetPlayerByUserId(tonumber(userId))
end

function Players.GetPlayerFromCharacter(state: State, character: any): any
	return character and filter(Players.GetPlayers(state), "Character", character)[1]
end

for method, field in { GetNameFromUserIdAsync = "names", GetUserIdFromNameAsync = "userIds" } do
	local unknown = api.missing(`Players:{method}, for somebody who was never on this server,`, "Players", method)
	Players[method] = function(state: State, key: any): any
		local known = state[field] or {}
		return known[key] or known[tonumber(key)] or unknown()
	end
end

function Players.GetUserThumbnailAsync(_, userId: number, kind: any, size: any): (string, boolean)
	local name = ({ HeadShot = "AvatarHeadShot", AvatarThumbnail = "Avatar" })[kind.Name] or kind.Name
	local width, height = string.match(size.Name, "(%d+)x(%d+)")
	return `rbxthumb://type={name}&id={userId}&w={width}&h={height}`, true
end

function Players.GetFriendsAsync(state: State): any
	return state.world.create("FriendPages")
end

local function defaultAvatar(state: State): any
	return state.world.create("HumanoidDescription")
end
Players.GetHumanoidDescriptionFromUserId, Players.GetHumanoidDescriptionFromUserIdAsync = defaultAvatar, defaultAvatar

local Player = { LocaleId = "en-us", Neutral = true, CanLoadCharacterAppearance = true, Team = {}, User = {} }

-- No device shows an ad first.
Player.Presence = { default = Enum.PlayerPresence.Connected }

local ANSWERS = {
	IsInGroup = false,
	IsInGroupAsync = false,
	GetRankInGroup = 0,
	GetRankInGroupAsync = 0,
	GetRoleInGroup = "Guest",
	GetRoleInGroupAsync = "Guest",
	IsFriendsWith = false,
	IsFriendsWithAsync = false,
	GetNetworkPing = 0.05,
	HasAppearanceLoaded = true,
}
for name, answer in ANSWERS do
	Player[name] = function(): any
		return answer
	end
end

function Player.User.get(state: State): any
	return import("values/user").User.fromId(state.proxy.UserId)
end

function Player.Kick(state: State, message: string?)
	if state.emulated then
		state.emulated:Kick(message)
	end
end

function Player.GetJoinData(state: State): { [string]: any }
	return transfer.toOtherServer(state.joinData or {})
end

function Player.DistanceFromCharacter(state: State, point: vector): number
	local character = state.members.Character
	return if character then vector.magnitude(character.Head.Position - point) else 0
end

function Player.Team.set(state: State, team: any)
	local before = state.members.Team
	if not instances.store(state, "Team", team) then
		return
	end
	state.proxy.Neutral = team == nil
	if before then
		tree.fire(define.states[before], "PlayerRemoved", state.proxy)
	end
	if team then
		state.proxy.TeamColor = team.TeamColor
		tree.fire(define.states[team], "PlayerAdded", state.proxy)
	end
end

local Team, Teams = {}, {}

function Team.GetPlayers(state: State): { any }
	return filter(Players.GetPlayers(state), "Team", state.proxy)
end

function Teams.GetTeams(state: State): { any }
	return filter(state.proxy:GetChildren(), "ClassName", "Team")
end

local Humanoid = { Health = { default = 100 }, RootPart = {}, GetAppliedDescription = defaultAvatar }

function Humanoid.Health.set(state: State, wanted: number)
	local health = math.max(0, math.min(wanted, state.proxy.MaxHealth))
	if instances.store(state, "Health", health) then
		tree.fire(state, "HealthChanged", health)
	end
	if health == 0 and not state.isDead then
		state.isDead = true
		tree.fire(state, "Died")
	end
end

function Humanoid.RootPart.get(state: State): any
	return state.parent and state.parent.proxy:FindFirstChild("HumanoidRootPart")
end

function Humanoid.TakeDamage(state: State, amount: number)
	if not (state.parent and state.parent.proxy:FindFirstChildOfClass("ForceField")) then
		state.proxy.Health -= amount
	end
end

function Humanoid.GetState(state: State): any
	return Enum.HumanoidStateType[if state.isDead then "Dead" else "Running"]
end

function Humanoid.UnequipTools(state: State)
	local character = state.proxy.Parent
	local player = Players.GetPlayerFromCharacter(state, character)
	for _, tool in if player then filter(character:GetChildren(), "ClassName", "Tool") else {} do
		tool.Parent = player.Backpack
		tree.fire(define.states[tool], "Unequipped")
	end
end

function Humanoid.EquipTool(state: State, tool: any)
	Humanoid.UnequipTools(state)
	tool.Parent = state.proxy.Parent
	tree.fire(define.states[tool], "Equipped", state.world.create("Mouse"))
end

function Humanoid.AddAccessory(state: State, accessory: any)
	accessory.Parent = state.proxy.Parent
end

function Humanoid.LoadAnimation(state: State, animation: any): any
	local animator = state.proxy:FindFirstChildOfClass("Animator") or state.world.create("Animator", nil, state.proxy)
	return animator:LoadAnimation(animation)
end

return { attach = attach, Players = Players, Player = Player, Team = Team, Teams = Teams, Humanoid = Humanoid }
