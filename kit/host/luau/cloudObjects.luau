-- Makes an object of the emulated cloud, such as a DataStore, an instance. What the object lacks is then named by the API
-- list, and a spec can supply it.

local api = import("api")
local withCasts = import("arguments")
local instances = import("instances")
local memberOf = import("members")
local signals = import("signal")

-- A game's own stand-in, for which `isSupplied` is true, gets its arguments as the scripts passed them.
local function attach(state: any, object: any, isSupplied: boolean?)
	local results: { [any]: any } = setmetatable({}, { __mode = "kv" })
	local function wrap(className: string, result: any): any
		if type(result) ~= "table" then
			return result
		elseif className == "RBXScriptConnection" then
			return signals.wrapConnection(result)
		end
		local proxy = results[result]
		if proxy == nil then
			local made = instances.create(state.world, className, result.Name)
			attach(made, result, isSupplied)
			proxy, results[result] = made.proxy, made.proxy
		end
		return proxy
	end
	local earlier = state.delegate
	function state.delegate(key: string): any
		local value = object[key]
		if value == nil and earlier then
			return earlier(key)
		elseif type(value) ~= "function" then
			return value
		end
		local member = memberOf(state.className, key)
		local returnsObject = member and (member.type == "RBXScriptConnection" or api.class(member.type))
		local function method(_, ...: any): ...any
			if returnsObject then
				return wrap(member.type, object[key](object, ...))
			end
			return object[key](object, ...)
		end
		state.members[key] = if isSupplied then method else withCasts(state.className, key, method)
		return state.members[key]
	end
end

return attach
