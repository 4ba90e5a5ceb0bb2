-- The characters of a server's players: a few parts and a Humanoid, which can die and come back. Nothing moves them.

local addScripts = import("characterScripts")
local instances = import("instances")
local types = import("datatypes")

local SPAWN_SECONDS = 0.2
-- How long the character of a player who has left stays, as recorded in Studio.
local LINGER_SECONDS = 1
-- Studs from the ground to the middle of a character.
local ROOT_HEIGHT = 3

local R15_PARTS = { "HumanoidRootPart", "Head", "UpperTorso", "LowerTorso" }
for _, limb in { "UpperArm", "LowerArm", "Hand", "UpperLeg", "LowerLeg", "Foot" } do
	table.insert(R15_PARTS, `Left{limb}`)
	table.insert(R15_PARTS, `Right{limb}`)
end

local function copyChildren(from: any, to: any)
	for _, child in from:GetChildren() do
		local copy = to:FindFirstChild(child.Name) == nil and child:Clone()
		if copy then
			copy.Parent = to
		end
	end
end

return function(model, server)
	local game, task = model.game, server.platform.task
	local players = game:GetService("Players")

	-- Takes the character from its player, and returns it.
	local function detach(player: any): any
		local character = player.Character
		if character then
			model.fire(player, "CharacterRemoving", character)
			player.Character = nil
		end
		return character
	end

	local function remove(player)
		local character = detach(player)
		if character then
			character:Destroy()
		end
	end

	local function newCharacter(): any
		local starter = game.StarterPlayer
		if starter:FindFirstChild("StarterCharacter") then
			return starter.StarterCharacter:Clone()
		end
		-- Nobody listens yet, so the parts are linked without events: a search spawns thousands of characters.
		local state = instances.create(model.world, "Model")
		for index, name in R15_PARTS do
			state.children[index] = instances.create(model.world, "Part", name)
			state.children[index].parent = state
		end
		local character = state.proxy
		character.PrimaryPart = character.HumanoidRootPart
		local humanoid = model.create("Humanoid", nil, character)
		humanoid.RigType, humanoid.WalkSpeed = "R15", starter.CharacterWalkSpeed
		model.create("Animator", nil, humanoid)
		return character
	end

	local function load(player)
		remove(player)
		if player.Parent == nil then
			return
		end
		local character = newCharacter()
		character.Name = player.Name
		local location = player.RespawnLocation or game.Workspace:FindFirstChildWhichIsA("SpawnLocation", true)
		if location then
			character:PivotTo(location.CFrame * types.CFrame.new(0, location.Size.Y / 2 + ROOT_HEIGHT, 0))
		end
		character:FindFirstChildOfClass("Humanoid").Died:Connect(function()
			task.wait(players.RespawnTime)
			if player.Character == character and players.CharacterAutoLoads then
				load(player)
			end
		end)
		player.Backpack:ClearAllChildren()
		copyChildren(game.StarterPack, player.Backpack)
		copyChildren(player.StarterGear, player.Backpack)
		copyChildren(game.StarterGui, player.PlayerGui)
		copyChildren(game.StarterPlayer.StarterCharacterScripts, character)
		addScripts(character)
		player.Character = character
		character.Parent = game:GetService("Workspace")
		model.fire(player, "CharacterAdded", character)
		model.fire(player, "CharacterAppearanceLoaded", character)
	end

	local emulated = server.playersService
	local dress, onGone = emulated.dress, emulated.onGone
	function emulated.dress(player)
		local instance = dress(player)
		for _, className in { "Backpack", "StarterGear", "PlayerGui" } do
			model.create(className, nil, instance)
		end
		function instance.LoadCharacter()
			model.world.detached(function()
				load(instance)
			end)
		end
		instance.LoadCharacterAsync = instance.LoadCharacter
		task.delay(SPAWN_SECONDS, function()
			if players.CharacterAutoLoads then
				load(instance)
			end
		end)
		return instance
	end
	function emulated.onLeaving(instance: any)
		local character = detach(instance)
		if character then
			model.world.detached(function()
				task.delay(LINGER_SECONDS, character.Destroy, character)
			end)
		end
	end
	function emulated.onGone(instance)
		remove(instance)
		onGone(instance)
	end
end
