local playerData = require(script.Parent.Data)

local sell = Instance.new("RemoteEvent")
sell.Name = "Sell"
sell.Parent = game:GetService("ReplicatedStorage")

sell.OnServerEvent:Connect(function(player: Player, pet: string)
	local profile = playerData:profileOf(player)
	local index = profile and table.find(profile.data.pets, pet)
	if index then
		profile:edit(function(data: any)
			table.remove(data.pets, index)
			data.coins += 10
		end)
	end
end)
