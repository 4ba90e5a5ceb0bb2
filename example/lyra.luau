-- An import format for Lyra's records. import-formats.md has the steps and limits.

local Baton = require(game:GetService("ServerScriptService").Baton)

local NAME = "PlayerData" -- As in createPlayerStore.
local steps: { any } = {} -- Your migrationSteps.

local function applyChange(saved: any, change: any)
	local parent: any, key: any = saved, "committedData"
	for name in string.gmatch(change.path, "/([^/]*)") do
		parent = parent[key]
		local index = tonumber(name)
		key = if index and #parent > 0 then index + 1 else (name :: any):gsub("~1", "/"):gsub("~0", "~")
	end
	if key == "-" and type((next(parent))) ~= "string" then
		table.insert(parent, change.value)
	elseif type(key) == "number" and change.op ~= "replace" then
		assert(change.op == "remove", "unexpected patch")
		table.remove(parent, key)
	else
		parent[key] = change.value
	end
end

local lyra: Baton.LegacyFormat<any> = {
	library = "Lyra",
	find = function(userId, dataStores)
		local record = dataStores:GetDataStore(`lyra/records/{NAME}`):GetAsync(tostring(userId))
		local txId = record and record.file.data and record.file.data.txId
		-- Only an uncommitted transaction has an entry.
		local committed = txId and dataStores:GetDataStore(`lyra/tx/{NAME}`):GetAsync(txId) == nil
		return record and { record = record, committed = committed }
	end,
	read = function(found: any): Baton.LegacyRecord<any>?
		local saved = assert(found.record.file.data, "sharded record")
		if found.committed then
			for _, change in saved.txPatch do
				applyChange(saved, change)
			end
		end
		local data = saved.committedData
		for _, step in steps do
			if not table.find(found.record.appliedMigrations, step.name) then
				data = step.apply(data)
			end
		end
		return { data = data }
	end,
}

return lyra
