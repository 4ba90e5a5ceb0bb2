-- A place in a DataModel of its own, and its TestEZ specs, which are run one module at a time.

local newDataModel = import("dataModel")
local newJest = import("jest")
local newKitHost = import("kitHost")
local newKitLibrary = import("kitLibrary")
local newScheduler = import("scheduler")
local notices = import("notices")
local threads = import("threads")

local LEFTOVER_SECONDS = 60
local LEFTOVER_RESUMPTIONS = 10000

export type Spec = { name: string, callback: () -> (), node: any }

export type Options = {
	-- The instances of the place.
	place: { any },
	compile: (index: number, chunkName: string, names: string) -> (...any) -> ...any,
	globals: { [string]: any },
	-- The number of a place that has the kit, where the specs' own place has not.
	kit: number?,
	-- Hears what happens, while it happens.
	emit: (event: any) -> (),
	-- Whether to run the spec of this full name, asked when its turn has come; by default all run.
	chooses: ((name: string) -> boolean)?,
	-- Gets all specs of a module, and answers those that are not to run. They are reported as left out.
	leavesOut: ((specs: { Spec }) -> { Spec })?,
}

local function pathOf(module)
	local names = {}
	local current = module
	while current and current.Parent do
		table.insert(names, 1, current.Name)
		current = current.Parent
	end
	return table.concat(names, "/")
end

-- Where npm and Wally put what others have written, with its own specs.
local function isOfPackage(path: string): boolean
	return string.find(path, "/node_modules/", 1, true) ~= nil or string.find(path, "/_Index/", 1, true) ~= nil
end

-- The `init.spec` modules whose hooks apply to a spec module, the outermost first.
local function initSpecsAbove(module: any): { any }
	local found, folder = {}, module.Parent
	while folder do
		local init = folder:FindFirstChild("init.spec")
		if init and init ~= module then
			table.insert(found, 1, init)
		end
		folder = folder.Parent
	end
	return found
end

-- The plan of one module, with the hooks of the `inherited` ones. Their specs run when it is their own turn.
local function planOf(TestPlanner: any, title: string, inherited: { () -> () }, describe: () -> ()): any
	local plan = TestPlanner.createPlan({})
	for _, init in inherited do
		plan:addRoot({ title }, init)
		local nodes = plan.children[1].children
		for index = #nodes, 1, -1 do
			if nodes[index].type == "It" or nodes[index].type == "Describe" then
				table.remove(nodes, index)
			end
		end
	end
	plan:addRoot({ title }, describe)
	return plan
end

