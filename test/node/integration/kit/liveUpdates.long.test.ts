import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { runBuiltKitIn } from "../../../../tools/lib/kitGames.ts";
import { tempFolder } from "../../support/tempFolder.ts";
import { gameOnBaton } from "./batonGames.ts";

/** The parts of a small game that an update changes. */
interface Version {
	/** More options of the players' driver, which replace the usual ones. */
	readonly options?: string;
	readonly message?: string;
	/** The body of the message, which gets `data`. */
	readonly deliver?: string;
	readonly counterOptions?: string;
	readonly script?: string;
	readonly chaos?: string;
}

function filesOf(version: Version): Record<string, string> {
	const { options = "", message = "tip", deliver = "data.tips += 1", counterOptions = "" } = version;
	return {
		"src/Game.luau": `local Baton = require(script.Parent.Baton)
local options = { name = "PlayerData", defaults = { gold = 100, tips = 0, best = 0, title = "new" } }
for name, value in { ${options} } do options[name] = value end
local driver = Baton.DataDriver.new(options)
local tip = driver:message("${message}", Baton.editing(function(data) ${deliver} end))
local counter = Baton.DataDriver.new({ name = "Counters", defaults = { visits = 0 }, ${counterOptions} }):lockless("All"):unwrap()
driver:observe(function() counter:increment("visits", 1) end)
driver:attach()
return { driver = driver, tip = tip }`,
		"src/main.server.luau": `local driver = require(script.Parent.Game).driver ${version.script ?? ""}`,
		"src/chaos.luau": `local Game = require(script.Parent.Game)
local function tip(player) if player:number(1, 8) == 1 then Game.tip:send(player:friend()) end end
local chaos = { actions = { tip = tip }, rules = {} }
${version.chaos ?? ""}
return chaos`,
	};
}

function rehearse(live: Version, next: Version, games: number, ...flags: Array<string>) {
	const folder = tempFolder();
	gameOnBaton(filesOf(live), join(folder, "live"));
	const game = gameOnBaton(filesOf(next), join(folder, "next"));
	return runBuiltKitIn(game, ["chaos", "--live", "../live", "--games", String(games), ...flags]);
}

const migrating = (body: string, name = "update"): string =>
	`migrations = { { name = "${name}", migrate = function(data) ${body} return data end } },`;

const OWN_GOLD = `chaos.rules["gold is kept"] = function(calm)
	for _, stored in calm:all(Game.driver) do assert(stored.data.gold == 100, stored.key) end
end`;

test("the summary lists what an update removes, adds, resets and changes, and its migration counts as reached", async () => {
	const live = { script: 'driver:observe(function(player, profile) profile:set("best", player.UserId) end)' };
	const body = "data.coins, data.gold = data.gold, nil data.title = 'old' data.best += 1000";
	const options = `defaults = { coins = 0, tips = 0, best = 0, title = "new" }, ${migrating(body)}`;
	const { code, output } = await rehearse(live, { options }, 16);
	assert.equal(code, 0, output);
	assert.match(output, /^16 games.*every rule was kept; reached: 1 migration\n/);
	const lines = [
		"What the update did to \\d+ records of players who had stayed away:",
		"    PlayerData.best: changed in \\d+, as from (\\d) to 100\\1",
		"    PlayerData.coins: added to \\d+, as 100",
		"    PlayerData.gold: removed from \\d+",
		'    PlayerData.title: reset to "old" in \\d+\n\n',
	];
	assert.match(output, new RegExp(lines.join("\n")));
});

test("a broken rule gets a short trace that names each server's version, and a command that replays it", async () => {
	const next = { options: migrating("data.gold = 0"), chaos: OWN_GOLD };
	const { code, output } = await rehearse({ chaos: OWN_GOLD }, next, 3, "--close-first");
	assert.equal(code, 1, output);
	assert.match(output, /^Broken: gold is kept[^]*\(1 of the \d+ things[^]*server A-old[^]*THE UPDATE IS PUBLISHED/m);
	assert.match(output, /server \w-new stores PlayerData\/Player_\d: gold 100 → 0/);
	assert.match(output, /Play it again: npx baton-kit chaos --live \.\.\/live --close-first --seed \d\n$/);
});

const MIGRATED_COUNTER = { counterOptions: migrating("") };

for (const [name, next, rule] of [
	["another store", { options: 'name = "Other"' }, "every player of the live version keeps their record"],
	["a renamed message", { message: "bonus" }, "every message is delivered in the end"],
	["a migrated lockless key", MIGRATED_COUNTER, "old servers can store their updates of lockless keys"],
] as const) {
	test(`${name} breaks a built-in rule`, async () => {
		// A waiting message needs a recipient whose data the old server cannot change.
		const { code, output } = await rehearse({ deliver: "return false" }, next, 20, "--whole");
		assert.equal(code, 1, output);
		assert.ok(output.includes(`Broken: ${rule}`), output);
	});
}

test("a migrated lockless key passes with --close-first, and so do declined messages and a deliberate wipe", async () => {
	const wipe = { options: 'name = "Other"', chaos: 'chaos.expectedErrors = { "No new server read" }' };
	const declining = { deliver: "return false" };
	const { code, output } = await rehearse(
		declining,
		{ ...MIGRATED_COUNTER, ...declining, ...wipe },
		8,
		"--close-first",
	);
	assert.equal(code, 0, output);
});

test("the live version's errors and earlier migrations count for nothing", async () => {
	const options = migrating("", "earlier");
	const script = `Instance.new("RemoteEvent", game.ReplicatedStorage).OnServerEvent:Connect(function() end)
		task.spawn(workspace.WaitForChild, workspace, "Missing") error("old bug")`;
	const { code, output } = await rehearse({ options, script }, { options }, 4, "--strict");
	assert.equal(code, 0, output);
	assert.match(output, /^4 games.*every rule was kept; reached: 0 remotes\n/);
});

test("a bug that the live version has by itself passes, and the verdict says that little was checked", async () => {
	const script = 'driver:observe(function(_, profile) profile:increment("gold", 1) end)';
	const { code, output } = await rehearse({ script, chaos: OWN_GOLD }, { chaos: OWN_GOLD }, 4);
	assert.equal(code, 0, output);
	assert.match(
		output,
		/^4 games.*the update broke no rule; left out: 4 games\n\nLittle was checked.*\n.*remove the action/,
	);
	assert.match(
		output,
		/Also broken without the update, in 4 of 4 games: gold is kept\n.*live\/src\/chaos\.luau:\d+: Player_\d\n.*--seed 1 --trace/,
	);
});

test("a bug of the live version does not hide another rule that only the update breaks", async () => {
	const script = 'driver:observe(function(_, profile) profile:increment("gold", 1) end)';
	const next = { options: migrating('error("boom")'), chaos: OWN_GOLD };
	const { code, output } = await rehearse({ script, chaos: OWN_GOLD }, next, 2, "--whole");
	assert.equal(code, 1, output);
	assert.match(output, /^Broken: everybody can play again/m);
});
