local Data = require(script.Parent.Data)

Data.on("Equip", function(_: Player, profile: any, id: any)
	if Data.find(profile.data, id) then
		profile:set("equipped", id)
	end
end)

Data.on("Sell", function(_: Player, profile: any, ids: any)
	profile:edit(function(data: any)
		for _, id in ids do
			local pet = Data.take(data, id)
			data.coins += if pet then pet.level * Data.PET_PRICE else 0
		end
	end)
end)

Data.on("Merge", function(_: Player, profile: any, keptId: any, usedId: any)
	profile:edit(function(data: any)
		local kept = data.pets[Data.find(data, keptId) or 0]
		local used = kept and keptId ~= usedId and Data.take(data, usedId)
		if used then
			kept.level += used.level
		end
	end)
end)
