-- The kit's own modules, from a place that has them, for the specs of a game in another one.

local newKitHost = import("kitHost")
local servers = import("servers")

local API = { "ServerScriptService", "Baton", "kit", "api" }
local WORLD = { "ServerScriptService", "Baton", "kit", "cloud", "world" }
local TESTEZ = { "ReplicatedStorage", "include", "node_modules", "@rbxts", "testez", "src" }

-- `place`: that of the kit; `gamePlace`: that of the specs.
return function(scheduler, place: number, gamePlace: number, onPrint: (string) -> ())
	local model = servers.library(place, onPrint, { __BATON_KIT = newKitHost(scheduler, gamePlace) })
	local library = { testez = model.find(table.unpack(TESTEZ)), require = model.require }

	function library.api()
		return model.require(model.find(table.unpack(API)))
	end

	-- Services for the specs themselves: as in a play test in Studio, on a cloud of their own that goes with their clock.
	local services
	local function start()
		local world = model.require(model.find(table.unpack(WORLD))).World.new({ seed = 1 })
		local clock = world.scheduler
		scheduler.follow({
			nextAt = function()
				return clock:nextAt()
			end,
			step = function()
				clock:step()
			end,
			passTo = function(at)
				clock:passTo(at)
			end,
			now = function()
				return clock.now
			end,
			problem = function()
				return world:takeThreadErrors()
			end,
			stays = true,
		})
		services = servers.servicesOf(world:startServer({ isStudio = true }))
	end
	library.services = setmetatable({}, {
		__index = function(_, name)
			if servers.SERVICES[name] == nil then
				return nil
			end
			if services == nil then
				start()
			end
			return services[name]
		end,
	})
	return library
end
