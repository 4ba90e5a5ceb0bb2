--!strict
-- Roblox's habits and values, fill and views for everybody. Luau's type checkers accept each line, but for those that end with
-- "refused" behind two dashes.

local Baton = require("./Baton")
local BatonClient = require("./BatonClient")

type Pet = { level: number?, color: string }
type Data = { coins: number, pets: { Pet } }

local defaults: Data = { coins = 0, pets = {} }
local playerData = Baton.DataDriver.new({
	name = "PlayerData",
	defaults = defaults,
	fill = function(data: Data)
		for _, pet in data.pets do
			pet.level = pet.level or 1
		end
	end,
	importLegacy = Baton.fromDataStore2("Main", function(value)
		return value :: Data
	end, { scope = "moved" }),
})

local connection = playerData.onReady:Connect(function(player, profile)
	print(player.Name, profile.data.coins + 1)
	print(profile.data.gems) -- refused
end)
print(connection.Connected)
connection:Disconnect()
playerData.onReady:Once(function() end):Disconnect()
local player, profile = playerData.onReady:Wait()
print(player.UserId + profile.data.coins)
print(profile.data.gems) -- refused

profile.onChanged:connect(function() end):Destroy()
local event: Baton.BatonSignal<Data, Data> = profile.onChanged
local connections: { Baton.BatonConnection } = { connection }
table.insert(connections, event:connect(function() end))

local stop = playerData:observe(function(_, own)
	print(own.data.gems) -- refused
	return function()
		own:increment("coins", 1)
	end
end)
playerData:observe(function(_, own)
	print(own.data.coins)
end)
playerData:observe(5) -- refused
stop()

local text: string = Baton.toStored({ UnixTimestampMillis = 0 })
Baton.toStored(5) -- refused
print(Baton.fromStored(text).X, BatonClient.fromStored(text).X)
Baton.fromStored(5) -- refused

local function pick(data: Data)
	return { pets = data.pets }
end
Baton.replicate(playerData, pick, { name = "Pets", to = "everybody" })
Baton.replicate(playerData, pick, { name = "Pets", to = "friends" }) -- refused
Baton.replicate(playerData, function(data: Data, owner)
	return { coins = data.coins, name = owner.Name }
end, { withPlayer = true })
Baton.replicate(playerData, pick, { withPlayer = "yes" }) -- refused

Baton.receipts(playerData, {}, {
	onGranted = function(buyer, receipt)
		print(buyer.Name, receipt.PurchaseId)
	end,
})
Baton.receipts(playerData, {}, { onGranted = 5 }) -- refused
Baton.DataDriver.new({ name = "Old", defaults = defaults, shareWith = "ProfileStore", migrateShared = false })

Baton.onWarning:Connect(function(warning)
	print(warning.code:upper(), warning.severity == "error", warning.key)
	print(warning.text) -- refused
end)
Baton.onMetric:Connect(function(name, value, tags)
	print(name:upper(), value + 1, tags.store)
end)
Baton.onMetric:Connect(5) -- refused
print(Baton.health().unprotectedSeconds + 1)
print(Baton.health().http) -- refused

local all: BatonClient.Replicas<Data> = BatonClient.replicas("Pets")
all:of(player):observe(function(data)
	print(data.pets[1].color)
	print(data.gems) -- refused
end)
all:of(5) -- refused
