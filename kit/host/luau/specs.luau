-- Runs the TestEZ specs of a place, one module at a time, and reports each spec by its full name.

local encode = import("json")
local notices = import("notices")
local newSpecRunner = import("specRunner")
local threads = import("threads")

local function emit(event)
	hostEmit(encode(event))
end

notices.isEnabled = true

local runner = newSpecRunner({
	place = hostTree(1)(),
	compile = function(index, chunkName, names)
		return hostCompile(1, index, chunkName, names)
	end,
	globals = if hostArgument("globals") == "" then {} else import(hostArgument("globals")),
	kit = tonumber(hostArgument("kit")),
	leavesOut = if hostArgument("leavesOut") == "" then nil else import(hostArgument("leavesOut")),
	emit = emit,
})
emit({ type = "specs", paths = runner.paths, testez = runner.hasTestez })

while runner.hasTestez do
	local path = hostNext()
	if path == "" then
		break
	end
	local success, results = pcall(runner.run, path)
	if not success then
		results = { { name = "(running the module)", status = "failed", message = threads.describe(results), trace = "" } }
	end
	notices.flush(function(notice)
		emit({ type = "notice", notice = notice })
	end)
	emit({ type = "done", path = path, results = results, needs = runner.needsOf(path) })
end
emit({ type = "end" })
