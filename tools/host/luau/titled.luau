-- Returns the specs of a module that `npm test -- --title` omits: those whose full title lacks the text.

-- Only whole words match, so that rule T5.1 does not select T5.10.
local text: string = string.gsub(string.lower(hostArgument("title")), "%p", "%%%0")
local pattern: string = `%W{text}%W`

type Spec = { name: string, callback: () -> () }

return function(specs: { Spec }): { Spec }
	local omitted: { Spec } = {}
	for _, spec in specs do
		if not string.find(` {string.lower(spec.name)} `, pattern) then
			table.insert(omitted, spec)
		end
	end
	return omitted
end
