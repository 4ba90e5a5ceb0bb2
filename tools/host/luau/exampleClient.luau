-- Runs the LocalScript of the example, which is place 2, on a client that has only what Roblox sends to one.

local encode = import("json")
local servers = import("servers")
local startClient = import("replicaClient")

local world = servers.load(1, print)("kit", "cloud", "world").World.new({ seed = 1 })
world:run(function()
	local server = world:startServer({})
	local model = servers.boot(2, server, print)
	local ann = server:join(1, "Ann")
	server:join(2, "Bob")
	model.create("PlayerGui", nil, ann)
	world:wait(10)
	local client = startClient(2, server, model, ann)
	server:run(client.model.chunk(client.downloaded.find("StarterPlayer", "StarterPlayerScripts", "Game", "main")))

	local function labelOf(text: string): any
		world:wait(5)
		server:run(client.deliver)
		local shown: { string } = {}
		for _, each in ann.PlayerGui:GetDescendants() do
			if each:IsA("TextLabel") and each.Text == text then
				return each
			elseif each:IsA("TextLabel") then
				table.insert(shown, each.Text)
			end
		end
		error(`expected "{text}"; the screen shows:\n{table.concat(shown, "\n")}`, 0)
	end
	labelOf("Your items: sword")
	assert(labelOf("Bob holds sword").TextColor3.B == 0, "the color of Bob's sword")
	server:run(function()
		model.find("ReplicatedStorage", "Command"):FireServer(ann, "give", 2)
	end)
	labelOf("Your items: ")
	server:shutdown()
end)
hostEmit(encode({ type = "end" }))
