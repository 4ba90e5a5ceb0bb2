-- TeleportService. Each of its calls becomes a `Trip`, which the server's `Travel` carries out: see kit/api/host.ts.

local api = import("api")
local define = import("values/define")
local transfer = import("transfer")
local tree = import("tree")
local Enum = import("values/enums")

type State = any
type Trip = { placeId: number, players: { any }, joinData: any, jobId: string?, accessCode: string?, privateServerId: string? }

-- How long Roblox takes to accept or refuse a call.
local CALL_SECONDS = 0.5
local OUTAGE = "HTTP 500 (Internal Server Error)"

local function travelOf(state: State): any
	return state.world.travel or api.raise("TeleportService works only on a server of a Cloud. Run this code in one that cloud:startServer() returns.")
end

local function unlessEmpty(text: string?): string?
	return if text == "" then nil else text
end

local function privateServerIdOf(accessCode: string): string
	return `private-{accessCode}`
end

-- No random draw, which would shift the game's own.
local function newAccessCode(state: State): string
	state.reservations = (state.reservations or 0) + 1
	return `{state.world.game.JobId}-{state.reservations}`
end

local function tripOf(state: State, placeId: number, players: { any }, data: any, jobId: string?, accessCode: string?): Trip
	if tonumber(placeId) == nil then
		api.raise(`A teleport needs the id of a place, and got {define.typeof(placeId)}`)
	elseif type(players) ~= "table" or #players == 0 then
		api.raise("A teleport needs at least one Player")
	end
	local members = {}
	for index, player in ipairs(players) do
		if define.states[player] == nil or player.ClassName ~= "Player" then
			api.raise(`Only a Player can be teleported, not {define.typeof(player)}`)
		end
		members[index] = player.UserId
	end
	local game = state.world.game
	return {
		placeId = tonumber(placeId),
		players = table.clone(players),
		jobId = jobId,
		accessCode = accessCode,
		privateServerId = accessCode and privateServerIdOf(accessCode),
		joinData = {
			SourceGameId = game.GameId,
			SourcePlaceId = game.PlaceId,
			Members = if #members > 1 then members else nil,
			TeleportData = transfer.toOtherServer(data),
		},
	}
end

-- Tells the game, with options for another try.
local function refuse(state: State, trip: Trip, result: any, message: string)
	for _, player in trip.players do
		local options = state.world.create("TeleportOptions")
		options.ServerInstanceId, options.ReservedServerAccessCode = trip.jobId or "", trip.accessCode or ""
		options.ReservedServerId = if trip.accessCode then "" else trip.privateServerId or ""
		options:SetTeleportData(trip.joinData.TeleportData)
		tree.fire(state, "TeleportInitFailed", player, result, message, trip.placeId, options)
	end
end

local function send(state: State, trip: Trip)
	local travel = travelOf(state)
	if travel.isDown() then
		refuse(state, trip, Enum.TeleportResult.Failure, OUTAGE)
	elseif trip.jobId and travel.jobIdFor(trip) == nil then
		refuse(state, trip, Enum.TeleportResult.GameEnded, "The server has ended")
	else
		travel.send(trip)
	end
end

-- For the calls that yield: they throw in an outage.
local function awaitRoblox(state: State)
	local travel = travelOf(state)
	state.world.task.wait(CALL_SECONDS)
	if travel.isDown() then
		error(OUTAGE, 0)
	end
end

-- For the calls that return at once.
local function sendSoon(state: State, trip: Trip)
	travelOf(state)
	state.world.detached(function()
		state.world.task.wait(CALL_SECONDS)
		send(state, trip)
	end)
end

local TeleportService = {}

function TeleportService.TeleportAsync(state: State, placeId: number, players: { any }, options: any): any
	options = options or state.world.create("TeleportOptions")
	local jobId, accessCode = unlessEmpty(options.ServerInstanceId), unlessEmpty(options.ReservedServerAccessCode)
	if (jobId and accessCode) or (options.ShouldReserveServer and (jobId or accessCode)) then
		api.raise("Set only one of ServerInstanceId, ReservedServerAccessCode and ShouldReserveServer")
	elseif options.ShouldReserveServer then
		accessCode = newAccessCode(state)
	end
	local trip = tripOf(state, placeId, players, options:GetTeleportData(), jobId, accessCode)
	if not (jobId or accessCode) then
		trip.privateServerId = unlessEmpty(options.ReservedServerId)
	end
	awaitRoblox(state)
	send(state, trip)
	local result = state.world.create("TeleportAsyncResult")
	result.ReservedServerAccessCode, result.PrivateServerId = accessCode or "", trip.privateServerId or ""
	return result
end

function TeleportService.TeleportPartyAsync(state: State, placeId: number, players: { any }, data: any): string
	local trip = tripOf(state, placeId, players, data)
	awaitRoblox(state)
	local jobId = travelOf(state).jobIdFor(trip)
	trip.jobId = jobId
	send(state, trip)
	return jobId
end

function TeleportService.Teleport(state: State, placeId: number, player: any, data: any)
	sendSoon(state, tripOf(state, placeId, { player }, data))
end

function TeleportService.TeleportToSpawnByName(state: State, placeId: number, _spawn: string, player: any, data: any)
	sendSoon(state, tripOf(state, placeId, { player }, data))
end

function TeleportService.TeleportToPlaceInstance(state: State, placeId: number, jobId: string, player: any, _spawn: string?, data: any)
	sendSoon(state, tripOf(state, placeId, { player }, data, jobId))
end

function TeleportService.TeleportToPrivateServer(state: State, placeId: number, accessCode: string, players: { any }, _spawn: string?, data: any)
	sendSoon(state, tripOf(state, placeId, players, data, nil, accessCode))
end

function TeleportService.ReserveServerAsync(state: State): (string, string)
	awaitRoblox(state)
	local accessCode = newAccessCode(state)
	return accessCode, privateServerIdOf(accessCode)
end
TeleportService.ReserveServer = TeleportService.ReserveServerAsync

local TeleportOptions = {}

function TeleportOptions.SetTeleportData(state: State, data: any)
	state.data = transfer.toOtherServer(data)
end

function TeleportOptions.GetTeleportData(state: State): any
	return transfer.toOtherServer(state.data)
end

return { TeleportService = TeleportService, TeleportOptions = TeleportOptions }
