-- SecurityCapabilities, a set of enum items. The kit sandboxes no script, so each has all capabilities.

local define = import("values/define")
local Enum = import("values/enums")

type Items = { [any]: boolean? }

local kind = define.type("SecurityCapabilities", { "text" })

local function make(items: Items): any
	local names = {}
	for item in items do
		table.insert(names, item.Name)
	end
	table.sort(names)
	return kind.make({ items = items, text = table.concat(names, " | ") })
end

-- Returns a copy of `items` in which each argument, an item or another set, is present or absent.
local function changed(items: Items, isPresent: boolean, ...: any): Items
	local copy = table.clone(items)
	for _, given in { ... } do
		for item in if define.typeof(given) == "SecurityCapabilities" then given.items else { [given] = true } do
			copy[item] = isPresent or nil
		end
	end
	return copy
end

function kind.methods.Add(self: any, ...: any): any
	return make(changed(self.items, true, ...))
end
function kind.methods.Remove(self: any, ...: any): any
	return make(changed(self.items, false, ...))
end
function kind.methods.Contains(self: any, ...: any): boolean
	return self:Add(...) == self
end

local SecurityCapabilities = {}
function SecurityCapabilities.new(...: any): any
	return make(changed({}, true, ...))
end
function SecurityCapabilities.fromCurrent(): any
	return SecurityCapabilities.new(table.unpack(Enum.SecurityCapability:GetEnumItems()))
end

return { SecurityCapabilities = SecurityCapabilities }
