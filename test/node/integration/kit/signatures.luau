-- One case for each emulated member that takes a User or an enum, or that passes arguments to the game.

local Cloud = require("@baton-kit").Cloud
local declared = require(script.Parent.declared)

local function newStage()
	local cloud = Cloud.new()
	local server = cloud:startServer({ scripts = false })
	local stage = { cloud = cloud, server = server, game = server.game, ann = server:join(7, "Ann") }
	stage.player = stage.ann.player
	cloud:wait(1)
	stage.humanoid = stage.player.Character.Humanoid
	function stage.make(className, parent)
		local instance = server.globals.Instance.new(className)
		instance.Parent = parent or server.game.Workspace
		return instance
	end
	function stage.use(target, value)
		server:run(function()
			server.booted.interact(target, stage.player, value)
		end)
		cloud:wait(2)
	end
	return stage
end

-- Each case passes its user ids and enum items through `as`, and returns true for the right result.
local METHODS = {
	["BadgeService.AwardBadge"] = function(s, as)
		return s.game.BadgeService:AwardBadge(as(7), 1)
	end,
	["BadgeService.AwardBadgeAsync"] = function(s, as)
		return s.game.BadgeService:AwardBadgeAsync(as(7), 1)
	end,
	["BadgeService.CheckUserBadgesAsync"] = function(s, as)
		return #s.game.BadgeService:CheckUserBadgesAsync(as(7), { 1 }) == 0
	end,
	["BadgeService.GetUserBadgesAsync"] = function(s, as)
		s.game.BadgeService:AwardBadge(7, 1)
		return s.game.BadgeService:GetUserBadgesAsync(as(7), { 1 })[1].BadgeId == 1
	end,
	["BadgeService.UserHasBadge"] = function(s, as)
		return s.game.BadgeService:UserHasBadge(as(7), 1) == false
	end,
	["BadgeService.UserHasBadgeAsync"] = function(s, as)
		return s.game.BadgeService:UserHasBadgeAsync(as(7), 1) == false
	end,
	["DataStoreService.GetRequestBudgetForRequestType"] = function(s, as)
		return s.game.DataStoreService:GetRequestBudgetForRequestType(as(Enum.DataStoreRequestType.UpdateAsync)) > 0
	end,
	["DataStoreService.SetRateLimitForRequestType"] = function(s, as)
		local service, kind = s.game.DataStoreService, Enum.DataStoreRequestType.StandardList
		service:SetRateLimitForRequestType(as(kind), 600, 0)
		s.server.globals.task.wait(120)
		return service:GetRequestBudgetForRequestType(kind) > 300
	end,
	["DataStore.ListVersionsAsync"] = function(s, as)
		local store = s.game.DataStoreService:GetDataStore("A")
		store:SetAsync("key", 1)
		store:RemoveAsync("key")
		local versions = store:ListVersionsAsync("key", as(Enum.SortDirection.Descending)):GetCurrentPage()
		return #versions == 2 and versions[1].IsDeleted
	end,
	["GroupService.GetGroupsAsync"] = function(s, as)
		return #s.game.GroupService:GetGroupsAsync(as(7)) == 0
	end,
	["GroupService.GetRolesInGroupAsync"] = function(s, as)
		return s.game.GroupService:GetRolesInGroupAsync(as(7), 1).IsMember == false
	end,
	["MarketplaceService.BindReceiptHandler"] = function(s, as)
		s.game.MarketplaceService:BindReceiptHandler(as(Enum.ReceiptType.DeveloperProduct), function() end)
		return s.game.MarketplaceService.ReceiptHandlers[1].kind == Enum.ReceiptType.DeveloperProduct
	end,
	["MarketplaceService.UserOwnsGamePassAsync"] = function(s, as)
		s.server.booted.interact("PromptGamePassPurchaseFinished", s.player, 9)
		return s.game.MarketplaceService:UserOwnsGamePassAsync(as(7), 9)
	end,
	["MemoryStoreSortedMap.GetRangeAsync"] = function(s, as)
		local map = s.game.MemoryStoreService:GetSortedMap("A")
		map:SetAsync("a", 1, 60)
		map:SetAsync("b", 1, 60)
		return map:GetRangeAsync(as(Enum.SortDirection.Descending), 1)[1].key == "b"
	end,
	["Player.IsFriendsWith"] = function(s, as)
		return s.player:IsFriendsWith(as(8)) == false
	end,
	["Player.IsFriendsWithAsync"] = function(s, as)
		return s.player:IsFriendsWithAsync(as(8)) == false
	end,
	["Players.GetPlayerByUserId"] = function(s, as)
		return s.game.Players:GetPlayerByUserId(as(7)) == s.player
	end,
	["Players.GetFriendsAsync"] = function(s, as)
		return s.game.Players:GetFriendsAsync(as(7)).IsFinished
	end,
	["Players.GetHumanoidDescriptionFromUserId"] = function(s, as)
		return s.game.Players:GetHumanoidDescriptionFromUserId(as(7)):IsA("HumanoidDescription")
	end,
	["Players.GetHumanoidDescriptionFromUserIdAsync"] = function(s, as)
		return s.game.Players:GetHumanoidDescriptionFromUserIdAsync(as(7)):IsA("HumanoidDescription")
	end,
	["Players.GetNameFromUserIdAsync"] = function(s, as)
		return s.game.Players:GetNameFromUserIdAsync(as(7)) == "Ann"
	end,
	["Players.GetUserThumbnailAsync"] = function(s, as)
		local kind, size = as(Enum.ThumbnailType.HeadShot), as(Enum.ThumbnailSize.Size48x48)
		return s.game.Players:GetUserThumbnailAsync(as(7), kind, size) == "rbxthumb://type=AvatarHeadShot&id=7&w=48&h=48"
	end,
	["TextService.FilterStringAsync"] = function(s, as)
		local result = s.game.TextService:FilterStringAsync("hi", 7, as(Enum.TextFilterContext.PublicChat))
		return result:GetNonChatStringForBroadcastAsync() == "hi"
	end,
}

