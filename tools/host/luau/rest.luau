-- Returns the specs of a module that `npm run test:rest` omits: those that `npm test` has run, and those marked [full].

local quick = import("quick")

type Spec = { name: string, callback: () -> () }

return function(specs: { Spec }): { Spec }
	local slow: { Spec } = quick(specs)
	local omitted: { Spec } = {}
	for _, spec in specs do
		if not table.find(slow, spec) or string.find(spec.name, "[full]", 1, true) then
			table.insert(omitted, spec)
		end
	end
	return omitted
end
