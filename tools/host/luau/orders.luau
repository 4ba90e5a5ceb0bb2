-- Plays the small cases of the search in every order up to a bound, one part of one case after the other, as long as
-- there are any: `<case> <part>`. `plain`, or any order, instead of the part plays that one alone.

local encode = import("json")
local servers = import("servers")

local DEPTH = tonumber(hostArgument("depth"))
local PARTS = tonumber(hostArgument("parts"))

local function emit(event)
	hostEmit(encode(event))
end

local require = servers.load(1, function(text)
	emit({ type = "log", text = text })
end)
local exploreOrders = require("test", "simulation", "orders", "exploreOrders").exploreOrders
local playOrder = require("test", "simulation", "orders", "playOrder").playOrder
local parseOrder = require("test", "simulation", "orders", "order").parseOrder
local cases = {}
local names = {}
for _, small in require("test", "simulation", "orders", "smallCases").SMALL_CASES do
	cases[small.name] = small
	table.insert(names, small.name)
end
emit({ type = "smallCases", names = names })

while true do
	local name, part = string.match(hostNext(), "^(%S+) (%S+)$")
	if name == nil then
		break
	end
	local small = cases[name]
	local event = { case = name, orders = 1, decisions = 0, beyond = 0 }
	if tonumber(part) ~= nil then
		local explored = exploreOrders(small, { depth = DEPTH, part = tonumber(part), parts = PARTS })
		event.orders = explored.orders
		event.decisions = explored.decisions
		event.beyond = explored.beyond
		if explored.failed ~= nil then
			event.order = explored.failed.order
			event.failure = explored.failed.failure
		end
	else
		local report = playOrder(small, parseOrder(part))
		event.decisions = #report.options
		event.order = part
		event.failure = report.failure
		if hostArgument("trace") ~= "" then
			emit({ type = "log", text = report.trace() })
		end
	end
	emit({ type = "orders", report = event })
end
emit({ type = "end" })
