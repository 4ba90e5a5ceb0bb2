local Cloud = require("@baton-kit").Cloud

return function()
	local server, env, ann: any
	beforeEach(function()
		server = Cloud.new():startServer()
		env, ann = server.globals, server:join(1)
	end)

	local function make(className: string): any
		local instance = env.Instance.new(className, env.game.ReplicatedStorage)
		instance.Name = "Line"
		return instance
	end

	local function itself(...: any): ...any
		return ...
	end

	-- Each makes a function that returns what arrives of a value.
	local REMOTES: { [string]: () -> (any) -> any } = {
		FireClient = function()
			local remote = make("RemoteEvent")
			return function(value)
				remote:FireClient(ann.player, value)
				return ann:receive("Line")[1]
			end
		end,
		FireServer = function()
			local heard
			make("UnreliableRemoteEvent").OnServerEvent:Connect(function(_, value)
				heard = value
			end)
			return function(value)
				ann:fire("Line", value)
				return heard
			end
		end,
		InvokeServer = function()
			local answer
			make("RemoteFunction").OnServerInvoke = function()
				return answer
			end
			return function(value)
				answer = value
				return ann:invoke("Line")
			end
		end,
	}
	local BINDABLES: { [string]: () -> (any) -> any } = {
		Fire = function()
			local event, heard = make("BindableEvent"), nil
			event.Event:Connect(function(value)
				heard = value
			end)
			return function(value)
				event:Fire(value)
				return heard
			end
		end,
		Invoke = function()
			local bindable = make("BindableFunction")
			bindable.OnInvoke = itself
			return function(value)
				return bindable:Invoke(value)
			end
		end,
	}

	local function expectCopies(send: (any) -> any, afterGap: string?)
		local object = setmetatable({ name = "Rex" }, { __index = { legs = 4 } })
		local arrived = send({ pet = object }).pet
		expect(`{arrived.name} {arrived.legs} {getmetatable(arrived)}`).to.equal("Rex nil nil")
		expect(send({ [7] = "Ann" })["7"]).to.equal("Ann")
		expect(send({ [env.workspace] = 1 })["<Instance> (Workspace)"]).to.equal(1)
		local mixed = send({ "axe", nil, "bow", size = 3 })
		expect(`{mixed[1]} {mixed[3]} {mixed.size}`).to.equal(`axe {afterGap} nil`)
		local bytes = buffer.fromstring("abc")
		expect(send(bytes)).never.to.equal(bytes)
		expect(buffer.tostring(send(bytes))).to.equal("abc")
		expect(send(Color3.new(1, 0, 0))).to.equal(Color3.new(1, 0, 0))
		expect(send(math.huge)).to.equal(math.huge)
		expect(send(false)).to.equal(false)
		local loop = {}
		loop.next = loop
		expect(function()
			send(loop)
		end).to.throw("tables cannot be cyclic")
	end

	for name, connect in REMOTES do
		it(`{name} copies values, and drops what only the sender has`, function()
			local send = connect()
			expectCopies(send)
			expect(send(itself)).to.equal(nil)
			expect(send(env.workspace.Shop)).to.equal(env.workspace.Shop)
			expect(send(ann.player)).to.equal(ann.player)
			expect(send(env.Instance.new("Part"))).to.equal(nil)
			expect(send(env.Instance.new("Part", env.game.ServerStorage))).to.equal(nil)
		end)
	end

	for name, connect in BINDABLES do
		it(`a bindable's {name} copies values, and keeps functions and instances`, function()
			local send, part = connect(), env.Instance.new("Part")
			expectCopies(send, "bow")
			expect(send(itself)).to.equal(itself)
			expect(send(part)).to.equal(part)
		end)
	end

	it("cuts a bindable's list at its gap, with the switch", function()
		env = Cloud.new({ switches = { listGaps = "cut" } }):startServer().globals
		expectCopies(BINDABLES.Fire())
	end)

	it("calls an instance's handlers newest first, or oldest first with the switch", function()
		for order, wanted in { newestFirst = "21", oldestFirst = "12" } do
			env = Cloud.new({ switches = { handlerOrder = order } }):startServer().globals
			local event, ran = make("BindableEvent"), ""
			for number = 1, 2 do
				event.Event:Connect(function()
					ran ..= number
				end)
			end
			event:Fire()
			expect(ran).to.equal(wanted)
		end
	end)

	it("gives a spec nothing but the arguments of an event", function()
		make("RemoteEvent"):FireClient(ann.player, "Rex")
		local event = ann:receive("Line")
		expect(table.concat(event)).to.equal("Rex")
		expect(next(event, 1)).to.equal(nil)
		-- Specs for earlier kits may read this.
		expect(event.player).to.equal(ann.player)
	end)

	it("refuses an event for what is no player", function()
		local remote, wrong = make("RemoteEvent"), { 1, "Rex", { coins = 1 }, env.workspace }
		for index = 0, #wrong do
			expect(function()
				remote:FireClient(wrong[index], "Rex")
			end).to.throw("player argument must be a Player object")
		end
	end)

	it("passes the arguments after a nil", function()
		make("RemoteFunction").OnServerInvoke = function(_, _, _, third)
			return third
		end
		expect(ann:invoke("Line", 1, nil, 3, nil)).to.equal(3)
	end)
end
