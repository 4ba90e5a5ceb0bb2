-- Luau execution tasks on one emulated cloud. Place 1 has the cloud, and place 2 the tasks' input in ServerStorage. Each
-- piece of work is a chunk that gets `world` and `play`, and whose result is handed over.

local encode = import("json")
local servers = import("servers")

local TASK_SECONDS = 300

type End = { results: { any }?, error: { code: string, message: string }?, logs: { string } }

local World = servers.load(1, print)("kit", "cloud", "world").World
local world = World.new(hostChunk(`return {hostArgument("options")}`, "=options")())

-- Runs a script on a new server without players, which ends with it.
local function start(script: string, onEnd: (End) -> ())
	local server = world:startServer()
	local logs: { string } = {}
	local ending: End = { error = { code = "INTERNAL_ERROR", message = "the server has crashed" }, logs = logs }
	local model
	local serialization = {}
	function serialization.DeserializeInstancesAsync(_: any, _input: buffer): { any }
		return { model.find("ServerStorage", "Input") }
	end
	local function log(text: string)
		table.insert(logs, text)
	end
	model = servers.model(2, server, log, { SerializationService = serialization })
	local function finish(how: End)
		ending = how
		server:crash()
	end
	server:whenDead(function()
		table.move(server.warnings, 1, #server.warnings, #logs + 1, logs)
		onEnd(ending)
	end)
	world:after(TASK_SECONDS, function()
		finish({ error = { code = "DEADLINE_EXCEEDED", message = "the task has run too long" }, logs = logs })
	end)
	local run = hostChunk(`local game, require = ...; return function(...) {script}\nend`, "=TaskScript")
	server:spawn(function()
		local isFine, value = pcall(run(model.game, model.require), { BinaryInput = buffer.create(0) })
		local failure = if isFine then nil else { code = "SCRIPT_ERROR", message = tostring(value) }
		finish({ results = if isFine then { value } else nil, error = failure, logs = logs })
	end)
end

-- Runs scripts side by side, each so many seconds after the one before, until all have ended.
local function play(scripts: { string }, apart: number): { End }
	local ends: { End } = {}
	local left: number = #scripts
	world:run(function()
		for index, script in scripts do
			world:wait(if index > 1 then apart else 0)
			start(script, function(ending: End)
				ends[index] = ending
				left -= 1
			end)
		end
		world:waitUntil(function(): boolean
			return left == 0
		end)
	end)
	return ends
end

while true do
	local work: string = hostAsk("work", "")
	local value = hostChunk(`local world, play = ...; {work}`, "=work")(world, play)
	hostEmit(encode({ type = "taskResults", results = { value } }))
end
