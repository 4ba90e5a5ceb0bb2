local MarketplaceService = game:GetService("MarketplaceService")
local Baton = require(script.Parent.Baton)
local Data = require(script.Parent.Data)

local hats = Instance.new("Folder")
hats.Name = "Hats"
hats.Parent = game:GetService("ReplicatedStorage")
for name, coins in Data.HAT_PRICES do
	local hat, price = Instance.new("Folder"), Instance.new("IntValue")
	hat.Name, hat.Parent = name, hats
	price.Name, price.Value, price.Parent = "Price", coins, hat
end

Data.on("BuyPotions", function(_: Player, profile: any, count: any)
	if Data.isCount(count) and profile.data.coins >= count * Data.POTION_PRICE then
		profile:edit(function(data: any)
			data.coins -= count * Data.POTION_PRICE
			data.potions += count
		end)
	end
end)

Data.on("BuyHat", function(_: Player, profile: any, hat: any)
	if typeof(hat) == "Instance" and hat.Parent == hats and profile.data.coins >= hat.Price.Value then
		profile:edit(function(data: any)
			data.coins -= hat.Price.Value
			table.insert(data.hats, hat.Name)
		end)
	end
end)

Data.on("BuyPet", function(player: Player, profile: any, price: any, tip: any)
	if price ~= Data.PET_PRICE or not Data.isCount(tip) then
		return
	end
	local isRestricted = game:GetService("PolicyService"):GetPolicyInfoForPlayerAsync(player).ArePaidRandomItemsRestricted
	if profile.data.coins < price + tip or #profile.data.pets >= Data.CAPACITY or isRestricted then
		return
	end
	profile:edit(function(data: any)
		data.coins -= price + tip
		data.tips += tip
		table.insert(data.pets, Data.newPet())
	end)
end)

MarketplaceService.ProcessReceipt = Baton.receipts(Data.driver, {
	[Data.PRODUCT] = Baton.editing(function(data: any)
		data.coins += Data.PRODUCT_COINS
	end),
})
