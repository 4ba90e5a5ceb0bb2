-- Plays one part of the benchmark, which comes with the test place.

local encode = import("json")
local servers = import("servers")

local function emit(event)
	hostEmit(encode(event))
end

local total = 0
local lastWall = 0
local lastCpu = 0

-- Seconds of work. By os.clock between two calls, or by the process's CPU time where that is less: then the machine gave
-- the time to somebody else. Asking for the latter takes longer than what is measured, so it lies outside of the former.
local function cpuClock()
	local wall = os.clock()
	local cpu = hostCpuMicros() / 1e6
	total += math.max(0, math.min(wall - lastWall, cpu - lastCpu))
	lastCpu = cpu
	lastWall = os.clock()
	return total
end

-- More than any part of the benchmark has in use at once, in bytes.
local MEMORY = 400e6

-- Uses memory and gives it back. Its first use takes longer, which the library that is measured first would have to pay.
local function warmMemory()
	local kilobytes = gcinfo()
	buffer.create(MEMORY)
	-- The garbage collector works while something is allocated.
	while gcinfo() > kilobytes + MEMORY / 2048 do
		table.create(64)
	end
end

local function log(text)
	emit({ type = "log", text = text })
end

-- Returns a `require` for a new copy of Baton: that of a release, or else today's.
local function newBuild(release: string?)
	local model = servers.library(1, log)
	local runtime = model.require(model.find("ReplicatedStorage", "include", "RuntimeLib"))
	local top = model.find("ServerScriptService", "Baton")
	local root = if release then model.find("ReplicatedStorage", "include", "released", release, "src") else top.src
	return function(...)
		-- A release is compiled as a package, whose modules get their runtime from the importer.
		return runtime.import(top, root, ...)
	end
end

local load = servers.load(1, log)
local bench = load("bench")

emit({ type = "benchTable", rows = bench.rows, libraries = bench.columnsOf(hostArgument("part")) })
if hostArgument("part") == "cpu" or hostArgument("part") == "busy" or hostArgument("part") == "growth" then
	warmMemory()
end
local options = {
	part = hostArgument("part"),
	profile = hostArgument("profile"),
	seed = tonumber(hostArgument("seed")) or 1,
	crashes = tonumber(hostArgument("crashes")),
	cpuClock = cpuClock,
	boot = function(server, ...)
		-- The host's `typeof` takes several times as long as Luau's own, and Lapis calls it for every value that it freezes.
		local model = servers.model(1, server, server.platform.warn, nil, nil, { typeof = typeof })
		return model.require(model.find("ServerScriptService", "Baton", ...))
	end,
}
if options.part == "workloads" then
	local job: string = hostNext()
	while job ~= "" do
		emit({ type = "workload", result = load("bench", "workloads").playJob(job, options.boot, cpuClock) })
		job = hostNext()
	end
elseif options.part == "growth" then
	local growth = load("bench", "growth")
	growth.compareWithRelease(hostArgument("release"), newBuild, cpuClock, function(row)
		emit({ type = "compared", row = row })
	end)
	growth.compareOddItems(newBuild(), cpuClock, function(row)
		emit({ type = "scanned", row = row })
	end)
	growth.measureGrowth(newBuild(), cpuClock, function(row)
		emit({ type = "grown", row = row })
	end)
else
	bench.play(options, function(cell)
		emit({ type = "benchCell", cell = cell })
	end)
end
emit({ type = "end" })
