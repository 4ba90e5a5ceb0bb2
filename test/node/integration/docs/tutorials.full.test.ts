import { copyFileSync, cpSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import {
	blocksOf,
	growingPrograms,
	SAMPLE_LANGUAGES,
	sampleWith,
	textOfProgram,
} from "../../../../tools/docs/blocks.ts";
import { StepFailure } from "../../../../tools/lib/failure.ts";
import { runBuiltKit, writeGame } from "../../../../tools/lib/kitGames.ts";
import { makeGame } from "../../../../tools/lib/packedGame.ts";
import { fromRoot } from "../../../../tools/lib/root.ts";
import { tempFolder } from "../../support/tempFolder.ts";
import { builtModel, packedPackages } from "../builds.ts";
import { petsChaos } from "./chaosSamples.ts";

/** What docs/chaos.md describes in words: the driver's module, and the remote that calls `give`. */
const DATA = `local playerData = require(script.Parent.Baton).DataDriver.new({ name = "PlayerData", defaults = { coins = 100 } })
playerData:attach()
return playerData`;
const TYPESCRIPT_DATA = `import { DataDriver } from "@rbxts/baton";
export { editing, trade } from "@rbxts/baton";
export const playerData = new DataDriver({ name: "PlayerData", defaults: { coins: 100 } });
playerData.attach();`;
const withRemote = (names: string, give: string): string => `local Baton, playerData = ${names}
${give}
local remote = Instance.new("RemoteEvent", game.ReplicatedStorage)
remote.Name = "Give"
remote.OnServerEvent:Connect(function(player, userId, coins)
	local friend = game.Players:GetPlayerByUserId(userId)
	if friend then give(player, friend, coins) end
end)`;

/** The page's fix, which it describes in words. */
const GIVE_BY_TRADE = `local function give(player, friend, coins)
	local mine, theirs = playerData:profileOf(player), playerData:profileOf(friend)
	if not mine or not theirs or coins <= 0 or coins % 1 ~= 0 then return end
	Baton.trade(mine, theirs, Baton.editing(function(from, to)
		if from.coins < coins then return false end
		from.coins -= coins
		to.coins += coins
		return true
	end))
end`;

const luauOf = (page: string): ReadonlyArray<string> =>
	blocksOf(page, readFileSync(fromRoot(page), "utf8"), "luau").map(({ code }) => `${code}\n`);

const projectOf = (game: string): string => join(game, "default.project.json");

const model = await builtModel(tempFolder());

function newGame(): string {
	const folder = tempFolder();
	const service = { $path: "src", Baton: { $path: "Baton.rbxm" } };
	writeGame(folder, { "default.project.json": { $className: "DataModel", ServerScriptService: service } });
	copyFileSync(model, join(folder, "Baton.rbxm"));
	return folder;
}

async function expectKit(
	page: string,
	args: ReadonlyArray<string>,
	code: number,
	text: string | RegExp,
): Promise<void> {
	const run = await runBuiltKit(...args);
	if (run.code === code && (typeof text === "string" ? run.output.includes(text) : text.test(run.output))) return;
	const wanted = `the game of ${page} should exit with ${code}, and say "${String(text)}"`;
	throw new StepFailure(wanted, `${wanted}. It said:\n${run.output}`);
}

// consumer.long.test.ts follows the page in TypeScript.
test("the Luau game of docs/testing.md fails, and passes after the page's fix", async () => {
	const game = newGame();
	const page = "docs/testing.md";
	const [coinsSpec, screenSpec, storedSpec] = luauOf(page);
	const first = textOfProgram(growingPrograms("luau").at(-1)!);
	writeGame(game, { "src/main.server.luau": first, "src/coins.spec.luau": coinsSpec! });
	await expectKit(page, ["test", projectOf(game)], 1, 'got "Ann has 30 coins"');
	writeGame(game, {
		"src/main.server.luau": first.replace('profile:increment("coins", 10)', ""),
		"src/screen.spec.luau": screenSpec!,
		"src/stored.spec.luau": storedSpec!,
	});
	await expectKit(page, ["test", projectOf(game), "--strict"], 0, "3 passed, 0 failed");
});

const CHAOS_PAGE = "docs/chaos.md";

/** The page's game without its script, which is in Luau: its path, its `Baton` and `playerData`, and its `give`. */
interface GivingGame {
	readonly game: string;
	readonly script: string;
	readonly names: string;
	readonly faulty: string;
}

function givingInLuau(): GivingGame {
	const [faulty, chaos] = luauOf(CHAOS_PAGE);
	const game = writeGame(newGame(), { "src/Data.luau": DATA, "src/chaos.luau": chaos! });
	const names = "require(script.Parent.Baton), require(script.Parent.Data)";
	return { game, script: "src/main.server.luau", names, faulty: faulty! };
}

async function givingInTypeScript(): Promise<GivingGame> {
	const { game } = await makeGame(await packedPackages(), ["test", "consumer"], {
		"server/data.ts": TYPESCRIPT_DATA,
		"server/give.ts": `import { playerData } from "./data";\nexport ${sampleWith(CHAOS_PAGE, "ts", "function give")}`,
		"tests/chaos.ts": sampleWith(CHAOS_PAGE, "ts", "rules"),
	});
	// Without its tsconfig, the kit takes the compiled files as they are.
	rmSync(join(game, "tsconfig.json"));
	const names = "require(script.Parent.data), require(script.Parent.data).playerData";
	return {
		game,
		script: "out/server/main.server.luau",
		names,
		faulty: "local give = require(script.Parent.give).give",
	};
}

for (const language of SAMPLE_LANGUAGES) {
	test(`the game of docs/chaos.md breaks a rule, and keeps it after the page's fix (${language})`, async () => {
		const { game, script, names, faulty } = language === "ts" ? await givingInTypeScript() : givingInLuau();
		const search = ["chaos", projectOf(game), "--games", "12", "--whole"];
		writeGame(game, { [script]: withRemote(names, faulty) });
		await expectKit(CHAOS_PAGE, search, 1, "Broken: no coin is made or lost");
		writeGame(game, { [script]: withRemote(names, GIVE_BY_TRADE) });
		await expectKit(CHAOS_PAGE, search, 0, "every rule was kept");
	});
}

const ON_DRIVER = `${DATA.replace(/return playerData$/, "")}
local function dataOf(player: Player): any
	local profile = playerData:profileOf(player)
	return profile and profile.data
end
local function edit(player: Player, change: any) playerData:profileOf(player):edit(change) end`;
/** For each kind of call, Luau that loads the players and defines `dataOf`, `edit` and `commit`. */
const COMMITS = {
	trade: `${ON_DRIVER}
	local function commit(a: Player, b: Player, change: any)
		Baton.trade(playerData:profileOf(a), playerData:profileOf(b), Baton.editing(change))
	end`,
	transaction: `${ON_DRIVER}
	local function commit(a: Player, b: Player, change: any)
		local profiles = { playerData:profileOf(a), playerData:profileOf(b) }
		playerData:transaction(profiles, Baton.editing(function(all: any): any return change(all[1], all[2]) end))
	end`,
	TradeAsync: `local store, profiles = Baton.ProfileStore.New("PlayerData", { coins = 100 }), {}
	game.Players.PlayerAdded:Connect(function(player: Player)
		profiles[player] = store:StartSessionAsync(tostring(player.UserId))
		if profiles[player] and not player.Parent then profiles[player]:EndSession() end
	end)
	game.Players.PlayerRemoving:Connect(function(player: Player)
		if profiles[player] then profiles[player]:EndSession() end
	end)
	local function dataOf(player: Player): any
		return profiles[player] and profiles[player]:IsActive() and profiles[player].Data
	end
	local function edit(player: Player, change: any) change(dataOf(player)) end
	local function commit(a: Player, b: Player, change: any)
		store:TradeAsync({ profiles[a], profiles[b] }, function(): any return change(dataOf(a), dataOf(b)) end)
	end`,
};

/** Players give and spend coins. `give` always checks before its call, and `check` runs inside its function. */
const spendingGame = (library: string, check: string): string => `local Baton = require(script.Parent.Baton)
${library}
return {
	actions = {
		give = function(ann: any)
			local bob = ann:partner()
			if not (bob and dataOf(bob.player) and dataOf(ann.player)) or dataOf(ann.player).coins < 10 then return end
			commit(ann.player, bob.player, function(from: any, to: any): boolean
				${check}
				from.coins -= 10
				to.coins += 10
				return true
			end)
		end,
		spend = function(ann: any)
			if dataOf(ann.player) then edit(ann.player, function(data: any) data.coins = math.min(data.coins, 0) end) end
		end,
	},
	rules = { ["nobody is in debt"] = function(calm: any): boolean
		for _, stored in calm:all("PlayerData") do
			if stored.data.coins < 0 then return false end
		end
		return true
	end },
}`;

for (const [call, library] of Object.entries(COMMITS)) {
	test(`chaos finds a check that is made only before a ${call}, as docs/chaos.md says`, async () => {
		const game = newGame();
		const search = ["chaos", projectOf(game), "--games", "60", "--whole"];
		writeGame(game, {
			"src/main.server.luau": "require(script.Parent.chaos)",
			"src/chaos.luau": spendingGame(library, ""),
		});
		await expectKit(CHAOS_PAGE, search, 1, /Broken: nobody is in debt[^]*"give"[^]*is congested[^]*"spend"/);
		writeGame(game, { "src/chaos.luau": spendingGame(library, "if from.coins < 10 then return false end") });
		await expectKit(CHAOS_PAGE, search, 0, "every rule was kept");
	});
}

/** The page's action plays the window of `test/tutorials`, which copies each pet without this line. */
const TAKES_PET = "table.remove(from.pets, index)";

for (const language of SAMPLE_LANGUAGES) {
	test(`the action of kit/chaos.md finds a dupe in a faulty trade window (${language})`, async () => {
		const game = newGame();
		const page = "kit/chaos.md";
		const script = "src/Window.server.luau";
		cpSync(fromRoot("test", "tutorials", "tradeWindow"), join(game, "src"), { recursive: true });
		writeGame(game, await petsChaos(language));
		const search = ["chaos", projectOf(game), "--games", "5"];
		await expectKit(
			page,
			search,
			0,
			/Trades that Baton committed +[1-9][^]*Transfers and trades in the data +[1-9]/,
		);
		writeGame(game, { [script]: readFileSync(join(game, script), "utf8").replace(TAKES_PET, "") });
		await expectKit(
			page,
			search,
			1,
			/Broken: no pet is made or lost[^]*sends Offer[^]*hears: Offer[^]*sends Accept[^]*sends Confirm/,
		);
	});
}
