local Cloud = require("@baton-kit").Cloud
local listed = require("./listed")

local function namesItself(message, name)
	return string.find(message, `{name} needs the real Roblox`, 1, true) and string.find(message, "cloud:startServer(", 1, true)
end

local function expectNamed(name, body, ...)
	local success, message = pcall(body, ...)
	assert(success or namesItself(message, name), `{name}: {message}`)
end

local function read(object, name)
	return object[name]
end

-- Arguments for the emulated methods and constructors that need some.
local function argumentsOf(env)
	local player = env.game.Players:GetPlayers()[1]
	local part, v, cf, color = env.Instance.new("Part"), Vector3.xAxis, CFrame.identity, Color3.new()
	return {
		{}, { "Part" }, { 1, 1, 1 }, { v, Vector3.yAxis, Vector3.zAxis }, { v, 1 }, { cf, 1 }, { cf }, { color }, { 0, color }, { {} },
		{ part, "Part" }, { part }, { "fff", "en-us" }, { Enum.Axis.X }, { function() end }, { part, TweenInfo.new(), {} },
		{ 1, Enum.ThumbnailType.HeadShot, Enum.ThumbnailSize.Size48x48 }, { player },
		{ 1, player }, { 1, "Part", player }, { 1, { player } }, { 1, "Part", { player } },
	}
end

-- Passes if the call returns or waits for one of the lists of arguments, or says how to supply it.
local function expectCallable(name, candidates, call)
	local first
	for _, args in candidates do
		local thread = coroutine.create(call)
		local success, result = coroutine.resume(thread, table.unpack(args))
		coroutine.close(thread)
		if success or namesItself(result, name) or string.find(result, "^no script has set") then
			return if success then result else nil
		end
		first = first or result
	end
	error(`{name}: {first}`, 0)
end

return function()
	it("lists what each member is", function()
		local player = listed("class Player")
		expect(player.parent).to.equal("Instance")
		expect(player.properties.UserId).to.equal("number")
		expect(player.events.CharacterAdded).to.equal(true)
		expect(player.methods.Kick).to.equal("void")
		expect(player.methods.GetRankInGroup).to.equal("number")
		expect(#listed("classes") > 800 and #listed("enums") > 500).to.equal(true)
	end)

	it("has every member of every class, or says how to supply it", function()
		local cloud = Cloud.new()
		cloud:expectWarning("does nothing without the real Roblox")
		local server = cloud:startServer()
		server:join(1, "Part")
		local env = server:require("environment")
		local candidates = argumentsOf(env)
		local function new(className)
			local instance = env.Instance.new(if className == "PVInstance" then "Model" elseif className == "BasePart" then "Part" else className)
			if instance:IsA("Model") then
				instance.PrimaryPart = env.Instance.new("Part", instance)
			end
			return if className == "Players" then env.game.Players else instance
		end
		for _, className in listed("classes") do
			local class = listed(`class {className}`)
			for name, wanted in class.properties do
				expectNamed(name, function()
					local value = new(className)[name]
					local isPlain = wanted == "number" or wanted == "boolean" or wanted == "string" or listed(`type {wanted}`)
					assert(not isPlain or typeof(value) == wanted, `{className} gives {typeof(value)}, not {wanted}`)
				end)
			end
			for name in class.defaults do
				-- Some defaults are of properties that only place files have.
				local success, message = pcall(read, new(className), name)
				assert(success or string.find(message, `{name} is not a valid member`) or namesItself(message, name), message)
			end
			for name in class.events do
				new(className)[name]:Connect(print):Disconnect()
			end
			for name in class.methods do
				local lines = #server.output
				expectCallable(`{new(className).ClassName}:{name}`, candidates, function(...)
					local instance = new(className)
					instance[name](instance, ...)
				end)
				assert(#server.output == lines or string.find(server.output[lines + 1], `{name} = …`, 1, true), name)
			end
		end
	end)

	it("has every enum and no other", function()
		for _, name in listed("enums") do
			for _, item in listed(`enum {name}`) do
				expect(Enum[name][item[1]].Value).to.equal(item[2])
				expect(Enum[name]:FromValue(item[2]).EnumType).to.equal(Enum[name])
			end
		end
		expect(#Enum.Axis:GetEnumItems()).to.equal(3)
		expect(Enum.RaycastFilterType.Blacklist).to.equal(Enum.RaycastFilterType.Exclude)
		expect(pcall(read, Enum.Material, "Cheese")).to.equal(false)
	end)

	it("has every global and data type, or says how to supply it", function()
		local env = getfenv()
		for _, name in listed("functions") do
			assert(type(env[name]) == "function", name)
		end
		expectNamed("settings", settings)
		for library, names in listed("libraries") do
			-- `buffer` and `vector` are Luau's own.
			local members, sample = string.find(library, "^%u") and listed(`type {library}`), nil
			for _, name in names do
				local member = env[library][name]
				assert(member ~= nil, `{library}.{name}`)
				if members and type(member) == "function" then
					local made = expectCallable(`{library}.{name}`, argumentsOf(env), member)
					sample = if typeof(made) == library then made else sample
				end
			end
			for name in if sample then members.properties else {} do
				read(sample, name)
			end
			for name in if sample then members.methods else {} do
				expectCallable(`{library}:{name}`, { { sample, 1 }, { sample }, table.unpack(argumentsOf(env)) }, function(...)
					return sample[name](sample, ...)
				end)
			end
		end
	end)

	it("names what the cloud's objects lack, and takes what a spec supplies", function()
		local function seven()
			return 7
		end
		local plain = Cloud.new():startServer().game
		local store = plain.DataStoreService:GetDataStore("Coins")
		expect(typeof(store)).to.equal("Instance")
		expect(namesItself(select(2, pcall(store.OnUpdate, store)), "DataStore:OnUpdate")).to.be.ok()

		local server = Cloud.new():startServer({
			services = { HttpService = { GetSecret = seven }, Workspace = { Raycast = seven } },
			classes = { DataStore = { OnUpdate = seven }, Player = { AccountAge = 7, Kick = seven } },
			globals = { utf8 = { graphemes = seven }, version = seven },
		})
		local env, player = server:require("environment"), server:join(1).player
		expect(env.game.HttpService:GetSecret() + env.workspace:Raycast() + env.utf8.graphemes() + env.version()).to.equal(28)
		expect(env.game.DataStoreService:GetDataStore("Coins"):OnUpdate() + player.AccountAge + player:Kick()).to.equal(21)
		expect(env.utf8.len(env.game.HttpService:JSONEncode({ 1 }))).to.equal(3)
	end)
end
