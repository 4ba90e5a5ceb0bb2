-- A trade window: one player offers a pet, the other accepts, and the first confirms.

local Players = game:GetService("Players")
local Baton = require(script.Parent.Baton)
local playerData = require(script.Parent.Data)

type Window = { from: Player, to: Player, pet: string, isAccepted: boolean }

local windows: { [number]: Window? } = {}
local lastId = 0

local function newRemote(name: string): RemoteEvent
	local remote = Instance.new("RemoteEvent")
	remote.Name = name
	remote.Parent = game:GetService("ReplicatedStorage")
	return remote
end
local offer, accept, confirm = newRemote("Offer"), newRemote("Accept"), newRemote("Confirm")

offer.OnServerEvent:Connect(function(player: Player, userId: number, pet: string)
	local friend = Players:GetPlayerByUserId(userId)
	if friend and friend ~= player then
		lastId += 1
		windows[lastId] = { from = player, to = friend, pet = pet, isAccepted = false }
		offer:FireClient(friend, lastId, pet)
	end
end)

accept.OnServerEvent:Connect(function(player: Player, id: number)
	local window = windows[id]
	if window and window.to == player then
		window.isAccepted = true
		accept:FireClient(window.from, id)
	end
end)

confirm.OnServerEvent:Connect(function(player: Player, id: number)
	local window = windows[id]
	if not window or window.from ~= player or not window.isAccepted then
		return
	end
	windows[id] = nil
	local mine, theirs = playerData:profileOf(player), playerData:profileOf(window.to)
	if not mine or not theirs then
		return
	end
	Baton.trade(mine, theirs, Baton.editing(function(from: any, to: any): boolean
		local index = table.find(from.pets, window.pet)
		if index == nil then
			return false
		end
		table.remove(from.pets, index)
		table.insert(to.pets, window.pet)
		return true
	end))
end)