-- Each case makes the member call `hear`.
local EVENTS = {}

-- Adds the cases of some events of a class. `provoke` gets a function that connects to an instance's event.
local function onEvents(className, events, provoke)
	for _, event in events do
		EVENTS[`{className}.{event}`] = function(s, hear)
			provoke(s, function(instance)
				s.server:run(function()
					instance[event]:Connect(hear)
				end)
				return instance
			end)
			s.cloud:wait(1)
		end
	end
end

local TREE = { "AncestryChanged", "AttributeChanged", "ChildAdded", "ChildRemoved", "DescendantAdded", "DescendantRemoving" }
onEvents("Instance", TREE, function(s, connect)
	local folder = connect(s.make("Folder"))
	folder:SetAttribute("a", 1)
	s.make("Folder", folder).Parent = nil
	folder.Parent = s.game.Lighting
end)
for _, className in { "RemoteEvent", "UnreliableRemoteEvent" } do
	onEvents(className, { "OnServerEvent" }, function(s, connect)
		s.ann:fire(connect(s.make(className)).Name)
	end)
end
onEvents("ClickDetector", { "MouseClick" }, function(s, connect)
	s.use(connect(s.make("ClickDetector", s.make("Part"))))
end)
onEvents("Humanoid", { "HealthChanged", "Touched" }, function(s, connect)
	connect(s.humanoid):TakeDamage(1)
	s.use(s.make("Part"))
end)
onEvents("MarketplaceService", { "PromptGamePassPurchaseFinished" }, function(s, connect)
	connect(s.game.MarketplaceService)
	s.use("PromptGamePassPurchaseFinished", 9)
end)
onEvents("BasePart", { "Touched", "TouchEnded" }, function(s, connect)
	s.use(connect(s.make("Part")))
end)
onEvents("Tool", { "Equipped" }, function(s, connect)
	s.use(connect(s.make("Tool", s.player.Backpack)))
end)
onEvents("Player", { "CharacterAdded", "CharacterAppearanceLoaded", "CharacterRemoving", "Chatted" }, function(s, connect)
	connect(s.player):LoadCharacter()
	s.use("Chatted", "hi")
end)
onEvents("Players", { "PlayerAdded", "PlayerRemoving" }, function(s, connect)
	connect(s.game.Players)
	s.server:join(8):leave()
end)
local HOLDS = { "PromptButtonHoldBegan", "PromptButtonHoldEnded" }
for className, events in {
	ProximityPrompt = { "Triggered", "TriggerEnded", table.unpack(HOLDS) },
	ProximityPromptService = { "PromptTriggered", "PromptTriggerEnded", table.unpack(HOLDS) },
} do
	onEvents(className, events, function(s, connect)
		local prompt = s.make("ProximityPrompt", s.make("Part"))
		prompt.HoldDuration = 0.5
		connect(if className == "ProximityPrompt" then prompt else s.game.ProximityPromptService)
		s.use(prompt)
	end)
