-- The game of ProfileStore's tutorial, after it has moved on to a driver.

local Players = game:GetService("Players")
local Baton = require(script.Parent.Parent.Baton)
local Shop = require(script.Parent.Parent.Shop)

local driver = Baton.DataDriver.new({
	name = "Players",
	defaults = Shop.TEMPLATE,
	key = function(player: Player): string
		return tostring(player.UserId)
	end,
	shareWith = "ProfileStore",
})

-- The module "chaos" reads each player's data here.
driver:observe(function(player: Player, profile: any): () -> ()
	Shop.profiles[player] = { Data = profile.data }
	return function()
		Shop.profiles[player] = nil
	end
end)
driver:attach()

local give = Instance.new("RemoteEvent")
give.Name = "Give"
give.Parent = game:GetService("ReplicatedStorage")
give.OnServerEvent:Connect(function(player: Player, friendId: number, cash: number)
	local friend = Players:GetPlayerByUserId(friendId)
	local mine, theirs = driver:profileOf(player), friend and driver:profileOf(friend)
	if mine and theirs and mine ~= theirs and mine.data.Cash >= cash then
		mine:increment("Cash", -cash)
		theirs:increment("Cash", cash)
	end
end)

game:GetService("MarketplaceService").ProcessReceipt = Baton.receipts(driver, {
	-- Old servers know a purchase only by the list `Receipts`.
	[1] = Baton.editing(function(data: any, receipt: any): boolean
		if not table.find(data.Receipts, receipt.PurchaseId) then
			data.Gems += 1
			table.insert(data.Receipts, receipt.PurchaseId)
		end
		return true
	end),
})
