-- The screen of a player of the example, which is place 2. It runs the game's LocalScript on each server that the player
-- joins, and reads and clicks only what is visible.

local startClient = import("replicaClient")
local states = import("values/define").states
local tree = import("tree")

export type Screen = {
	-- The kit's Client.
	client: any,
	-- Returns the first visible element whose text or placeholder matches a pattern, if any.
	sees: (pattern: string) -> any,
	-- The same, but first opens the window that has it.
	find: (pattern: string) -> any,
	-- Waits for such an element, and returns the pattern's captures.
	expect: (pattern: string, seconds: number?) -> ...string,
	press: (pattern: string) -> (),
}

local function visibleElements(parent: any, found: { any }): { any }
	for _, child in parent:GetChildren() do
		if child:IsA("GuiObject") and not child.Visible then
			continue
		elseif child:IsA("TextLabel") or child:IsA("TextButton") or child:IsA("TextBox") then
			table.insert(found, child)
		end
		visibleElements(child, found)
	end
	return found
end

local function textOf(element: any): string
	return if element:IsA("TextBox") then element.PlaceholderText else element.Text
end

-- Starts the LocalScript, and returns the function that delivers the server's events to it.
local function start(client: any): () -> ()
	local game, server = client.server.game, client.server.server
	local model = { game = game }
	function model.find(service: string, name: string): any
		return game:GetService(service):FindFirstChild(name)
	end
	local started = startClient(2, server, model, client.player)
	client.server:run(started.model.chunk(started.downloaded.find("StarterPlayer", "StarterPlayerScripts", "Game", "main")))
	return started.deliver
end

return function(client: any): Screen
	local cloud = client.server.cloud
	local player: any, deliver: () -> ()
	local screen = { client = client }

	local function elements(): { any }
		if not client:isPlaying() then
			return {}
		elseif player ~= client.player then
			player, deliver = client.player, start(client)
		end
		client.server:run(deliver)
		return visibleElements(player.PlayerGui, {})
	end

	local function click(button: any)
		client.server:run(function()
			tree.fire(states[button], "Activated")
		end)
	end

	function screen.sees(pattern: string): any
		for _, element in elements() do
			if string.find(textOf(element), pattern) then
				return element
			end
		end
		return nil
	end

	-- Returns the tab of the window that holds a matching element.
	local function tabFor(pattern: string): any
		local tabs: { any }, windows: { any } = {}, {}
		for _, child in player.PlayerGui:FindFirstChildOfClass("ScreenGui"):GetChildren() do
			table.insert(if child:IsA("TextButton") then tabs elseif child:IsA("ScrollingFrame") then windows else {}, child)
		end
		for index, window in windows do
			for _, element in visibleElements(window, {}) do
				if string.find(textOf(element), pattern) then
					return tabs[index]
				end
			end
		end
		return nil
	end

	function screen.find(pattern: string): any
		local found = screen.sees(pattern)
		local tab = found == nil and client:isPlaying() and tabFor(pattern)
		if not tab then
			return found
		end
		click(tab)
		return screen.sees(pattern)
	end

	local function waitFor(pattern: string, seconds: number?): any
		local deadline: number = cloud:now() + (seconds or 10)
		while cloud:now() < deadline do
			local found = screen.find(pattern)
			if found then
				return found
			end
			cloud:wait(0.5)
		end
		local shown: { string } = { client:kickMessage() }
		for _, element in elements() do
			if element:IsA("TextLabel") then
				table.insert(shown, element.Text)
			end
		end
		error(`expected "{pattern}", but {client.name} sees:\n{table.concat(shown, "\n")}`, 3)
	end

	function screen.expect(pattern: string, seconds: number?): ...string
		return string.match(textOf(waitFor(pattern, seconds)), pattern)
	end

	function screen.press(pattern: string)
		local button = waitFor(`^{pattern}`)
		assert(button:IsA("TextButton"), `"{button.Text}" is not a button`)
		click(button)
	end
	return screen
end
