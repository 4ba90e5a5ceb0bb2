-- Plays the cases of the story, which come with the test place, in one latency profile ("" only lists them).

local encode = import("json")
local newDataModel = import("dataModel")
local newScheduler = import("scheduler")
local threads = import("threads")

local profile = hostArgument("profile")
local only = hostArgument("only")
local seed = tonumber(hostArgument("seed")) or 1

local function emit(event)
	hostEmit(encode(event))
end

local scheduler = newScheduler(function(_, message)
	error(message, 0)
end)
local function log(text)
	emit({ type = "log", text = text })
end
local model = newDataModel({
	place = hostTree(1)(),
	compile = function(index, chunkName, names)
		return hostCompile(1, index, chunkName, names)
	end,
	task = scheduler.task,
	clock = os.clock,
	time = os.time,
	print = log,
	warn = log,
	isStudio = true,
})

local module = model.find("ServerScriptService", "Baton", "scenarios", "cases")
if module == nil or module.ClassName ~= "ModuleScript" then
	error("the test place has no scenarios: scenarios/cases/index.ts is missing", 0)
end

for _, case in ipairs(model.require(module).cases) do
	local described = { id = case.id, group = case.group, title = case.title, promised = case.promised }
	if profile == "" then
		emit({ type = "case", case = described })
	elseif only == "" or only == case.id then
		emit({ type = "playing", id = case.id })
		local trace
		local success, result = xpcall(function()
			return case.run(profile, seed)
		end, function(message)
			trace = threads.readable(debug.traceback(nil, 2))
			return message
		end)
		emit({
			type = "case",
			case = described,
			measured = if success then result.measured else nil,
			timeline = if success then result.timeline else nil,
			failure = if success then nil else `{threads.describe(result)}\n{trace}`,
		})
	end
end
emit({ type = "end" })
