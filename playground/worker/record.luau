-- Records cases of the story for a viewer: tells which there are, and returns the function that records one, or plays it
-- with other libraries beside Baton.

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

local described = {}
for _, case in ipairs(cases) do
	table.insert(described, { id = case.id, group = case.group, title = case.title, promised = case.promised })
end
emit({ type = "cases", cases = described })

-- What a game on another library loads its modules with.
local function boot(server, ...)
	local model = servers.model(1, server, server.platform.warn)
	return model.require(model.find("ServerScriptService", "Baton", ...))
end

local function playBeside(id: string)
	local options = {
		id = id,
		profile = hostArgument("profile"),
		seed = tonumber(hostArgument("seed")),
		mishaps = hostArgument("mishaps"),
		boot = boot,
	}
	load("bench", "peers", "beside").playBeside(options, function(played)
		emit({ type = "beside", played = played })
	end)
end

-- Records the case of that id, or plays it with every library.
return function(id: string)
	local success, problem = pcall(function()
		if hostArgument("what") == "beside" then
			return playBeside(id)
		end
		for _, case in ipairs(cases) do
			if case.id == id then
				local recording = case.record(hostArgument("profile"), tonumber(hostArgument("seed")), hostArgument("mishaps"))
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
