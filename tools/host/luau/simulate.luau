-- Plays the games of the random search, which come with the test place: one seed after the other, as long as there are
-- any. A failing one is played again with less and less going wrong.

local encode = import("json")
local servers = import("servers")

local SHRINK_SECONDS = tonumber(hostArgument("shrinkSeconds"))
local ONLY = if hostArgument("game") ~= "" then hostArgument("game") else nil

local function emit(event)
	hostEmit(encode(event))
end

local require = servers.load(1, function(text)
	emit({ type = "log", text = text })
end)
local playSeed = require("test", "simulation", "runSeed").playSeed
local shrink = require("kit", "chaos", "shrink").shrink
local hashOf = require("test", "simulation", "traceHash").hashOf

local rareStates = require("test", "simulation", "rareStates").RARE_STATES

if hostArgument("fleet") ~= "" then
	local fleet = require("test", "simulation", "fleet", "fleetSeed")
	local boot = import("extras").__BATON_BOOT
	rareStates = fleet.RARE_STATES
	playSeed = function(seed: number): any
		return fleet.playFleet(seed, boot)
	end
end

if ONLY == "differential" then
	local playDifferential = require("test", "simulation", "differential", "differentialSeed").playDifferential
	local boot = import("extras").__BATON_BOOT
	playSeed = function(seed: number): any
		local last = os.clock() + SHRINK_SECONDS
		return playDifferential(seed, boot, function()
			return os.clock() < last
		end)
	end
end

if ONLY == "lifetimes" then
	local life = require("test", "simulation", "lifetimes", "lifeSeed")
	local boot = import("extras").__BATON_BOOT
	rareStates = life.RARE_STATES
	playSeed = function(seed: number): any
		return life.playLife(seed, boot)
	end
end

emit({ type = "rareStates", names = if ONLY and ONLY ~= "lifetimes" then {} else rareStates })

local function describe(injections)
	local lines = {}
	for _, each in ipairs(injections) do
		table.insert(lines, string.format("  %.3f %s", each.at, each.text))
	end
	return lines
end

while true do
	local seed = hostNext()
	if seed == "" then
		break
	end
	local began = os.clock()
	local report = playSeed(tonumber(seed), { only = ONLY })
	local event = {
		seed = report.seed,
		mood = report.mood,
		serverSeconds = report.serverSeconds,
		writes = report.writes,
		failure = report.failure,
		counts = {},
		seconds = os.clock() - began,
	}
	for _, count in ipairs(report.counts) do
		table.insert(event.counts, { what = count[1], times = count[2] })
	end
	if report.failure ~= nil or hostArgument("hash") ~= "" then
		local trace: string = report.trace()
		-- Warnings name a function's module and line. Without those, moving code does not change the hash.
		event.hash = hashOf((string.gsub(trace, "ServerScriptService%.[%w_.]+:%d+", "")))
		event.trace = if report.failure ~= nil then trace else nil
	end
	if hostArgument("trace") ~= "" then
		emit({ type = "log", text = report.trace() })
	end
	if report.failure ~= nil and #report.violations > 0 then
		local last = os.clock() + SHRINK_SECONDS
		local shrunk = shrink(report, function()
			return os.clock() < last
		end, playSeed)
		event.failure = shrunk.report.failure
		event.injections = describe(shrunk.report.injections)
		event.games = shrunk.games
		event.injectionsBefore = #report.injections
	end
	emit({ type = "game", report = event })
end
emit({ type = "end" })
