import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { copyFolder } from "../../kit/host/copyFolder.js";
import { buildPlace } from "../../kit/host/rojo.js";
import { StepFailure } from "./failure.ts";
import { npm } from "./npm.ts";
import { runKit } from "./packedGame.ts";
import { fromRoot } from "./root.ts";

/** Writes files below a folder; an object becomes the tree of a Rojo project. */
export function writeGame(folder: string, files: Readonly<Record<string, string | object>>): string {
	for (const [name, content] of Object.entries(files)) {
		const isRaw = typeof content === "string" || content instanceof Buffer;
		mkdirSync(dirname(join(folder, name)), { recursive: true });
		writeFileSync(join(folder, name), isRaw ? content : JSON.stringify({ name: "game", tree: content }));
	}
	return folder;
}

async function expectRun(
	game: string,
	args: ReadonlyArray<string>,
	code: number,
	...texts: Array<string>
): Promise<void> {
	const run = await runKit(game, "test", ...args);
	const missing = texts.filter((text) => !run.output.includes(text));
	if (run.code === code && missing.length === 0) return;
	const wanted = `baton-kit test ${args.join(" ")} should exit with ${code}`;
	throw new StepFailure(wanted, `${wanted} and say:\n${missing.join("\n")}\n\nIt said:\n${run.output}`);
}

const PLACE = { $className: "DataModel", ServerScriptService: { $path: "src" }, Workspace: {} };

/** A wrapped project with a file that Rojo warns of, whose script needs a map that only the saved place has. */
const MAPLESS = {
	"default.project.json": { $path: "base.project.json" },
	"base.project.json": PLACE,
	"src/Buy.model.json": '{"Name":"Buy","ClassName":"RemoteEvent"}',
	"src/main.server.luau": `if not workspace:FindFirstChild("Map") then warn("no map") end
local door = workspace:WaitForChild("Map").PrimaryPart
assert(door.Size.Y == 7 and door:HasTag("Door") and door:GetAttribute("Price") == 5)
${Array.from({ length: 190 }, (_, index) => `local value${index} = tick()`).join("\n")}`,
	"src/init.spec.luau": `return function() beforeAll(function(context) context.cloud = require("@baton-kit").Cloud.new() end) end`,
	"src/a.spec.luau": `return function() it("boots", function(context) context.cloud:startServer():join(1):leave() end) end`,
	"src/chaos.luau":
		"return { actions = { idle = function() end }, rules = { holds = function() end }, loadsPlayers = false }",
	"saved/src/main.server.luau": 'error("the saved version")\n',
	"saved/src/deleted.server.luau": 'error("a deleted script")\n',
	"saved/default.project.json": {
		...PLACE,
		Workspace: {
			Map: {
				$className: "Model",
				$attributes: { Rojo_Target_PrimaryPart: "door" },
				Door: {
					$id: "door",
					$className: "Part",
					$attributes: { Price: 5 },
					$properties: { Size: [1, 7, 1], Tags: ["Door"] },
				},
			},
		},
	},
};

/** Each check runs the packed kit, in a folder below `above`, where it is installed. */
export async function checkProjects(above: string): Promise<void> {
	const game = writeGame(join(above, "mapless"), MAPLESS);
	const notices = [
		"src/main.server.luau:1: no map",
		'src/main.server.luau:2: still waits in Workspace:WaitForChild("Map")',
		"1 passed, 0 failed, 1 script waiting, 1 warning (",
	];
	await expectRun(game, [".\\src\\a.spec"], 0, "Buy.model.json", ...notices);
	await expectRun(game, ["./src/a.spec.luau", "--strict"], 1, ...notices);
	const chaos = await runKit(game, "chaos", "--games", "1", "--strict");
	if (chaos.code !== 1 || ![notices[1]!, "kept, with 1 script waiting"].every((text) => chaos.output.includes(text)))
		throw new StepFailure("baton-kit chaos should report the stuck script", chaos.output);
	for (const file of ["game.rbxl", "game.rbxlx"]) {
		await buildPlace(join(game, "saved", "default.project.json"), join(game, file));
		await expectRun(game, ["--strict", "--place", file], 0, "1 passed, 0 failed (");
	}
	const elsewhere = writeGame(join(above, "elsewhere"), {
		"b.spec.luau": 'return function() it("fails", function() error("far away") end) end',
	});
	writeGame(game, { "absolute.project.json": { ...PLACE, ServerScriptService: { $path: elsewhere } } });
	await expectRun(game, ["absolute.project.json"], 1, "../elsewhere/b.spec.luau:1: far away");
	await expectRun(game, ["--place", "base.project.json"], 1, "base.project.json is not a Roblox place");
	writeGame(game, { "src/main.server.luau": "\uFEFFprint(1)" });
	await expectRun(game, [], 1, "src/main.server.luau:1: the file begins with a byte order mark");
	writeGame(game, {
		"base.project.json": `\uFEFF${JSON.stringify({ name: "game", tree: PLACE })}`,
		"src/main.server.luau": Buffer.from("-- café", "latin1"),
	});
	await expectRun(
		game,
		[],
		1,
		"base.project.json begins with a byte order mark",
		"src/main.server.luau is not UTF-8",
	);
}

/** Mistakes in specs, and a failure that is none of them. The stub stands for Baton. */
const MISTAKEN = {
	"default.project.json": PLACE,
	"src/Baton/init.luau": "return { DataDriver = require(script.driver.dataDriver) }",
	"src/Baton/driver/dataDriver.luau": "return { new = function() return {} end }",
	"src/Data.luau": "return require(script.Parent.Baton).DataDriver.new({})",
	"src/outside.spec.luau": '-- No function is returned.\ndescribe("shop", function() end)',
	"src/helper.spec.luau": `local function check() expect(1).to.equal(1) end
return function() it("checks", function() check() end) end`,
	"src/copy.spec.luau": `local _ = require("@baton-kit")
return function() it("reads", function() print(require(script.Parent.Data).profile.data) end) end`,
	"src/unit.spec.luau": `return function() it("calls", function() expect(require(script.Parent.Data).gone()) end) end`,
};

/** `run` runs `baton-kit test` in a folder. */
export async function checkHints(above: string, run = (game: string) => runKit(game, "test")): Promise<void> {
	const { output } = await run(writeGame(join(above, "mistaken"), MISTAKEN));
	const failureOf = (name: string): string => output.split("✖").find((text) => text.includes(`${name}.spec`)) ?? "";
	assert.match(failureOf("outside"), /describe exists only inside.*return function\(\)/);
	assert.match(failureOf("helper"), /expect exists only inside/);
	assert.match(failureOf("copy"), /own copy.*server:require\("ServerScriptService\/Data"\)/);
	assert.match(failureOf("unit"), /attempt to call a nil value/);
	assert.doesNotMatch(failureOf("unit"), /own copy|only inside/);
}

function copyGame(name: string, above: string): string {
	copyFolder(fromRoot("test", name), join(above, name));
	return join(above, name);
}

export async function checkEngine(above: string): Promise<void> {
	await expectRun(copyGame("engine", above), ["--strict"], 0, "49 passed, 0 failed (");
}

export async function checkFrameworks(above: string): Promise<void> {
	const game = copyGame("frameworks", above);
	await npm(["ci", "--ignore-scripts", "--prefer-offline"], game);
	await expectRun(game, ["places/lobby.project.json", "--strict"], 0, "9 passed, 0 failed (");
}
