-- RBXScriptSignal and RBXScriptConnection.

local api = import("api")
local define = import("values/define")

type Callback = (...any) -> ...any
type Spawn = (Callback | thread, ...any) -> ...any

local signals = {}

local connectionType = define.type("RBXScriptConnection")
function connectionType.getters.Connected(self: any): boolean
	return self.link.disconnect ~= nil
end
function connectionType.methods.Disconnect(self: any)
	local disconnect = self.link.disconnect
	self.link.disconnect = nil
	if disconnect then
		disconnect()
	end
end

function signals.connection(disconnect: () -> ()): any
	return connectionType.make({ link = { disconnect = disconnect } })
end

local signalType = define.type("RBXScriptSignal")
local methods = signalType.methods
function methods.Connect(self: any, callback: Callback): any
	if type(callback) ~= "function" then
		api.raise("Attempt to connect failed: Passed value is not a function")
	end
	return self.subscribe(callback)
end
methods.ConnectParallel = methods.Connect
function methods.Once(self: any, callback: Callback): any
	local connection
	connection = self.subscribe(function(...: any)
		connection:Disconnect()
		callback(...)
	end)
	return connection
end
function methods.Wait(self: any): ...any
	local thread = coroutine.running()
	self:Once(function(...: any)
		if coroutine.status(thread) == "suspended" then
			self.spawn(thread, ...)
		end
	end)
	return coroutine.yield()
end

-- A signal whose handlers `subscribe` takes; it returns their connection.
function signals.from(spawn: Spawn, subscribe: (Callback) -> any, wait: Callback?): any
	return signalType.make({ spawn = spawn, subscribe = subscribe, Wait = wait })
end

-- A connection of the emulated cloud, as scripts see it.
function signals.wrapConnection(inner: any): any
	return signals.connection(function()
		inner:Disconnect()
	end)
end

-- A signal of the emulated cloud, as scripts see it. `convert` gives its arguments the engine's types.
function signals.wrap(spawn: Spawn, inner: any, convert: Callback?): any
	return signals.from(spawn, function(callback)
		local function converted(...: any)
			callback(convert(...))
		end
		return signals.wrapConnection(inner:Connect(if convert then converted else callback))
	end)
end

-- A signal, how to fire it, and how to disconnect all its handlers. Each handler runs in its own thread; with
-- the `runner` of an emulated server, in one of the script that connected it.
function signals.new(spawn: Spawn, runner: any, order: string?, onConnect: ((Callback) -> ())?): (any, Callback, () -> ())
	local handlers = {}
	local signal = signals.from(spawn, function(callback)
		if onConnect then
			onConnect(callback)
		end
		local entry = { callback = callback, owner = runner and runner:currentScript() }
		entry.connection = signals.connection(function()
			table.remove(handlers, table.find(handlers, entry))
		end)
		table.insert(handlers, if order == "oldestFirst" then #handlers + 1 else 1, entry)
		return entry.connection
	end)
	local function fire(...: any)
		for _, entry in table.clone(handlers) do
			if not entry.connection.Connected then
				continue
			elseif entry.owner then
				runner:startIn(entry.owner, entry.callback, ...)
			else
				spawn(entry.callback, ...)
			end
		end
	end
	local function clear()
		for _, entry in table.clone(handlers) do
			entry.connection:Disconnect()
		end
	end
	return signal, fire, clear
end

return signals