end
onEvents("RunService", { "Heartbeat", "PostSimulation", "PreAnimation", "PreSimulation", "Stepped" }, function(s, connect)
	connect(s.game:GetService("RunService"))
end)
onEvents("DataModel", { "ServerRestartScheduled" }, function(s, connect)
	connect(s.game)
	s.server.server:announceRestart(60)
end)
onEvents("Sound", { "Played", "Paused", "Resumed", "Stopped" }, function(s, connect)
	local sound = connect(s.make("Sound"))
	for _, method in { "Play", "Pause", "Resume", "Stop" } do
		sound[method](sound)
	end
end)
onEvents("Team", { "PlayerAdded", "PlayerRemoved" }, function(s, connect)
	s.player.Team = connect(s.make("Team", s.game.Teams))
	s.player.Team = nil
end)
onEvents("TeleportService", { "TeleportInitFailed" }, function(s, connect)
	local service = connect(s.game:GetService("TeleportService"))
	s.cloud:fail("Teleport", 10)
	s.server:run(function()
		service:Teleport(2, s.player)
	end)
end)
for owner, className in { ValueBase = "NumberValue", IntValue = "IntValue", StringValue = "StringValue" } do
	onEvents(owner, { "Changed" }, function(s, connect)
		connect(s.make(className)).Value = 5
	end)
end

local function onServer(name, body)
	EVENTS[name] = function(s, hear)
		s.server:run(function()
			body(s, hear)
		end)
		s.cloud:wait(2)
	end
end
for owner, method in { DataStore = "GetDataStore", OrderedDataStore = "GetOrderedDataStore" } do
	onServer(`{owner}.UpdateAsync`, function(s, hear)
		local store = s.game.DataStoreService[method](s.game.DataStoreService, "A")
		store:SetAsync("key", 1)
		store:UpdateAsync("key", hear)
	end)
end
onServer("MemoryStoreSortedMap.UpdateAsync", function(s, hear)
	s.game.MemoryStoreService:GetSortedMap("A"):UpdateAsync("key", hear, 60)
end)
onServer("MessagingService.SubscribeAsync", function(s, hear)
	s.game.MessagingService:SubscribeAsync("topic", hear)
	s.game.MessagingService:PublishAsync("topic", 1)
end)
EVENTS["RemoteFunction.OnServerInvoke"] = function(s, hear)
	s.make("RemoteFunction").OnServerInvoke = hear
	s.ann:invoke("RemoteFunction")
end
EVENTS["MarketplaceService.ProcessReceipt"] = function(s, hear)
	s.game.MarketplaceService.ProcessReceipt = function(...)
		hear(...)
		return Enum.ProductPurchaseDecision.PurchaseGranted
	end
	s.ann:buy(1)
end
EVENTS["DataModel.BindToClose"] = function(s, hear)
	s.server:run(function()
		s.game:BindToClose(hear)
	end)
	s.server:close()
end

-- The kit passes a `DataStoreKeyInfo` as a table with its members.
local TABLES = { object = true, ReceiptInfo = true, DataStoreKeyInfo = true }

local function hasType(value, declaredType)
	local name, optional = string.match(declaredType, "^(.-)(%??)$")
	if value == nil then
		return optional == "?"
	elseif typeof(value) == "EnumItem" then
		return `Enum.{value.EnumType}` == name
	elseif typeof(value) == "Instance" then
		return value:IsA(name)
	end
	return name == "any" or name == "O" or typeof(value) == (if TABLES[name] then "table" else name)
end

local FORMS = {
	["ids and items"] = function(value)
		return value
	end,
	["Users and names"] = function(value)
		return if type(value) == "number" then User.fromId(value) else value.Name
	end,
	["Users and numbers"] = function(value)
		return if type(value) == "number" then User.fromId(value) else value.Value
	end,
}

