-- Runs a function as a thread on the virtual clock until it ends, and says how it ended.

-- Frames of the host and of TestEZ say nothing to the reader of a failure.
local function readable(trace: string): string
	local lines = {}
	for line in string.gmatch(trace, "[^\n]+") do
		if not string.find(line, "^host/") and not string.find(line, "@rbxts.testez", 1, true) then
			table.insert(lines, line)
		end
	end
	return table.concat(lines, "\n")
end

local function describe(message: any): string
	local success, text = pcall(tostring, message)
	return if success then text else `an error of type {type(message)} that tostring refuses`
end

local function drive(scheduler, callback)
	local outcome = nil
	local co = coroutine.create(function()
		local trace
		local success, message = xpcall(callback, function(raised)
			trace = debug.traceback(nil, 2)
			return raised
		end)
		if success then
			outcome = { success = true, value = message }
		else
			outcome = { success = false, message = describe(message), trace = readable(trace or "") }
		end
	end)
	scheduler.task.spawn(co)
	scheduler.run(function()
		return outcome ~= nil
	end)
	if outcome == nil then
		local gone = coroutine.status(co) == "dead"
		return {
			success = false,
			stuck = true,
			message = if gone
				then "The spec's thread was cancelled before it finished. Look for a task.cancel or coroutine.close of it."
				else "The spec yielded and was never resumed. Check that the event or thread that it waits for can occur.",
			trace = readable(debug.traceback(co)),
		}
	end
	return outcome
end

return { drive = drive, readable = readable, describe = describe }
