-- What players of both tutorial games can do: give each other cash, and buy gems.

local Players = game:GetService("Players")

local Shop = { TEMPLATE = { Cash = 100, Gems = 0, Receipts = {} }, profiles = {} :: { [Player]: any } }

-- `grant` gives a gem once for each purchase, and yields until it can tell whether that is saved.
function Shop.open(profiles: { [Player]: any }, grant: (profile: any, purchaseId: string) -> boolean)
	Shop.profiles = profiles
	local give = Instance.new("RemoteEvent")
	give.Name = "Give"
	give.Parent = game:GetService("ReplicatedStorage")
	give.OnServerEvent:Connect(function(player: Player, friendId: number, cash: number)
		local mine, theirs = profiles[player], profiles[Players:GetPlayerByUserId(friendId)]
		if mine and theirs and mine.Data.Cash >= cash then
			mine.Data.Cash -= cash
			theirs.Data.Cash += cash
		end
	end)

	game:GetService("MarketplaceService").ProcessReceipt = function(receipt: any): Enum.ProductPurchaseDecision
		local player = Players:GetPlayerByUserId(receipt.PlayerId)
		while player and player.Parent and profiles[player] == nil do
			task.wait(0.5)
		end
		local profile = player and profiles[player]
		local isGranted = profile ~= nil and profile:IsActive() and grant(profile, receipt.PurchaseId)
		return Enum.ProductPurchaseDecision[if isGranted then "PurchaseGranted" else "NotProcessedYet"]
	end
end

-- The sum of one field over all stored players, for a rule of chaos.
function Shop.sumOf(calm: any, field: string): number
	local sum = 0
	for _, stored in calm:all("Players") do
		sum += stored.data[field]
	end
	return sum
end

return Shop
