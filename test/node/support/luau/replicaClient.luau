-- Runs a game's client code. The host starts no LocalScripts, so a client gets a DataModel of its own, without what stays on
-- the server, and bridges to the server's RemoteEvents.

local servers = import("servers")

export type Client = {
	model: any,
	-- The place as it was downloaded.
	downloaded: any,
	-- Hands the client what the server has sent since.
	deliver: () -> (),
}

-- Takes a module's descendants away, and puts them back one a frame. Those that are required first come last.
local function trickle(server: any, module: any)
	local late: { { instance: any, parent: any } } = {}
	for _, instance in module:GetDescendants() do
		table.insert(late, 1, { instance = instance, parent = instance.Parent })
	end
	-- No instance arrives before its parent.
	table.sort(late, function(a, b): boolean
		local first: string, second: string = a.instance:GetFullName(), b.instance:GetFullName()
		local depth: number, other: number = #string.split(first, "."), #string.split(second, ".")
		return if depth ~= other then depth < other else first > second
	end)
	for _, each in late do
		each.instance.Parent = nil
	end
	server:spawn(function()
		for _, each in late do
			server.task.wait()
			each.instance.Parent = each.parent
		end
	end)
end

-- A client of `player`. `service` is where the place has Baton's model, whose client module `replicate` copies out.
return function(place: number, server: any, model: any, player: any, service: string?): Client
	local bridges: { { remote: any, delivered: number, handler: (...any) -> () } } = {}
	local storage = {}
	local all = model.game:GetService("Players")
	local players = { LocalPlayer = player, PlayerAdded = all.PlayerAdded, PlayerRemoving = all.PlayerRemoving }
	function players.GetPlayers(): { any }
		return all:GetPlayers()
	end
	local marketplace = model.game:GetService("MarketplaceService")
	local client = servers.model(place, server, print, { ReplicatedStorage = storage, Players = players, MarketplaceService = marketplace })
	local downloaded = servers.model(place, server, print)
	local module = server:run(function(): any
		local copy = service and downloaded.find(service, "Baton").BatonClient:Clone()
		for _, each in { client, downloaded } do
			each.game:GetService("ServerScriptService"):ClearAllChildren()
			each.game:GetService("ServerStorage"):ClearAllChildren()
		end
		return copy
	end)

	function storage.WaitForChild(_: any, name: string): any
		while model.find("ReplicatedStorage", name) == nil do
			server.task.wait()
		end
		if module and name == module.Name then
			trickle(server, module)
			return module
		end
		if not model.find("ReplicatedStorage", name):IsA("RemoteEvent") then
			return downloaded.find("ReplicatedStorage", name)
		end
		local remote = model.find("ReplicatedStorage", name)
		local bridge = { OnClientEvent = {} }
		function bridge.OnClientEvent.Connect(_: any, handler: (...any) -> ())
			table.insert(bridges, { remote = remote, delivered = 0, handler = handler })
		end
		function bridge.GetAttribute(_: any, attribute: string): any
			return remote:GetAttribute(attribute)
		end
		function bridge.FireServer(_: any, ...: any)
			remote:FireServer(player, ...)
		end
		return bridge
	end

	local function deliver()
		for _, bridge in bridges do
			while bridge.delivered < #bridge.remote.Sent do
				bridge.delivered += 1
				local event = bridge.remote.Sent[bridge.delivered]
				if event.player == player then
					bridge.handler(table.unpack(event))
				end
			end
		end
	end
	return { model = client, downloaded = downloaded, deliver = deliver }
end
