-- Which specs of a module `npm test` and `npm run test:quick` leave out.

-- In the title of an `it` or a `describe`: each of its specs takes long.
local LONG = "[long]"
-- The same for specs that only `npm run test:all` runs.
local FULL = "[full]"
-- So many cases of a loop all run. Of more, only the middle one does.
local FEW = 3

type Spec = { name: string, callback: () -> () }

return function(specs: { Spec }): { Spec }
	local leftOut = {}
	-- The cases of an enumeration are those that one `it` makes in a loop: their functions begin at the same line.
	local enumerations: { [string]: { Spec } } = {}
	for _, spec in specs do
		if string.find(spec.name, LONG, 1, true) or string.find(spec.name, FULL, 1, true) then
			table.insert(leftOut, spec)
		else
			local origin = table.concat({ debug.info(spec.callback, "sl") }, ":")
			enumerations[origin] = enumerations[origin] or {}
			table.insert(enumerations[origin], spec)
		end
	end
	for _, cases in enumerations do
		for index, case in cases do
			-- At the first and the last step of a commit, little can go wrong.
			if #cases > FEW and index ~= (#cases + 1) // 2 then
				table.insert(leftOut, case)
			end
		end
	end
	return leftOut
end
