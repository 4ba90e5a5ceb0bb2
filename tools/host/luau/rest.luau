-- Returns the specs of a module that `npm run test:rest` omits: those that `npm test` has run, and the later seeds.

local laterSeeds = import("laterSeeds")
local quick = import("quick")

type Spec = { name: string, callback: () -> () }

return function(specs: { Spec }): { Spec }
	local long: { Spec } = quick(specs)
	local done: { Spec } = laterSeeds(specs)
	for _, spec in specs do
		if not table.find(long, spec) then
			table.insert(done, spec)
		end
	end
	return done
end
