-- Lets chaos delay the game's trades and transactions at the point where Baton would, by wrapping `Backpressure.wait`
-- of src/transaction/backpressure.ts. Other libraries have no such module, and are unaffected.

type Call = { lockedUntil: number?, isCancelled: () -> boolean }
type Delay = (isCancelled: () -> boolean) -> boolean

-- Call this for each module that a server has loaded.
return function(module: any, exports: any, delay: Delay)
	local isCandidate = module.Name == "backpressure" and module.Parent and module.Parent.Name == "transaction"
	local class = isCandidate and type(exports) == "table" and rawget(exports, "Backpressure")
	if not class then
		return
	end
	local wait = class.wait
	function class.wait(self: any, call: Call): string
		-- A call that holds lockless keys came through here before it locked them.
		if call.lockedUntil ~= nil or not delay(call.isCancelled) then
			return wait(self, call)
		end
		return if call.isCancelled() or wait(self, call) == "gaveUp" then "gaveUp" else "waited"
	end
end
