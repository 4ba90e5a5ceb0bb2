-- Returns the function that records a case for the page, or plays it with the other libraries.

local encode = import("json")
local servers = import("servers")
local threads = import("threads")

local function emit(event)
	hostEmit(encode(event))
end

local load = servers.load(1, function(text)
	emit({ type = "log", text = text })
end)
local cases = load("scenarios", "cases").cases

-- What a game on another library loads its modules with.
local function boot(server, ...)
	local model = servers.model(1, server, server.platform.warn)
	return model.require(model.find("ServerScriptService", "Baton", ...))
end

local function playBeside(id: string, mishaps: string)
	local options = {
		id = id,
		profile = hostArgument("profile"),
		seed = tonumber(hostArgument("seed")),
		mishaps = mishaps,
		boot = boot,
	}
	load("bench", "peers", "beside").playBeside(options, function(played)
		emit({ type = "beside", played = played })
	end)
end

-- Records the case of that id, or plays it with the other libraries.
return function(id: string, mishaps: string)
	local success, problem = pcall(function()
		if hostArgument("what") == "beside" then
			return playBeside(id, mishaps)
		end
		for _, case in ipairs(cases) do
			if case.id == id then
				local recording = case.record(hostArgument("profile"), tonumber(hostArgument("seed")), mishaps)
				emit({ type = "recorded", recording = recording })
				return
			end
		end
		error(`there is no case "{id}"`, 0)
	end)
	if not success then
		emit({ type = "unrecorded", problem = threads.describe(problem) })
	end
end
