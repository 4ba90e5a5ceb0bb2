--!strict
-- Games on ProfileStore and ProfileService. Luau's type checkers accept each line, but for those that end with "refused".

local Baton = require("./Baton")

type Data = { coins: number }
local template: Data = { coins = 0 }

local store = Baton.ProfileStore.New("Players", template)
local profile: Baton.StoreProfile<Data>? = store.Mock:StartSessionAsync("1", { Steal = false })
if profile then
	profile.Data.coins += 1
	profile.Data.coins = "many" -- refused
	profile.RobloxMetaData = { rank = 1 }
	profile.OnSessionEnd:Connect(function() end)
	profile.OnAfterSave:Connect(function(saved: Data) end)
	profile:MessageHandler(function(message, processed)
		print(message.coins)
		processed()
	end)
	profile:Release() -- refused
end
store:StartSessionAsync("1"):EndSession() -- refused
store.OnEscrow:Connect(function(changed)
	changed.Data.coins += 1
end)

local old = Baton.ProfileService.GetProfileStore("Players", template):LoadProfileAsync("1", "ForceLoad")
if old then
	old.Data.coins = "many" -- refused
	old:SetMetaTag("version", 2)
	old:ListenToRelease(function() end)
	for _, update in old.GlobalUpdates:GetActiveUpdates() do
		old.GlobalUpdates:LockActiveUpdate(update[1])
	end
end

-- The type names of the originals.
local ProfileStore = require("./ProfileStore")
local ProfileService = require("./ProfileService")

local named: ProfileStore.ProfileStore<Data> = ProfileStore.New("Players", template)
local versions: ProfileStore.VersionQuery<Data> = named:VersionQuery("1")
local version: ProfileStore.Profile<Data>? = versions:NextAsync()
if version then
	version.Data.coins = "many" -- refused
end
local loaded: ProfileService.Profile<Data>? = ProfileService.GetProfileStore("Players", template):LoadProfileAsync("1")
if loaded then
	loaded.MetaTagsUpdated:Connect(function(tags: { [string]: any }) end)
	loaded.Data.coins = "many" -- refused
end

Baton.ProfileStore.SetConstant("LOG_STORE", "dataStore")
Baton.ProfileService.SetConstant("AUTO_SAVE_PERIOD", 30)
local _setPeriod: (name: "AUTO_SAVE_PERIOD", value: number) -> () = Baton.ProfileStore.SetConstant
pcall(Baton.ProfileStore.SetConstant, "AUTO_SAVE_PERIOD" :: "AUTO_SAVE_PERIOD", 30)
Baton.ProfileStore.SetConstant("LOG_STORE", "disk") -- refused
