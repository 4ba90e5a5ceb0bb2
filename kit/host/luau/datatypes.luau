-- The globals that construct data types, by name. Each loads its file when it is first indexed.

local api = import("api")

local FILES = {
	vectors = { "Vector2", "Vector2int16", "Vector3", "Vector3int16" },
	capabilities = { "SecurityCapabilities" },
	cframe = { "CFrame" },
	colors = { "BrickColor", "Color3" },
	dateTime = { "DateTime" },
	gui = { "Content", "Font", "Rect", "UDim", "UDim2" },
	sequences = { "ColorSequence", "ColorSequenceKeypoint", "NumberRange", "NumberSequence", "NumberSequenceKeypoint" },
	user = { "User" },
	records = {
		"Axes", "Faces", "OverlapParams", "PathWaypoint", "PhysicalProperties", "Ray", "RaycastParams", "Region3",
		"Region3int16", "TweenInfo",
	},
}

local datatypes: { [string]: any } = {}
for file, names in FILES do
	for _, name in names do
		datatypes[name] = setmetatable({}, {
			__index = function(library: any, key: string): any
				local member = import(`values/{file}`)[name][key]
				if member == nil and api.isListed and table.find(api.get("libraries")[name], key) then
					member = api.missing(`{name}.{key}`, name, key)
				end
				library[key] = member
				return member
			end,
		})
	end
end

-- `vector.create` makes a Vector3, too. The file replaces this function.
hostSetFrozen(getmetatable(vector.zero), "__index", function(value: vector, key: any): any
	import("values/vectors")
	return value[key]
end)

return datatypes
