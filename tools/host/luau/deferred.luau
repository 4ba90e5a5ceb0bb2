-- Returns the specs of a module that a second pass omits: all except those that lacked the build of an earlier release.

type Spec = { name: string, callback: () -> () }

-- A name can contain a newline, so the names are joined with the ASCII record separator.
local deferred: { string } = string.split(hostArgument("deferred"), "\30")

return function(specs: { Spec }): { Spec }
	local done: { Spec } = {}
	for _, spec in specs do
		if not table.find(deferred, spec.name) then
			table.insert(done, spec)
		end
	end
	return done
end
