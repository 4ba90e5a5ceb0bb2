-- Converts the arguments of an emulated method as the engine does, so that each method handles only one form.

local api = import("api")
local define = import("values/define")

type Method = (...any) -> ...any

-- Returns a User's id, or the enum item with this name or number. Any other value is left for the method to reject.
local function cast(typeName: string, value: any): any
	if typeName == "User" then
		return if define.typeof(value) == "User" then value.Id else value
	elseif type(value) == "string" or type(value) == "number" then
		return import("values/stored").decode(typeName, value) or value
	end
	return value
end

-- Wraps `method`, which takes its object first, as the member `name` of a class.
return function(className: string, name: string, method: Method): Method
	local listed = api.memberOf(className, name)
	local casts = listed and (api.class(listed.owner).casts or {})[name]
	if casts == nil then
		return method
	end
	return function(self: any, ...: any): ...any
		local args = table.pack(...)
		for _, each in casts do
			args[each.position] = cast(each.type, args[each.position])
		end
		return method(self, table.unpack(args, 1, args.n))
	end
end
