-- A server on which the game's code can hit Roblox's script timeout.
local Kit = require("@baton-kit")

local STOPPED = "the loop was stopped"

local looping = {}

function looping.newCloud()
	local cloud = Kit.Cloud.new()
	cloud:expectError(STOPPED)
	cloud:expectError("a script timeout interrupted this call")
	-- Each of these warnings blames the loop, which the specs cause on purpose.
	cloud:expectWarning("script timeout")
	return cloud
end

-- Returns a scene whose `loop` stands for an endless loop. After a timeout, Roblox throws at each call in the threads
-- that have resumed the looping one, and in those that were deferred before.
function looping.startServer(cloud)
	local scene = { loops = 0 }
	local isExhausted = false
	local function check(...)
		assert(not isExhausted, STOPPED)
		return ...
	end
	local function exhaustible(call)
		return function(...)
			return check(call(check(...)))
		end
	end
	local tasks = {}
	for _, name in { "spawn", "delay", "wait", "cancel" } do
		tasks[name] = exhaustible(function(...)
			return scene.task[name](...)
		end)
	end
	function tasks.defer(target, ...)
		return scene.task.defer(if type(target) == "function" then exhaustible(target) else target, ...)
	end
	scene.server = cloud:startServer({
		scripts = false,
		globals = {
			pcall = exhaustible(pcall),
			coroutine = { resume = exhaustible(coroutine.resume), yield = exhaustible(coroutine.yield) },
			task = tasks,
		},
	})
	scene.task = scene.server.server.platform.task
	scene.Baton = scene.server:require("ServerScriptService/Baton")
	function scene.loop()
		scene.task.defer(function()
			isExhausted = false
		end)
		isExhausted = true
		scene.loops += 1
		error(STOPPED)
	end
	return scene
end

return looping
