import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { runBuiltKit, writeGame } from "../../../../tools/lib/kitGames.ts";
import { tempFolder } from "../../support/tempFolder.ts";

const SPEC = `local Cloud = require("@baton-kit").Cloud

-- Each returns true for the answer of a new player whom nothing restricts.
local WEB_CALLS = {
	function(game, player)
		local policy = game.PolicyService:GetPolicyInfoForPlayerAsync(player)
		return policy.ArePaidRandomItemsRestricted == false and policy.IsPaidItemTradingAllowed
	end,
	function(game, player) return game.MarketplaceService:GetUserSubscriptionStatusAsync(player, "EXP-1").IsSubscribed == false end,
	function(game, player)
		return game.MarketplaceService:GetUserSubscriptionDetailsAsync(player, "EXP-1").SubscriptionState.Name == "NeverSubscribed"
	end,
	function(game, player) return #game.MarketplaceService:GetUserSubscriptionPaymentHistoryAsync(player, "EXP-1") == 0 end,
	function(game) return game.Players:GetHumanoidDescriptionFromUserId(1).HeightScale == 1 end,
	function(game) return game.Players:GetHumanoidDescriptionFromUserIdAsync(1):IsA("HumanoidDescription") end,
	function(game)
		local pages = game.Players:GetFriendsAsync(1)
		return pages.IsFinished and #pages:GetCurrentPage() == 0
	end,
	function(game) return #game.GroupService:GetGroupsAsync(1) == 0 end,
	function(game) return game.GroupService:GetRolesInGroupAsync(1, 7).IsMember == false end,
	function(game) return #game.BadgeService:CheckUserBadgesAsync(1, { 7 }) == 0 end,
	function(game, player) return game.LocalizationService:GetCountryRegionForPlayerAsync(player) == "US" end,
	function(game) return game.TextService:FilterStringAsync("Rex", 1):GetNonChatStringForBroadcastAsync() == "Rex" end,
	function(game) return game.TextService:FilterStringAsync("Rex", 1):GetNonChatStringForUserAsync(2) == "Rex" end,
	function(game, player) return game.Chat:FilterStringAsync("Rex", player, player) == "Rex" end,
	function(game, player) return game.Chat:FilterStringForBroadcast("Rex", player) == "Rex" end,
}

return function()
	for _, slowCalls in { false, true } do
		it(\`answers calls about a player, with slowCalls = {slowCalls}\`, function()
			local cloud = Cloud.new({ slowCalls = slowCalls })
			local server = cloud:startServer({ scripts = false })
			local player = server:join(1).player
			for index, call in WEB_CALLS do
				local before = cloud:now()
				assert(server:run(function() return call(server.game, player) end), \`the answer of call {index}\`)
				assert(cloud:now() > before == slowCalls, \`the duration of call {index}\`)
			end
			cloud:wait(1)
			expect(player.Character.Humanoid:GetAppliedDescription().ClassName).to.equal("HumanoidDescription")
			expect(#server.output).to.equal(0)
		end)
	end

	it("rejects wrong arguments, prefers the spec's answers, and still refuses other methods", function()
		local own = { GroupService = { GetGroupsAsync = function() return { "own" } end } }
		local game = Cloud.new():startServer({ scripts = false, services = own }).game
		expect(game.GroupService:GetGroupsAsync(1)[1]).to.equal("own")
		expect(function() game.PolicyService:GetPolicyInfoForPlayerAsync(1) end).to.throw("not a player")
		expect(function() game.TextService:FilterStringAsync({}, 1) end).to.throw("must be a string")
		expect(function() game.GroupService:GetGroupInfoAsync(1) end).to.throw("needs the real Roblox")
	end)

	it("leads each ReservedServerId to one reserved server, from any server", function()
		local cloud = Cloud.new()
		local function teleport(userId, id)
			local lobby = cloud:startServer({ scripts = false })
			local client, options = lobby:join(userId), lobby.globals.Instance.new("TeleportOptions")
			options.ReservedServerId = id
			local result = lobby:run(function()
				return lobby.game.TeleportService:TeleportAsync(1, { client.player }, options)
			end)
			cloud:wait(5)
			expect(\`{result.PrivateServerId} {client.server.game.PrivateServerId} {result.ReservedServerAccessCode}\`).to.equal(\`{id} {id} \`)
			return client.server
		end
		cloud:expectWarning("has started no script")
		local first = teleport(1, "match-1")
		expect(teleport(2, "match-2")).never.to.equal(first)
		expect(teleport(3, "match-1")).to.equal(first)
	end)

	it("has SecurityCapabilities", function()
		local basic, chat = Enum.SecurityCapability.Basic, Enum.SecurityCapability.Chat
		local both = SecurityCapabilities.new(basic):Add(chat)
		expect(typeof(both)).to.equal("SecurityCapabilities")
		expect(both:Remove(chat)).to.equal(SecurityCapabilities.new(basic))
		expect(both:Remove(chat):Contains(both)).to.equal(false)
		expect(SecurityCapabilities.fromCurrent():Contains(both, chat)).to.equal(true)
	end)
end`;

test("the kit emulates the common calls about a player", async () => {
	const game = writeGame(tempFolder(), {
		"default.project.json": { $className: "DataModel", ServerScriptService: { Game: { $path: "src" } } },
		"src/calls.spec.luau": SPEC,
	});
	const { code, output } = await runBuiltKit("test", join(game, "default.project.json"), "--strict");
	assert.equal(code, 0, output);
	assert.match(output, /^5 passed, 0 failed/m);
});
