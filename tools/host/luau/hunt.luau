-- Runs specs and seeds of the random search on faulty code: one job after the other, each with the modules of the place
-- as new. tools/mutate/play.ts writes the jobs and hears how they end.

local encode = import("json")
local newSpecRunner = import("specRunner")
local threads = import("threads")

local SOURCES = "ServerScriptService/Baton/"

local place = hostTree(1)()
local indexes = {}
do
	local paths = {}
	for index, item in ipairs(place) do
		paths[index] = if item.parent > 0 then `{paths[item.parent]}/{item.name}` else item.name
		indexes[paths[index]] = index
	end
end

-- What is the same in every job is compiled once: a chunk that is called again makes fresh functions and state.
local compiled = {}

local function compilerOf(variant: number, changed: number?)
	return function(index, chunkName, names)
		if index == changed then
			return hostCompile(variant, index, chunkName, names)
		end
		local id = `{index} {names}`
		compiled[id] = compiled[id] or hostCompile(1, index, chunkName, names)
		return compiled[id]
	end
end

local function emit(event)
	if event.type ~= "log" then
		hostEmit(encode(event))
	end
end

local function play(job)
	local lines = string.split(job, "\n")
	local variant, changed, rule, seconds, seeds, firstSeed, lifetimes = table.unpack(string.split(lines[1], "\t"))
	local began = os.clock()
	local limit = tonumber(seconds)
	local hasFailed = false
	local chosen = {}
	local reached = {}

	local globals = table.clone(import("extras"))
	function globals.__BATON_REACHED(mark: number)
		reached[mark] = true
	end

	local runner = newSpecRunner({
		place = place,
		compile = compilerOf(tonumber(variant), indexes[changed]),
		globals = globals,
		chooses = function(name)
			if limit then
				return os.clock() - began < limit
			end
			return not hasFailed and (next(chosen) == nil or chosen[name] == true)
		end,
		emit = function(event)
			if event.type == "spec" then
				table.clear(reached)
			elseif event.type == "ran" then
				hasFailed = hasFailed or event.result.status == "failed"
				event.reached = {}
				for mark in pairs(reached) do
					table.insert(event.reached, mark)
				end
			end
			emit(event)
		end,
	})
	if rule ~= "" then
		runner.load(`{SOURCES}test/mutants`).breakRule(rule, function(path)
			return runner.load(SOURCES .. path)
		end)
	end

	for index = 2, #lines do
		local names = string.split(lines[index], "\t")
		local path = table.remove(names, 1)
		table.clear(chosen)
		for _, name in ipairs(names) do
			chosen[name] = true
		end
		for _, result in ipairs(runner.run(path)) do
			-- A spec that failed was told already; a module can fail besides.
			if result.status == "failed" and not hasFailed then
				hasFailed = true
				emit({ type = "ran", result = result, reached = {} })
			end
		end
		if hasFailed then
			return
		end
	end

	local function playSeed(seed: number): any
		if lifetimes == "true" then
			return runner.load(`{SOURCES}test/simulation/lifetimes/lifeSeed`).playLife(seed, globals.__BATON_BOOT)
		end
		return runner.load(`{SOURCES}test/simulation/runSeed`).playSeed(seed)
	end

	for seed = tonumber(firstSeed), tonumber(seeds) do
		emit({ type = "playingSeed", seed = seed })
		local success, report = pcall(playSeed, seed)
		local failure = if success then report.failure else threads.describe(report)
		if failure ~= nil then
			emit({ type = "seed", seed = seed, failure = failure })
			return
		end
	end
end

while true do
	local job = hostNext()
	if job == "" then
		break
	end
	local success, problem = pcall(play, job)
	emit({ type = "played", problem = if success then nil else threads.describe(problem) })
end
emit({ type = "end" })
