-- User. A player's has their `UserId` as its id, in the domain of this experience.

local api = import("api")
local define = import("values/define")
local Enum = import("values/enums")

-- The kit's `game.GameId`.
local DOMAIN_ID = 1

local kind = define.type("User", { "Id", "DomainType", "DomainId" })
local User = {}

-- Roblox does not document the format of this string.
function kind.methods.ToString(self: any): string
	return string.format("experience-%d-%d", self.DomainId, self.Id)
end
kind.operators.__tostring = kind.methods.ToString

function User.fromId(id: any): any
	if tonumber(id) == nil then
		api.raise(`User.fromId takes a user id, not {define.typeof(id)}`)
	end
	return kind.make({ Id = tonumber(id), DomainType = Enum.DomainType.Experience, DomainId = DOMAIN_ID })
end

-- A string that was made on Roblox has another format, so it is refused.
function User.fromString(text: any): any
	local id = string.match(tostring(text), `^experience%-{DOMAIN_ID}%-(%-?%d+)$`)
	return User.fromId(id or api.missing("User.fromString", "User", "fromString")())
end

return { User = User }
