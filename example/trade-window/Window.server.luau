-- Keeps the open windows, and handles the clients' commands.

local Storage = require(script.Parent.Storage)
local swap = require(script.Parent.Swap)

type Side = { player: Player, offer: { userId: number, pets: { [string]: string }, coins: number }, confirmed: boolean }
type Window = { version: number, sides: { Side } }

local Players = game:GetService("Players")
local remote = game:GetService("ReplicatedStorage"):WaitForChild("Trade")
local invitations: { [Player]: { to: Player, expires: number } } = {}
local windows: { [Player]: Window? } = {}
local lastVersion = 0

local function tell(window: Window, status: string)
	for _, side in window.sides do
		if side.player.Parent then
			remote:FireClient(side.player, status, window)
		end
	end
end

-- A new version invalidates the countdown, and any confirmation that is in transit.
local function update(window: Window, status: "open" | "cancelled" | "saving")
	lastVersion += 1
	window.version = lastVersion
	for _, side in window.sides do
		side.confirmed = false
		windows[side.player] = if status == "open" then window else nil
	end
	tell(window, status)
end

local function invite(player: Player, other: any)
	if not other or other == player or not table.find(Players:GetPlayers(), other) or windows[other] then return end
	local theirs = invitations[other]
	if theirs and theirs.to == player and os.clock() < theirs.expires then
		invitations[other] = nil
		local function side(owner: Player): Side
			return { player = owner, offer = { userId = owner.UserId, pets = {}, coins = 0 }, confirmed = false }
		end
		update({ version = 0, sides = { side(other), side(player) } }, "open")
	else
		invitations[player] = { to = other, expires = os.clock() + 30 }
		remote:FireClient(other, "invited", player)
	end
end

local function offer(window: Window, side: Side, ids: { string }, coins: number)
	local data = Storage.dataOf(side.player)
	if not data or type(ids) ~= "table" or type(coins) ~= "number" then return end
	if coins % 1 ~= 0 or coins < 0 or coins > data.coins then return end -- The first test also rejects NaN.
	local pets: { [string]: string } = {}
	for _, id in ids do
		if not data.pets[id] or pets[id] or id == data.equipped then return end
		pets[id] = data.pets[id]
	end
	side.offer = { userId = side.player.UserId, pets = pets, coins = coins }
	update(window, "open")
end

local function confirm(window: Window, side: Side, version: unknown)
	if version ~= window.version or side.confirmed then return end
	side.confirmed = true
	tell(window, "open")
	local a, b = window.sides[1], window.sides[2]
	if not a.confirmed or not b.confirmed then return end
	task.wait(3)
	if version ~= window.version then return end
	-- The commit yields, so close the window first. No command can reach its offers after that.
	update(window, "saving")
	tell(window, Storage.commit(a.player, b.player, function(dataA: any, dataB: any)
		return swap(dataA, dataB, a.offer, b.offer)
	end))
end

remote.OnServerEvent:Connect(function(player: Player, command: unknown, first: any, second: any)
	local window = windows[player]
	if not window then
		if command == "invite" then
			invite(player, first)
		end
		return
	end
	local side = window.sides[if window.sides[1].player == player then 1 else 2]
	if command == "offer" then
		offer(window, side, first, second)
	elseif command == "confirm" then
		confirm(window, side, first)
	elseif command == "cancel" then
		update(window, "cancelled")
	end
end)

Players.PlayerRemoving:Connect(function(player: Player)
	invitations[player] = nil
	local window = windows[player]
	if window then
		update(window, "cancelled")
	end
end)
