-- Services that ask Roblox about a player. They answer as for a new player whom no policy restricts.

local api = import("api")
local define = import("values/define")

type State = any

local function checkPlayer(value: any)
	local state = define.states[value]
	if state == nil or state.className ~= "Player" then
		api.raise("Instance was not a player")
	end
end

local PolicyService = {}
function PolicyService.GetPolicyInfoForPlayerAsync(_: State, player: any): { [string]: any }
	checkPlayer(player)
	return {
		AllowedExternalLinkReferences = { "Discord", "Facebook", "GitHub", "Guilded", "Twitch", "X", "YouTube" },
		AreAdsAllowed = true,
		ArePaidRandomItemsRestricted = false,
		IsContentSharingAllowed = true,
		IsEligibleToPurchaseSubscription = true,
		IsPaidItemTradingAllowed = true,
		IsSubjectToChinaPolicies = false,
	}
end

local LocalizationService = {}
function LocalizationService.GetCountryRegionForPlayerAsync(_: State, player: any): string
	checkPlayer(player)
	return "US"
end

local GroupService = {}
function GroupService.GetGroupsAsync(): { any }
	return {}
end
function GroupService.GetRolesInGroupAsync(): { IsMember: boolean, Roles: { any } }
	return { IsMember = false, Roles = {} }
end

local FriendPages = { IsFinished = true }
function FriendPages.GetCurrentPage(): { any }
	return {}
end

-- The text filter lets every text through.
local function filter(_: State, text: any): string
	if type(text) ~= "string" and type(text) ~= "number" then
		api.raise(`The text to filter must be a string, got {define.typeof(text)}`)
	end
	return tostring(text)
end

local TextService = {}
function TextService.FilterStringAsync(state: State, text: any): any
	local result = state.world.create("TextFilterResult")
	define.states[result].text = filter(state, text)
	return result
end

local function filteredText(state: State): string
	return state.text or ""
end

return {
	Chat = { FilterStringAsync = filter, FilterStringForBroadcast = filter },
	FriendPages = FriendPages,
	GroupService = GroupService,
	LocalizationService = LocalizationService,
	PolicyService = PolicyService,
	TextFilterResult = {
		GetChatForUserAsync = filteredText,
		GetNonChatStringForBroadcastAsync = filteredText,
		GetNonChatStringForUserAsync = filteredText,
	},
	TextService = TextService,
}
