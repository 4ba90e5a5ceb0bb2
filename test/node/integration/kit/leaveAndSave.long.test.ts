import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { runBuiltKit, writeGame } from "../../../../tools/lib/kitGames.ts";
import { tempFolder } from "../../support/tempFolder.ts";

const SPEC = `local Cloud = require("@baton-kit").Cloud

local LEAVES = {
	leave = function(_, client) client:leave() end,
	kick = function(server, client) server:run(function() client.player:Kick() end) end,
	hop = function(_, client, cloud) client:hop(cloud:startServer()) end,
}

return function()
	for _, deferredSignals in { false, true } do
		for how, leave in LEAVES do
			it(\`a {how} fires CharacterRemoving before PlayerRemoving, with deferredSignals = {deferredSignals}\`, function()
				local cloud = Cloud.new({ switches = { deferredSignals = deferredSignals } })
				local server = cloud:startServer()
				local client = server:join(1)
				cloud:wait(1)
				local events, character = {}, client.player.Character
				server:run(function()
					client.player.CharacterRemoving:Connect(function(removed)
						table.insert(events, \`character with {removed.PrimaryPart}\`)
					end)
					server.game.Players.PlayerRemoving:Connect(function(player)
						table.insert(events, \`player with {player.Character}, in {character.Parent}\`)
					end)
				end)
				leave(server, client, cloud)
				cloud:wait(10)
				expect(table.concat(events, "; ")).to.equal("character with HumanoidRootPart; player with nil, in Workspace")
				expect(character.Parent).to.equal(nil)
			end)
		end
	end

	it("a player's Presence is Connected", function()
		local server = Cloud.new():startServer()
		expect(server:join(1).player.Presence).to.equal(Enum.PlayerPresence.Connected)
		expect(Enum.PlayerPresence.Loading.Value).to.equal(0)
	end)

	it("SetAsync and IncrementAsync store the metadata of their options", function()
		local server = Cloud.new():startServer()
		server:run(function()
			local store = server.game.DataStoreService:GetDataStore("Tagged")
			local set, increment = Instance.new("DataStoreSetOptions"), Instance.new("DataStoreIncrementOptions")
			expect(next(set:GetMetadata())).to.equal(nil)
			local metadata = { loads = 3 }
			set:SetMetadata(metadata)
			metadata.loads = 4
			increment:SetMetadata(metadata)
			store:SetAsync("a", 5, { 1 }, set)
			store:IncrementAsync("b", 1, { 1 }, increment)
			for key, loads in { a = 3, b = 4 } do
				expect(select(2, store:GetAsync(key)):GetMetadata().loads).to.equal(loads)
			end
		end)
	end)
end`;

test("the kit removes a player and tags a write as Roblox does", async () => {
	const game = writeGame(tempFolder(), {
		"default.project.json": { $className: "DataModel", ServerScriptService: { $path: "src" } },
		"src/engine.spec.luau": SPEC,
	});
	const { code, output } = await runBuiltKit("test", join(game, "default.project.json"));
	assert.equal(code, 0, output);
	assert.match(output, /^8 passed, 0 failed/m);
});
