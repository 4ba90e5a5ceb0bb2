-- The data of the game around example/trade-window. Players start close to the capacity, so that trades reach it.

local pets = { START = 48, CAPACITY = 50, PRICE = 10 }
pets.DEFAULTS = { coins = 100, pets = {}, equipped = "", history = {}, isNew = true }

function pets.welcome(player: Player, data: any)
	for number = 1, if data.isNew then pets.START else 0 do
		data.pets[`{player.Name}{number}`] = "Cat"
	end
	data.isNew = false
end

function pets.idsOf(owner: { pets: { [string]: string } }): { string }
	local ids = {}
	for id in owner.pets do
		table.insert(ids, id)
	end
	table.sort(ids)
	return ids
end

return pets
