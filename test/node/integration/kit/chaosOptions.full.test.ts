import assert from "node:assert/strict";
import { test } from "node:test";
import { runBuiltKit, writeGame } from "../../../../tools/lib/kitGames.ts";
import { tempFolder } from "../../support/tempFolder.ts";

/** Plays a game whose one action invokes `handler` with `args`. The handler breaks the rule by calling `alarm`. */
async function play(options: string, args: string, handler: string, ...flags: Array<string>): Promise<string> {
	const folder = writeGame(tempFolder(), {
		"default.project.json": { $className: "DataModel", ServerScriptService: { $path: "src" } },
		"src/main.server.luau": `local ask = Instance.new("RemoteFunction", game.ReplicatedStorage)
			local event = Instance.new("RemoteEvent", game.ReplicatedStorage)
			ask.Name, event.Name = "Ask", "Alarm"
			local function alarm() event:FireAllClients() end
			local seen = {}
			function ask.OnServerInvoke(player, value) ${handler} end`,
		"src/chaos.luau": `return {
			loadsPlayers = false,
			actions = { ask = function(ann) ann:invoke("Ask", ${args}) end },
			rules = { quiet = function(calm) return #calm:heard("Alarm") == 0 end },
			${options}
		}`,
	});
	return (await runBuiltKit("chaos", folder, "--games", "8", ...flags)).output;
}

const RACE = `if seen[player] then alarm() end
	seen[player] = true
	game.BadgeService:UserHasBadgeAsync(player.UserId, 1)
	seen[player] = nil`;

test("with the attacks turned off, nothing yields or is forged", async () => {
	const output = await play("slowCalls = false, exploiters = false", "7", `if value ~= 7 then alarm() end ${RACE}`);
	assert.match(output, /every rule was kept/);
});

test("slow calls find a check that is made before a yielding call", async () => {
	assert.match(await play("exploiters = false", "7", RACE), /Broken: quiet[^]*UserHasBadgeAsync yields for [\d.]+ s/);
});

test("any four seeds in a row have a game without exploiters", async () => {
	for (const first of ["1", "1000"]) {
		const output = await play(
			"",
			"7",
			"if value ~= 7 then alarm() end",
			"--first",
			first,
			"--games",
			"4",
			"--keep-going",
		);
		assert.match(output, /^Broken in [123] of 4 games/m);
	}
});

test("a failing game shrinks to the forgery that breaks the rule", async () => {
	const output = await play("", '{ pets = { "Rex" } }', "if #value.pets > 1 then alarm() end");
	assert.match(output, /\(3 of the \d+ things/);
	assert.deepEqual(output.match(/modified client.*/g), [
		'modified client forges Ask({"pets":["Rex","Rex"]}): an entry twice',
	]);
});

test("the trace names each kind of forgery, and a handler may reject them by throwing", async () => {
	const args = '70, "Rex", true, ann:neighbour(), workspace.Terrain, { 8, ann:number(10, 99) }, "Tom"';
	const output = await play("", args, "assert(value == 70)", "--trace", "--games", "5");
	for (const expected of [
		/every rule was kept/,
		/repeats Ask\(70, "Rex", true/,
		/Bob's modified client copies Ask\(70, .*: a call of Ann/,
		/Ask\(-7000, .*: a negative number/,
		/Ask\(70\.5, .*: a fraction/,
		/Ask\(nan, .*: NaN/,
		/Ask\("70", .*: a number as a string/,
		/Ask\(nothing, "Rex".*: a missing value/,
		/"Rex\\255".*: invalid UTF-8/,
		/"REX".*: another letter case/,
		/"x+….*: a long string/,
		/false.*: the opposite/,
		/Ann's .*true, 1, .*: the sender/,
		/"Name":"Terrain".*: a table that imitates an instance/,
		/Camera.*: another instance/,
		/\[8,8\].*: one value twice/,
		/Ask\(70, "Tom".*: a value sent elsewhere/,
		/: a value of an earlier call/,
	])
		assert.ok(expected.test(output), String(expected));
	assert.ok(!/true, (-\d+|0|[6-9]|\d\d+), /.test(output), "no forgery names a user who is not in the game");
});

test("an error on an honest call still fails a search with exploiters", async () => {
	assert.match(
		await play("", "7", 'error("oops")', "--whole", "--games", "20"),
		/Broken: no script of the game throws/,
	);
});

test("a misspelled option or value is rejected", async () => {
	assert.match(await play("dataof = print", "7", ""), /has no option "dataof"\. Did you mean "dataOf"\?/);
	assert.match(
		await play("classes = { Playr = {} }", "7", ""),
		/"Playr", which is not a class\. Did you mean "Player"/,
	);
	assert.match(await play('products = { "1" }', "7", ""), /needs a number for a product/);
	assert.match(await play("exploiters = 3", "7", ""), /exploiters is a number\. Set it to true or false/);
});

test("the module that the command suggests finds a repeated id, and allows two items of one kind", async () => {
	const folder = writeGame(tempFolder(), {
		"default.project.json": { $className: "DataModel", ServerScriptService: { $path: "src" } },
		"src/main.server.luau": `Instance.new("RemoteEvent", game.ReplicatedStorage).Name = "Give"
			local data = { coins = 0, items = { "Sword", "Sword", { id = "Rex" }, { id = "Rex" } } }
			game:GetService("DataStoreService"):GetDataStore("PlayerData"):SetAsync("Player_1", data)`,
	});
	const { output } = await runBuiltKit("chaos", folder);
	writeGame(folder, { "src/chaos.luau": output.slice(output.indexOf("return {")) });
	const search = await runBuiltKit("chaos", folder, "--games", "1", "--whole");
	assert.match(search.output, /Broken: no item id exists twice\s+Rex/);
});
