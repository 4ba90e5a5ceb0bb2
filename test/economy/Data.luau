-- The driver of a small economy, and the helpers that its scripts share.

local Baton = require(script.Parent.Baton)

export type Pet = { id: string, level: number }

local Data = {
	START_COINS = 400,
	START_PETS = 10,
	CAPACITY = 11,
	PET_PRICE = 50,
	POTION_PRICE = 10,
	HAT_PRICES = { Cap = 20, Crown = 80 },
	REWARD = 25,
	PRODUCT = 1,
	PRODUCT_COINS = 100,
}

Data.driver = Baton.DataDriver.new({
	name = "PlayerData",
	defaults = { coins = 0, potions = 0, tips = 0, pets = {}, hats = {}, claimed = {}, equipped = "", bound = "", note = "", isNew = true },
	maxBytes = 100_000,
})

function Data.newPet(): Pet
	return { id = game:GetService("HttpService"):GenerateGUID(false), level = 1 }
end

function Data.find(data: any, id: unknown): number?
	for index, pet in data.pets do
		if pet.id == id then
			return index
		end
	end
	return nil
end

-- Removes and returns a pet, unless it is missing, equipped or bound to its first owner.
function Data.take(data: any, id: unknown): Pet?
	local index = id ~= data.bound and Data.find(data, id)
	return if index and id ~= data.equipped then table.remove(data.pets, index) else nil
end

function Data.isCount(value: any): boolean
	return type(value) == "number" and value >= 0 and value % 1 == 0
end

-- Creates a RemoteEvent, whose handler runs only for players with a profile.
function Data.on(name: string, handler: (player: Player, profile: any, ...any) -> ()): RemoteEvent
	local remote = Instance.new("RemoteEvent")
	remote.Name = name
	remote.Parent = game:GetService("ReplicatedStorage")
	remote.OnServerEvent:Connect(function(player: Player, ...: any)
		local profile = Data.driver:profileOf(player)
		if profile then
			handler(player, profile, ...)
		end
	end)
	return remote
end

Data.driver:observe(function(_: Player, profile: any)
	profile:edit(function(data: any)
		if data.isNew then
			data.isNew = false
			data.coins += Data.START_COINS
			for _ = 1, Data.START_PETS do
				table.insert(data.pets, Data.newPet())
			end
			data.bound = data.pets[1].id
		end
	end)
end)
Data.driver:attach()

return Data
