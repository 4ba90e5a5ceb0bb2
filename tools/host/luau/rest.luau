-- Returns the specs of a module that `npm run test:rest` omits because `npm test` has run them.

local quick = import("quick")

type Spec = { name: string, callback: () -> () }

-- The names of the short specs that `npm test` could not run without the build of an earlier release.
-- A name can contain a newline, so they are joined with the ASCII record separator.
local deferred: { string } = string.split(hostArgument("deferred"), "\30")

return function(specs: { Spec }): { Spec }
	local long: { Spec } = quick(specs)
	local done: { Spec } = {}
	for _, spec in specs do
		if not table.find(long, spec) and not table.find(deferred, spec.name) then
			table.insert(done, spec)
		end
	end
	return done
end
