-- Delays the methods that yield on Roblox, for the option `slowCalls`.

local api = import("api")

type Method = (...any) -> ...any

-- The methods of these classes run the game's own callbacks, and make no request to Roblox.
local CALLBACK_CLASSES: { [string]: boolean } = { BindableFunction = true, RemoteFunction = true }

local slowByClass: { [string]: { [string]: boolean } } = {}

-- Returns the methods of a class that yield on Roblox, and caches them, because every method call asks.
local function slowMethodsOf(className: string): { [string]: boolean }
	local slow = {}
	for _, owner in api.lineage(className) do
		local class = api.class(owner)
		for name in class and class.yields or {} do
			slow[name] = not CALLBACK_CLASSES[owner]
		end
	end
	slowByClass[className] = slow
	return slow
end

-- Returns `method`, preceded by the world's delay if it needs one. `isSupplied` says that it came from `classes`.
return function(state: any, name: string, method: Method, isSupplied: boolean): Method
	-- The emulated cloud has its own latency, unless the game has replaced the method.
	local hasLatency = state.delegate and not isSupplied and not (state.replaced and state.replaced[name])
	if hasLatency or not (slowByClass[state.className] or slowMethodsOf(state.className))[name] then
		return method
	end
	return function(...: any): ...any
		state.world.delayMethod(`{state.className}:{name}`)
		return method(...)
	end
end