return function(options: Options)
	local emit = options.emit
	local threadErrors = {}
	local scheduler = newScheduler(function(co, message)
		table.insert(threadErrors, {
			message = "an error in a thread that the spec started: " .. threads.describe(message),
			trace = threads.readable(debug.traceback(co)),
		})
	end)

	local function print(text)
		emit({ type = "log", text = text })
	end

	local globals = table.clone(options.globals)
	local library = if options.kit then newKitLibrary(scheduler, options.kit, 1, print) else nil
	if library then
		globals.__BATON_KIT_API = library.api
	else
		globals.__BATON_KIT = newKitHost(scheduler)
	end

	-- What each module requires, so that a change runs only the specs that it concerns.
	local required = {}
	local running
	local function onRequire(from, module)
		from = from or running
		required[from] = required[from] or {}
		required[from][module] = true
	end

	local realClock = os.clock
	local startedAt = os.time()
	local model = newDataModel({
		place = options.place,
		compile = options.compile,
		task = scheduler.task,
		-- Baton's own specs measure CPU time with it.
		clock = if library then scheduler.now else realClock,
		virtualClock = scheduler.now,
		time = function()
			return startedAt + scheduler.now()
		end,
		print = print,
		warn = function(text)
			emit({ type = "log", text = text, warning = true })
		end,
		isStudio = true,
		globals = globals,
		backends = if library then library.services else nil,
		onRequire = if library then onRequire else nil,
		libraries = if library then { ["@baton-kit"] = library.api } else nil,
	})

	local jest = if library then newJest(model, isOfPackage, pathOf) else nil
	local testez
	local requireTestez = model.require
	local modules = {}
	local order = {}
	for _, instance in ipairs(model.game:GetDescendants()) do
		if instance.ClassName == "ModuleScript" then
			if instance.Name == "TestPlanner" and testez == nil then
				testez = instance.Parent
			elseif string.find(instance.Name, "%.spec$") then
				local path = pathOf(instance)
				if not isOfPackage(path) and not (jest and jest.has(instance)) then
					modules[path] = instance
					table.insert(order, path)
				end
			end
		end
	end
	for path, folder in pairs(if jest then jest.projects else {}) do
		modules[path] = folder
		table.insert(order, path)
	end
	table.sort(order)
	if testez == nil and library then
		testez = library.testez
		requireTestez = library.require
	end

	-- Threads that outlive their spec get a little virtual time, so that their errors are seen.
	local function drain()
		local limit = scheduler.now() + LEFTOVER_SECONDS
		local count = 0
		scheduler.run(function()
			count += 1
			return scheduler.now() > limit or count > LEFTOVER_RESUMPTIONS
		end)
		scheduler.clear()
	end

	local function runModule(path: string)
		local module = modules[path]
		running = module
		local results = {}

		local function fail(name, message, trace)
			table.insert(results, { name = name, status = "failed", message = message, trace = trace or "" })
		end
		local function takeThreadErrors(name)
			for _, failure in ipairs(threadErrors) do
				fail(name, failure.message, failure.trace)
			end
			table.clear(threadErrors)
		end

		emit({ type = "file", path = path })
		if jest and jest.projects[path] then
			results = jest.run(path, scheduler)
			local problem = scheduler.leaveFollowers()
			if problem ~= "" then
				fail("(a server)", problem)
			end
			takeThreadErrors("(a thread)")
			return results
		end
		local TestPlanner = requireTestez(testez.TestPlanner)
		local TestRunner = requireTestez(testez.TestRunner)
		local inherited = {}
		local loaded = threads.drive(scheduler, function()
			for _, init in initSpecsAbove(module) do
				table.insert(inherited, model.require(init))
			end
			return model.require(module)
		end)
		drain()
		takeThreadErrors("(loading the module)")
		if not loaded.success then
			fail("(loading the module)", loaded.message, loaded.trace)
			return results
		end
		if type(loaded.value) ~= "function" then
			fail("(loading the module)", "A spec module must export one function. Use `return function()` in Luau, or `export = () =>` in TypeScript.", "")
			return results
		end

		local title = string.gsub(module.Name, "%.spec$", "")
		local planned, plan = pcall(planOf, TestPlanner, title, inherited, loaded.value)
		drain()
		if not planned then
			fail("(describing the specs)", threads.describe(plan), "")
			return results
		end

		-- Each spec and hook runs in a thread of its own on the virtual clock; what it raises is kept beside its node.
		local raised = {}
		local durations = {}
		local names = {}
		local specs: { Spec } = {}
		plan:visitAllNodes(function(node)
			names[node] = node:getFullName()
			if node.modifier == "Focus" then
				fail(names[node], "This spec is focused, so the others are skipped. Remove the focus, and choose specs on the command line.", "")
			end
			local original = node.callback
			if original == nil or node.type == "Describe" then
				return
			end
			local isSpec = node.type == "It"
			if isSpec and node.modifier == "None" then
				table.insert(specs, { name = names[node], callback = original, node = node })
			end
			local wrapper = function(context)
				if isSpec and options.chooses and not options.chooses(names[node]) then
					return
				end
				local began = realClock()
				if isSpec then
					emit({ type = "spec", path = path, name = names[node] })
				end
				local outcome = threads.drive(scheduler, function()
					return original(context)
				end)
				-- While the scheduler still holds the clouds that were played.
				notices.look()
				local problem = scheduler.leaveFollowers()
				if problem ~= "" and outcome.success then
					outcome = { success = false, message = problem, trace = "" }
				end
				drain()
				if #threadErrors > 0 then
					local firstError = threadErrors[1]
					if outcome.success then
						outcome = { success = false, message = firstError.message, trace = firstError.trace }
						table.remove(threadErrors, 1)
					end
					takeThreadErrors(names[node])
				end
				durations[node] = realClock() - began
				if isSpec then
					emit({
						type = "ran",
						result = {
							name = names[node],
							status = if outcome.success then "passed" else "failed",
							message = outcome.message,
							trace = outcome.trace,
							seconds = durations[node],
						},
					})
				end
				if not outcome.success then
					raised[node] = outcome
					error(outcome.message, 0)
				end
			end
			-- TestEZ puts `expect` and `fail` into the environment of the function that it is given.
			node.callback = setfenv(wrapper, getfenv(original))
		end)

		local leftOut = {}
		for _, spec in if options.leavesOut then options.leavesOut(specs) else {} do
			leftOut[spec.node] = true
			spec.node.modifier = "Skip"
		end

		local ran, tree = pcall(TestRunner.runPlan, plan)
		if not ran then
			fail("(running the specs)", threads.describe(tree), "")
			return results
		end
		tree:visitAllNodes(function(node)
			local planNode = node.planNode
			local name = names[planNode] or (title .. " " .. tostring(planNode.phrase))
			local outcome = raised[planNode]
			if planNode.type == "It" then
				if node.status == "Success" then
					table.insert(results, { name = name, status = "passed", seconds = durations[planNode] })
				elseif node.status == "Skipped" then
					table.insert(results, { name = name, status = if leftOut[planNode] then "leftOut" else "skipped" })
				elseif outcome then
					fail(name, outcome.message, outcome.trace)
				else
					fail(name, threads.readable(table.concat(node.errors, "\n")), "")
				end
			elseif #node.errors > 0 then
				fail(name .. " (describing the specs)", threads.readable(table.concat(node.errors, "\n")), "")
			end
		end)
		return results
	end

	-- The full names of all modules that a spec module needs, itself among them.
	local function needsOf(path: string): { string }
		local names, seen = {}, {}
		local function visit(module)
			if seen[module] then
				return
			end
			seen[module] = true
			table.insert(names, if type(module) == "string" then module else module:GetFullName())
			for each in pairs(required[module] or {}) do
				visit(each)
			end
		end
		visit(modules[path])
		return names
	end

	return {
		needsOf = needsOf,
		-- Loads a module by its path in the place.
		load = function(path: string)
			return model.require(model.find(table.unpack(string.split(path, "/"))))
		end,
		-- The paths of all spec modules, sorted.
		paths = order,
		hasTestez = testez ~= nil,
		-- Runs the specs of a module; returns the result of each.
		run = runModule,
	}
end
