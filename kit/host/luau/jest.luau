-- Jest for Roblox (jsdotlua's jest-lua), with which a game may write its specs: a folder with a module `jest.config`.

local notices = import("notices")
local threads = import("threads")

-- As locals, for a function whose globals Jest replaces.
local getEnvironment, setEnvironment = getfenv, setfenv

-- The folders of a game that have a `jest.config`, by their path, and how to run the specs in one.
return function(model, isOfPackage: (string) -> boolean, pathOf: (any) -> string)
	local jest = { projects = {} }
	local candidates = {}
	for _, instance in ipairs(model.game:GetDescendants()) do
		if instance.ClassName == "ModuleScript" then
			local path = pathOf(instance)
			if instance.Name == "jest.config" and not isOfPackage(path) then
				jest.projects[pathOf(instance.Parent)] = instance.Parent
			elseif string.find(path, "/[Jj]est$") or string.find(path, "/jest/src$") then
				table.insert(candidates, instance)
			end
		end
	end

	local function findRunCLI()
		for _, module in ipairs(candidates) do
			local success, library = pcall(model.require, module)
			if success and type(library) == "table" and library.runCLI then
				return library.runCLI
			end
		end
		error("The place has a jest.config, but no Jest. Install @rbxts/jest, or jsdotlua/jest with Wally.", 0)
	end

	-- Whether a module is in a folder that Jest runs.
	function jest.has(module): boolean
		for _, folder in pairs(jest.projects) do
			if module:IsDescendantOf(folder) then
				return true
			end
		end
		return false
	end

	-- Hears the events of Jest's runner, such as "test_done".
	local onEvent: (name: string) -> () = function() end
	local debugLibrary, globalTable = model.globals.debug, model.globals._G
	local loadModule = debugLibrary.loadmodule
	-- Jest loads its runner anew for each spec file, and has no option for a listener.
	function debugLibrary.loadmodule(module: any): ...any
		local run, problem, cleanUp = loadModule(module)
		if module.Name == "RuntimeLib" then
			-- Each spec file gets a new runtime of roblox-ts, which would throw at an earlier one's claim to a module in `_G`.
			getEnvironment(run)._G = setmetatable({}, { __newindex = globalTable })
		end
		if module.Name ~= "state" or module.Parent.Name ~= "circus" then
			return run, problem, cleanUp
		end
		local function runAndListen(): any
			local state = setEnvironment(run, getEnvironment(runAndListen))()
			state.addEventHandler(function(_, event: { name: string })
				onEvent(event.name)
			end)
			return state
		end
		-- Jest sets the module's globals through the environment of this function.
		return setEnvironment(runAndListen, getEnvironment(run)), problem, cleanUp
	end

	-- Runs the specs of a folder. Jest itself prints what fails. Its timeout would count virtual time.
	function jest.run(path: string, scheduler)
		local folder = jest.projects[path]
		-- A spec's own clouds are let go when it ends. Those of `beforeAll` go on.
		local earlier, problems = 0, ""
		function onEvent(name: string)
			if name == "test_start" then
				earlier = scheduler.followerCount()
			elseif name == "test_done" then
				notices.look()
				problems ..= scheduler.leaveFollowers(earlier)
			end
		end
		local claims = table.clone(globalTable)
		local outcome = threads.drive(scheduler, function()
			local status, answer = findRunCLI()(folder, { ci = true, testTimeout = 1e9 }, { folder }):awaitStatus()
			if status ~= "Resolved" then
				error(tostring(answer), 0)
			end
			return answer.results.testResults
		end)
		-- TestEZ specs go on with the runtime that they had.
		for key in pairs(globalTable) do
			if type(key) == "userdata" then
				globalTable[key] = claims[key]
			end
		end
		if not outcome.success then
			return { { name = "(running Jest)", status = "failed", message = outcome.message, trace = outcome.trace } }
		end
		local results = {}
		if problems ~= "" then
			table.insert(results, { name = "(a server)", status = "failed", message = problems, trace = "" })
		end
		for _, file in ipairs(outcome.value) do
			if #file.testResults == 0 then
				table.insert(results, { name = "(loading a spec file)", status = "failed", message = "see above" })
			end
			for _, spec in ipairs(file.testResults) do
				local isRun = spec.status == "passed" or spec.status == "failed"
				table.insert(results, { name = spec.fullName, status = if isRun then spec.status else "skipped", message = "" })
			end
		end
		return results
	end

	return jest
end