return function()
	for name, count in declared.methods do
		for formName, form in FORMS do
			it(`{name} takes {formName}`, function()
				local case, stage, passed = assert(METHODS[name], `{name} has no case`), newStage(), 0
				local isRight = stage.server:run(function()
					return case(stage, function(value)
						passed += 1
						return form(value)
					end)
				end)
				assert(passed == count, `the case passes {passed} of {count} Users and enums`)
				expect(isRight).to.equal(true)
			end)
		end
	end

	for name, types in declared.events do
		it(`{name} passes all its arguments`, function()
			local case, heard = assert(EVENTS[name], `{name} has no case`), nil
			case(newStage(), function(...)
				heard = heard or { ... }
			end)
			assert(heard, "nothing was heard")
			for index, declaredType in types do
				assert(hasType(heard[index], declaredType), `argument {index} is {typeof(heard[index])}, not {declaredType}`)
			end
		end)
	end

	it("every case is for a declared member", function()
		for cases, members in { [METHODS] = declared.methods, [EVENTS] = declared.events } do
			for name in cases do
				assert(members[name], name)
			end
		end
	end)

	it("a player's User has their id, and survives a round trip through a string", function()
		local user = newStage().player.User
		expect(`{typeof(user)} {user.Id} {user.DomainType.Name}`).to.equal("User 7 Experience")
		assert(User.fromString(user:ToString()) == user and user ~= User.fromId(8), "users are compared by id")
		expect(function()
			User.fromString("7")
		end).to.throw()
	end)

	it("the reasons for a leave and a shutdown say what has happened", function()
		local s, reasons = newStage(), {}
		s.server:run(function()
			s.game.Players.PlayerRemoving:Connect(function(_, reason)
				table.insert(reasons, reason.Name)
			end)
			s.game:BindToClose(function(reason)
				table.insert(reasons, reason.Name)
			end)
			s.player:Kick()
		end)
		s.cloud:wait(1.1)
		s.server:join(8):leave()
		s.server.server:announceRestart(60, "RobloxMaintenance")
		s.server:close()
		expect(table.concat(reasons, " ")).to.equal("CreatorKick Unknown RobloxMaintenance")
	end)

	it("a reason that a spec passes as an enum item reaches the handlers", function()
		local s = newStage()
		local reasons = {}
		local function record(_, reason)
			table.insert(reasons, reason.Name)
		end
		s.server:run(function()
			s.game.ServerRestartScheduled:Connect(record)
			s.game.Players.PlayerRemoving:Once(record)
			s.game:BindToClose(function(reason)
				record(nil, reason)
			end)
		end)
		s.server.server:announceRestart(60, Enum.CloseReason.DeveloperUpdate)
		s.cloud:wait(1)
		s.server.server.playersService.PlayerRemoving:fire(s.player, Enum.PlayerExitReason.CreatorKick)
		s.cloud:wait(1)
		s.server:close()
		expect(table.concat(reasons, " ")).to.equal("DeveloperUpdate CreatorKick DeveloperUpdate")
	end)

	it("a spec can give one player its own stand-in for User", function()
		local s = newStage()
		s.player.User = 5
		expect(s.player.User).to.equal(5)
		expect(s.server:join(8).player.User.Id).to.equal(8)
	end)

	it("a gamepass's handler gets an id that is NaN", function()
		local s = newStage()
		local heard
		s.server:run(function()
			s.game.MarketplaceService.PromptGamePassPurchaseFinished:Connect(function(_, passId)
				heard = passId
			end)
		end)
		s.server:trigger("MarketplaceService", "PromptGamePassPurchaseFinished", s.player, 0 / 0, true)
		expect(heard ~= heard).to.equal(true)
	end)

	it("a gamepass that a spec buys is owned on every server, and a cancelled one is not", function()
		local s = newStage()
		local market = s.cloud:startServer({ scripts = false }).game.MarketplaceService
		for passId, wasPurchased in { true, false } do
			s.server:trigger(s.game.MarketplaceService.Name, "PromptGamePassPurchaseFinished", s.player, passId, wasPurchased)
			expect(market:UserOwnsGamePassAsync(7, passId)).to.equal(wasPurchased)
		end
		expect(market:UserOwnsGamePassAsync(8, 1)).to.equal(false)
		expect(market:PlayerOwnsBundleAsync(s.player, 1)).to.equal(false)
	end)

	it("a game's own members win, and get their arguments unchanged", function()
		local function echo(_, value)
			return value
		end
		local server = Cloud.new():startServer({
			scripts = false,
			services = { MarketplaceService = { UserOwnsGamePassAsync = echo }, DataStoreService = { GetRequestBudgetForRequestType = echo } },
			classes = { Player = { User = "own" } },
			globals = { User = { fromId = tostring } },
		})
		expect(server.game.MarketplaceService:UserOwnsGamePassAsync(User.fromId(7), 1)).to.equal(User.fromId(7))
		expect(server.game.DataStoreService:GetRequestBudgetForRequestType("GetAsync")).to.equal("GetAsync")
		expect(server:join(7).player.User).to.equal("own")
		expect(server.globals.User.fromId(7)).to.equal("7")
	end)
end
