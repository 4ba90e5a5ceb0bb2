-- Plays the program of docs/getting-started.md, which place 2 has as it is after each step, and compiles the other Luau
-- blocks of the documentation. Those of docs/testing.md are tests, so they run.

local encode = import("json")
local servers = import("servers")

local newWorld = servers.load(1, print)("kit", "cloud", "world").World.new

local function play(place: number, path: { string }, isWhole: boolean)
	local printed = {}
	local function note(text)
		table.insert(printed, text)
	end
	local function expect(what: string, found: any, wanted: any)
		if found ~= wanted then
			error(`{table.concat(path, "/")}: {what} is "{found}", not "{wanted}"; printed:\n{table.concat(printed, "\n")}`, 0)
		end
	end

	local world = newWorld({ seed = 1, profile = "live" })
	world:run(function()
		local server = world:startServer({})
		local model = servers.model(place, server, note)
		local program
		server:run(function()
			program = model.require(model.find(table.unpack(path)))
		end)
		local ann = server:join(1, "Ann")
		world:wait(10)
		expect("what is printed first", printed[1], "Ann has 20 coins")
		if isWhole then
			local bob = server:join(2, "Bob")
			local remote = model.find("ReplicatedStorage", "BuyPet")
			server:run(function()
				model.fire(remote, "OnServerEvent", bob, "Rex")
			end)
			world:wait(10)
			expect("the observer, before a waiting purchase", printed[2], "Bob has 20 coins")
			expect("a purchase during the load", printed[3], "Rex is yours.")
			server:run(function()
				for _ = 1, 3 do
					model.fire(remote, "OnServerEvent", ann, "Rex")
				end
			end)
			expect("the first purchase", printed[4], "Rex is yours.")
			expect("the third purchase", printed[6], "Rex costs 10 coins.")
			server:run(function()
				expect("the first sale", program.sellPet(ann, bob, "Rex", 2), "Rex is sold.")
				expect("the second sale", program.sellPet(ann, bob, "Rex", 3), "Rex is sold.")
				expect("a third sale", program.sellPet(ann, bob, "Rex", 5), "The pet or the coins are missing.")
			end)
			server:leave(ann)
			world:wait(10)
			local stored = world:store("PlayerData"):get("Player_1").Data
			expect("what the seller has", stored.coins, 5)
		end
		server:shutdown()
	end)
end

local world = newWorld({ seed = 1 })
world:run(function()
	local server = world:startServer({})
	local model = servers.model(2, server, print)
	local service = model.game:GetService("ServerScriptService")
	local steps = #service.Started:GetChildren()
	for step = 1, steps do
		play(2, { "ServerScriptService", "Started", `step{step}` }, step == steps)
	end
	local blocks = service:FindFirstChild("Blocks")
	for _, block in if blocks then blocks:GetChildren() else {} do
		local run = model.chunk(block)
		if string.find(block.Name, "^docs testing") then
			server:run(run)
		end
	end
end)
hostEmit(encode({ type = "end" }))
