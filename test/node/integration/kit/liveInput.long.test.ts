import assert from "node:assert/strict";
import { readdirSync, statSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { buildPlace } from "../../../../kit/host/rojo.ts";
import { runBuiltKitIn, writeGame } from "../../../../tools/lib/kitGames.ts";
import { tempFolder } from "../../support/tempFolder.ts";

type Files = Record<string, string | object>;

const projectOf = (more: object = {}, path = "src"): object => ({
	$className: "DataModel",
	ServerScriptService: { $path: path, ...more },
});

/** Stores for each player the name of the map on which they first played. */
const MAIN = `game.Players.PlayerAdded:Connect(function(player)
	local store = game.DataStoreService:GetDataStore("Maps")
	local map = workspace:FindFirstChildOfClass("Model")
	pcall(store.UpdateAsync, store, tostring(player.UserId), function(first) return first or tostring(map) end)
end)`;
const CHAOS = "return { actions = {}, rules = {} }";
const GAME: Files = { "default.project.json": projectOf(), "src/main.server.luau": MAIN, "src/chaos.luau": CHAOS };
const TYPESCRIPT: Files = {
	"default.project.json": projectOf({}, "out"),
	"tsconfig.json": '{ "compilerOptions": { "rootDir": "src", "outDir": "out" } }',
	"src/main.server.ts": "",
	"src/chaos.ts": "",
};

/** Returns every file below a folder, with the time of its last change. */
function filesOf(folder: string): Array<string> {
	const names = readdirSync(folder, { recursive: true, encoding: "utf8" });
	return names.map((name) => `${name} ${statSync(join(folder, name)).ctimeMs}`);
}

/** Runs chaos in a game beside `live`, and checks that nothing in that folder changes. */
async function rehearse(live: Files, flags = ["--live", "../live"], game = GAME) {
	const folder = tempFolder();
	writeGame(join(folder, "live"), { "README.md": "", ...live });
	writeGame(join(folder, "game"), game);
	symlinkSync(join(folder, "game"), join(folder, "link"), "junction");
	const before = filesOf(join(folder, "live"));
	const finished = await runBuiltKitIn(join(folder, "game"), ["chaos", "--games", "3", ...flags]);
	assert.deepEqual(filesOf(join(folder, "live")), before);
	return finished;
}

const REFUSED: ReadonlyArray<[name: string, live: Files, says: RegExp, flags?: Array<string>]> = [
	["a missing folder", {}, /\.\.\/gone, which does not exist.*git worktree add/, ["--live", "../gone"]],
	["a folder without a project", {}, /There is no Rojo project .*live.default\.project\.json/],
	["the game itself", {}, /which is your game itself/, ["--live", "."]],
	["a link to the game", {}, /which is your game itself/, ["--live", "../link"]],
	["a project that syncs the game's files", { "default.project.json": projectOf({}, "../game/src") }, /game itself/],
	[
		"a folder without its packages",
		{ ...GAME, "default.project.json": projectOf({ Packages: { $path: "Packages" } }) },
		/The live version lacks \.\.\/live\/Packages.*wally install/,
	],
	["a game that was never compiled", TYPESCRIPT, /is not compiled.*In \.\.\/live.*npx rbxtsc/],
	["a game whose output lacks a script", { ...TYPESCRIPT, "out/chaos.luau": CHAOS }, /is not compiled/],
	[
		"a game without the module",
		{ "default.project.json": projectOf(), "src/main.server.luau": MAIN },
		/The live version in \.\.\/live has no module named "chaos"/,
	],
	["a module that throws", { ...GAME, "src/chaos.luau": 'error("boom")' }, /live module[^]*live\/src\/chaos\.luau:1/],
	[
		"a module that waits for a missing script",
		{ ...GAME, "src/chaos.luau": 'return require(script.Parent:WaitForChild("Baton"))' },
		/the live module "chaos" can be loaded/,
	],
	["a game that stores nothing", { ...GAME, "src/main.server.luau": "" }, /the live version stores data/],
	["--close-first alone", GAME, /Name that with --live/, ["--close-first"]],
	["--compare beside it", GAME, /cannot be combined/, ["--live", "../live", "--compare", "../live"]],
];

for (const [name, live, says, flags] of REFUSED) {
	test(`--live refuses ${name}`, async () => {
		const { code, output } = await rehearse(live, flags);
		assert.equal(code, 1, output);
		assert.match(output, says);
	});
}

test("--live plays a compiled roblox-ts game, and writes nothing into it", async () => {
	const { code, output } = await rehearse({ ...TYPESCRIPT, "out/main.server.luau": MAIN, "out/chaos.luau": CHAOS });
	assert.equal(code, 0, output);
});

test("--live takes the live version's project file and saved place of the game's names", async () => {
	const rules = `rules = { maps = function(calm)
		for _, stored in calm:all("Maps") do assert(stored.data == if stored.isOld then "Old" else "New", stored.data) end
	end }`;
	const folder = tempFolder();
	for (const [version, map] of [
		["live", "Old"],
		["game", "New"],
	] as const) {
		const top = writeGame(join(folder, version), {
			"test.project.json": projectOf(),
			"map.project.json": { $className: "DataModel", Workspace: { [map]: { $className: "Model" } } },
			"src/main.server.luau": MAIN,
			"src/chaos.luau": `return { actions = {}, ${version === "game" ? rules : "rules = {}"} }`,
		});
		await buildPlace(join(top, "map.project.json"), join(top, "map.rbxlx"));
	}
	const flags = ["test.project.json", "--live", "../live", "--place", "map.rbxlx", "--games", "6"];
	const { code, output } = await runBuiltKitIn(join(folder, "game"), ["chaos", ...flags]);
	assert.equal(code, 0, output);
});
