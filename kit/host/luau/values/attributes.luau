-- Reads the binary `AttributesSerialize` of a place file. rbx-dom specifies the format in docs/attributes.md.

local stored = import("values/stored")
local types = import("datatypes")
local Enum = import("values/enums")

-- Types of a fixed size, by id: the name, and the format for `string.unpack`.
local FIXED = {
	[0x02] = { "string", "s4" },
	[0x04] = { "number", "i4" },
	[0x05] = { "number", "f" },
	[0x06] = { "number", "d" },
	[0x09] = { "UDim", "fi4" },
	[0x0a] = { "UDim2", "fi4fi4" },
	[0x0e] = { "BrickColor", "I4" },
	[0x0f] = { "Color3", "fff" },
	[0x10] = { "Vector2", "ff" },
	[0x11] = { "Vector3", "fff" },
	[0x1b] = { "NumberRange", "ff" },
	[0x1c] = { "Rect", "ffff" },
}
local BOOLEAN, CFRAME, ENUM_ITEM, NUMBER_SEQUENCE, COLOR_SEQUENCE, FONT = 0x03, 0x14, 0x15, 0x17, 0x19, 0x21

local function normal(id: number): vector
	return types.Vector3.FromNormalId(Enum.NormalId:FromValue(id))
end

local function readValue(id: number, read: (format: string) -> ...any): any
	if FIXED[id] then
		local parts = { read(FIXED[id][2]) }
		return stored.decode(FIXED[id][1], if #parts == 1 then parts[1] else parts)
	elseif id == BOOLEAN then
		return read("B") ~= 0
	elseif id == CFRAME then
		local x, y, z, rotation = read("fffB")
		if rotation == 0 then
			return types.CFrame.new(x, y, z, read("fffffffff"))
		end
		-- A rotation along the axes is stored as the faces that X and Y point to.
		return types.CFrame.fromMatrix(vector.create(x, y, z), normal((rotation - 1) // 6), normal((rotation - 1) % 6))
	elseif id == ENUM_ITEM then
		local name, value = read("s4I4")
		return stored.decode(`Enum.{name}`, value)
	elseif id == FONT then
		local weight, style, family = read("I2Bs4s4")
		return stored.decode("Font", { family, weight, style })
	elseif id == NUMBER_SEQUENCE or id == COLOR_SEQUENCE then
		local parts = {}
		for _ = 1, read("I4") do
			local envelope = read("f")
			for _ = 1, if id == NUMBER_SEQUENCE then 2 else 4 do
				table.insert(parts, (read("f")))
			end
			table.insert(parts, envelope)
		end
		return stored.decode(if id == NUMBER_SEQUENCE then "NumberSequence" else "ColorSequence", parts)
	end
	error(`The place has an attribute of a type that the kit cannot read (id {id}). Remove it, and please report it.`, 0)
end

return function(bytes: string): { [string]: any }
	local at = 1
	local function read(format: string): ...any
		local values = { string.unpack(`<{format}`, bytes, at) }
		at = table.remove(values)
		return table.unpack(values)
	end
	local attributes = {}
	for _ = 1, read("I4") do
		local name, id = read("s4B")
		attributes[name] = readValue(id, read)
	end
	return attributes
end
