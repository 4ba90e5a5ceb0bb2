import assert from "node:assert/strict";
import { test } from "node:test";
import { searchFiles } from "./batonGames.ts";

const driverWith = (options: string, opens = "driver:attach()"): string =>
	`local driver = Baton.DataDriver.new({ name = "Data", defaults = { coins = 7 }, ${options} })
	${opens}
	return driver`;

const dropIn = (store: string, load: string, release: string): string => `local store, profiles = ${store}, {}
	game.Players.PlayerAdded:Connect(function(player)
		local profile = store:${load}(tostring(player.UserId))
		if profile and not player.Parent then profile:${release}() else profiles[player] = profile end
	end)
	game.Players.PlayerRemoving:Connect(function(player)
		if profiles[player] then profiles[player]:${release}() end
	end)
	return "Data"`;

/** Modules that store 7 coins for each player in the DataStore "Data", and return what a rule passes to `calm.all`. */
const GAMES: Readonly<Record<string, string>> = {
	"a scope": driverWith('scope = "Season2"'),
	"a key function": driverWith("key = function(player) return `u/{player.UserId}` end"),
	shareWith: driverWith('shareWith = "ProfileStore", key = function(player) return `Player_{player.UserId}` end'),
	"lockless profiles": driverWith(
		'scope = "Season2"',
		`local see = driver:message("see", function() return { coins = 7, isSeen = true } end)
		game.Players.PlayerAdded:Connect(function(player)
			local profile = driver:lockless(player.UserId):unwrap()
			profile:queue(see, nil)
			profile:save()
		end)`,
	),
	"ProfileStore's API": dropIn(
		'require(script.Parent.Baton.ProfileStore).New("Data", { coins = 7 })',
		"StartSessionAsync",
		"EndSession",
	),
	"ProfileService's API and a scope": dropIn(
		'require(script.Parent.Baton.ProfileService).GetProfileStore({ Name = "Data", Scope = "Season2" }, { coins = 7 })',
		"LoadProfileAsync",
		"Release",
	),
};

function search(game: string, fields: string, ...flags: Array<string>) {
	const files = {
		"src/Data.luau": `local Baton = require(script.Parent.Baton)\n${game}`,
		"src/main.server.luau": "require(script.Parent.Data)",
		"src/chaos.luau": `local source = require(script.Parent.Data)\nreturn { actions = {}, ${fields} }`,
	};
	return searchFiles(files, ...flags);
}

for (const [title, game] of Object.entries(GAMES)) {
	test(`a rule gets every player's data in a game with ${title}`, async () => {
		const { code, output } = await search(
			game,
			`rules = { all = function(calm)
				for _, each in { source, "Data" } do
					local coins = 0
					for _, stored in calm:all(each) do coins += stored.data.coins end
					assert(coins == 7 * #calm.userIds and coins > 0, \`{coins} coins for {#calm.userIds} players\`)
				end
			end }`,
		);
		assert.equal(code, 0, output);
	});
}

test("a rule that reads a store which no server opens fails the search, unless that is expected", async () => {
	const reads = (source: string): string => `rules = { all = function(calm) calm:all(${source}) end }`;
	const { code, output } = await search(driverWith(""), reads('"Dta"'));
	assert.equal(code, 1, output);
	assert.match(output, /^Broken: the module "chaos" names only[^]*Dta: no server opened it\. Did you mean "Data"\?/);
	assert.equal((await search(driverWith(""), `${reads('"Dta"')}, expectedErrors = { "missing Dta" }`)).code, 0);
	assert.match((await search(driverWith(""), reads("{ Name = 1 }"))).output, /takes a driver or a store's name/);
});

test("a rule gets a game's own value that has a field Meta, and no record without data", async () => {
	const game = driverWith(
		"",
		`driver:attach()
		task.spawn(function()
			local store = game:GetService("DataStoreService"):GetDataStore("Own")
			store:SetAsync("Waiting", { Meta = { Turn = 0, Migrations = {} } })
			store:SetAsync("Bank", { coins = -5, Meta = { version = 1 } })
		end)`,
	);
	const { output } = await search(
		game,
		`rules = { debt = function(calm)
			local banks = calm:all("Own")
			return if #banks > 0 then \`{banks[1].data.coins} coins in {#banks} bank\` else nil
		end }`,
	);
	assert.match(output, /-5 coins in 1 bank/);
});
