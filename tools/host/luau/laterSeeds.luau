-- Returns the fixed seeds of a module that only `npm run test:all` plays. It goes by their titles.

local TITLE = "games with random faults keep every rule, seed"
-- How many seeds of each file `npm test` and `npm run test:rest` play between them.
local FIRST = 15

type Spec = { name: string, callback: () -> () }

return function(specs: { Spec }): { Spec }
	local later: { Spec } = {}
	local count = 0
	for _, spec in specs do
		if string.find(spec.name, TITLE, 1, true) then
			count += 1
			if count > FIRST then
				table.insert(later, spec)
			end
		end
	end
	return later
end
