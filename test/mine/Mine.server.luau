-- A game without remotes: players buy a gamepass, tip each other in the chat, and sell ore with a tool.

local MarketplaceService = game:GetService("MarketplaceService")
local Players = game:GetService("Players")
local Baton = require(script.Parent.Baton)
local Data = require(script.Parent.Data)

local function givePack(player: Player)
	local profile = Data.driver:profileOf(player)
	if profile then
		profile:edit(function(data: any)
			if not data.hasPack then
				data.hasPack = true
				data.coins += Data.PACK_COINS
			end
		end)
	end
end

MarketplaceService.PromptGamePassPurchaseFinished:Connect(function(player: Player, passId: number, wasPurchased: boolean)
	if wasPurchased and passId == Data.PASS then
		givePack(player)
	end
end)

Data.driver:observe(function(player: Player)
	if MarketplaceService:UserOwnsGamePassAsync(player.User, Data.PASS) then
		givePack(player)
	end
end)

local function tip(player: Player, message: string)
	local name, text = string.match(message, "^/tip (%S+) (%S+)$")
	local friend, amount = name and Players:FindFirstChild(name), tonumber(text)
	local from, to = Data.driver:profileOf(player), friend and Data.driver:profileOf(friend)
	if not (from and to and amount) or from == to or not (amount >= 1 and amount % 1 == 0) then
		return
	end
	Baton.trade(from, to, Baton.editing(function(giver: any, receiver: any): boolean
		giver.coins -= amount
		receiver.coins += amount
		return giver.coins >= 0
	end))
end

local function sellOre(player: Player)
	task.wait(Data.SWING_SECONDS)
	local profile = Data.driver:profileOf(player)
	if profile and profile.data.ore > 0 then
		profile:edit(function(data: any)
			data.ore -= 1
			data.coins += Data.ORE_COINS
		end)
	end
end

Players.PlayerAdded:Connect(function(player: Player)
	player.Chatted:Connect(function(message: string)
		tip(player, message)
	end)
	player.CharacterAdded:Connect(function()
		local tool = Instance.new("Tool")
		tool.Name = "Pick"
		tool.Activated:Connect(function()
			sellOre(player)
		end)
		tool.Parent = player.Backpack
	end)
end)
