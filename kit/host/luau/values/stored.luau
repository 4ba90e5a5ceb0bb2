-- Values as place files and the API list store them: see `StoredValue` in kit/host/xmlValues.ts.

local api = import("api")
local types = import("datatypes")
local Enum = import("values/enums")

local stored = {}

local function flags(name: string, enum: string): (number) -> any
	return function(bits)
		local items = {}
		for _, item in Enum[enum]:GetEnumItems() do
			if bit32.btest(bits, 2 ^ item.Value) then
				table.insert(items, item)
			end
		end
		return types[name].new(table.unpack(items))
	end
end

local decoders: { [string]: (any) -> any } = { Axes = flags("Axes", "Axis"), Faces = flags("Faces", "NormalId") }

function decoders.BrickColor(number: number): any
	return types.BrickColor.new(number)
end
function decoders.Content(uri: string): any
	return types.Content.fromUri(uri)
end
-- Roblox does not document the bits that a place stores.
function decoders.SecurityCapabilities(): any
	return types.SecurityCapabilities.new()
end
function decoders.Ray(parts: { number }): any
	return types.Ray.new(types.Vector3.new(table.unpack(parts, 1, 3)), types.Vector3.new(table.unpack(parts, 4, 6)))
end
function decoders.Font(parts: { any }): any
	local weight = stored.decode("Enum.FontWeight", tonumber(parts[2]) or parts[2])
	return types.Font.new(parts[1] or "", weight, stored.decode("Enum.FontStyle", parts[3]))
end
function decoders.NumberSequence(parts: { number }): any
	local points = {}
	for at = 1, #parts, 3 do
		table.insert(points, types.NumberSequenceKeypoint.new(table.unpack(parts, at, at + 2)))
	end
	return types.NumberSequence.new(points)
end
function decoders.ColorSequence(parts: { number }): any
	local points = {}
	for at = 1, #parts, 5 do
		table.insert(points, types.ColorSequenceKeypoint.new(parts[at], types.Color3.new(table.unpack(parts, at + 1, at + 3))))
	end
	return types.ColorSequence.new(points)
end

local function enumOf(typeName: string): any
	local name = string.match(typeName, "^Enum%.(%w+)")
	return name and api.get(`enum {name}`) and Enum[name]
end

function stored.decode(typeName: string, value: any): any
	local name, enum = string.match(typeName, "^%w+"), enumOf(typeName)
	if enum then
		return enum:FromValue(value) or enum:FromName(value)
	elseif decoders[name] then
		return decoders[name](value)
	elseif type(value) == "table" then
		return types[name] and types[name].new(table.unpack(value))
	end
	return value
end

local ZEROS = {
	number = 0, boolean = false, string = "", ContentId = "", Content = "", BrickColor = 1,
	CFrame = {}, Color3 = {}, Rect = {}, SecurityCapabilities = 0, UDim = {}, UDim2 = {}, Vector2 = {}, Vector3 = {},
}

-- The value of a property that has no listed default; nil if its type has no neutral value.
function stored.zero(typeName: string): any
	local enum = enumOf(typeName)
	if enum then
		return enum:GetEnumItems()[1]
	end
	return if ZEROS[typeName] == nil then nil else stored.decode(typeName, ZEROS[typeName])
end

return stored
