-- What Roblox fires when a player uses a prompt or a click detector, or touches a part.

local api = import("api")
local define = import("values/define")
local tree = import("tree")

type State = any

-- How long a character stays on a part that it has touched.
local TOUCH_SECONDS = 0.5

local interactions = {}

local states = define.states

local function fire(instance: any, event: string, ...: any)
	states[instance].isUsed = true
	tree.fire(states[instance], event, ...)
end

-- Moves the character to the instance, since many handlers check the distance.
local function approach(character: any, instance: any)
	local holder = if instance:IsA("BasePart") then instance else instance:FindFirstAncestorWhichIsA("PVInstance")
	if holder and holder.ClassName ~= "Workspace" and not holder:IsDescendantOf(character) then
		character:PivotTo(holder:GetPivot())
	end
end

local function usePrompt(prompt: any, player: any, canGoOn: () -> boolean)
	local world = states[prompt].world
	local service = states[world.game:GetService("ProximityPromptService")]
	local function announce(event: string, serviceEvent: string?)
		tree.fire(states[prompt], event, player)
		tree.fire(service, serviceEvent or event, prompt, player)
	end
	if prompt.HoldDuration > 0 then
		announce("PromptButtonHoldBegan")
		world.task.wait(prompt.HoldDuration)
		announce("PromptButtonHoldEnded")
	end
	if canGoOn() then
		states[prompt].isUsed = true
		service.usedPrompts = service.usedPrompts or {}
		table.insert(service.usedPrompts, states[prompt])
		announce("Triggered", "PromptTriggered")
		announce("TriggerEnded", "PromptTriggerEnded")
	end
end

local function touch(part: any, humanoid: any)
	local root = humanoid.RootPart
	fire(part, "Touched", root)
	fire(root, "Touched", part)
	fire(humanoid, "Touched", part, root)
	states[part].world.task.delay(TOUCH_SECONDS, function()
		tree.fire(states[part], "TouchEnded", root)
		tree.fire(states[root], "TouchEnded", part)
	end)
end

function interactions.isUsable(instance: any): boolean
	return instance:IsA("ProximityPrompt") or instance:IsA("ClickDetector") or instance:IsA("BasePart")
end

-- Returns the Humanoid of a player who is alive and has a body, or nil.
function interactions.humanoidOf(player: any): any
	local humanoid = player.Character and player.Character:FindFirstChildOfClass("Humanoid")
	return if humanoid and humanoid.Health > 0 and humanoid.RootPart then humanoid else nil
end

-- Lets a player use an instance, and returns at once if no honest client could. Yields while a prompt is held.
function interactions.use(instance: any, player: any)
	if define.typeof(instance) ~= "Instance" then
		api.raise(`trigger takes a name, a path or an instance, not {define.typeof(instance)}`)
	elseif not interactions.isUsable(instance) then
		api.raise(`{instance:GetFullName()} is a {instance.ClassName}. Pass a ProximityPrompt, a ClickDetector or a part to trigger.`)
	end
	local isPrompt, isPart = instance:IsA("ProximityPrompt"), instance:IsA("BasePart")
	local function isPossible(): boolean
		local isOn = if isPrompt then instance.Enabled elseif isPart then instance.CanTouch else instance.MaxActivationDistance > 0
		local isInWorld = instance:IsDescendantOf(states[instance].world.game.Workspace)
		return isOn and isInWorld and interactions.humanoidOf(player) ~= nil
	end
	if not isPossible() then
		return
	end
	approach(player.Character, instance)
	if isPrompt then
		usePrompt(instance, player, isPossible)
	elseif isPart then
		touch(instance, interactions.humanoidOf(player))
	else
		fire(instance, "MouseClick", player)
	end
end

return interactions
