import assert from "node:assert/strict";
import { copyFileSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { buildPlace } from "../../../../kit/host/rojo.ts";
import { blocksOf } from "../../../../tools/docs/blocks.ts";
import { runBuiltKit, writeGame } from "../../../../tools/lib/kitGames.ts";
import { installPackages } from "../../../../tools/lib/packedGame.ts";
import { runNode } from "../../../../tools/lib/process.ts";
import { fromRoot } from "../../../../tools/lib/root.ts";
import { tempFolder } from "../../support/tempFolder.ts";
import { builtModel, packedPackages } from "../builds.ts";
import { chaosSample } from "./chaosSamples.ts";

// Follows "Where tests go" in docs/testing.md, with the farm of kit/chaos.md in a game whose loader requires every
// server module.

interface Project {
	readonly globIgnorePaths: Array<string>;
	readonly tree: Record<string, object>;
}

const PAGE = "docs/testing.md";
const [typeScriptProject, luauProject] = blocksOf(PAGE, readFileSync(fromRoot(PAGE), "utf8"), "json").map(
	({ code }) => JSON.parse(code) as Project,
);
const packed = await packedPackages();

/** Plays an ordinary server, on which the sample's starting coins and short day must not apply. */
const liveSpec = (farm: string): string => `return function()
	it("keeps its settings", function()
		local server = require("@baton-kit").Cloud.new():startServer()
		local ann = server:join(1, "Ann")
		server.cloud:wait(5)
		local Farm = server:require("${farm}")
		expect(Farm.settings.daySeconds).to.equal(86400)
		expect(Farm.playerData:profileOf(ann.player).data.coins).to.equal(0)
	end)
end`;
/** The handlers that the sample's actions need. */
const HANDLERS = `Instance.new("RemoteEvent", game.ReplicatedStorage).Name = "Plant"
Instance.new("ProximityPrompt", Instance.new("Part", workspace)).Parent.Name = "Mailbox"
local harvest = Instance.new("RemoteFunction", game.ReplicatedStorage)
harvest.Name, harvest.OnServerInvoke = "Harvest", function() end`;

async function flameworkFarm(): Promise<[game: string, project: Project]> {
	const game = tempFolder();
	for (const name of ["package.json", "package-lock.json", "tsconfig.json"])
		copyFileSync(fromRoot("test", "frameworks", name), join(game, name));
	await installPackages(game, [packed.tarball, packed.kit]);
	writeGame(game, {
		"src/server/main.server.ts": `import { Flamework } from "@flamework/core";
			Flamework.addPaths("src/server");
			Flamework.ignite();`,
		"src/server/handlers.server.luau": HANDLERS,
		"src/server/farm.ts": `import { DataDriver } from "@rbxts/baton";
			${chaosSample("ts", "function book")}
			export const playerData = new DataDriver<FarmData>({ name: "PlayerData", defaults: { coins: 0, ledger: [] } });
			playerData.attach();`,
		"src/tests/live.spec.luau": liveSpec("farm"),
	});
	const scopes = ["@rbxts", "@flamework"].map((scope) => [scope, { $path: `node_modules/${scope}` }] as const);
	const include = { $path: "include", node_modules: { $className: "Folder", ...Object.fromEntries(scopes) } };
	return [game, { ...typeScriptProject!, tree: { ...typeScriptProject!.tree, ReplicatedStorage: { include } } }];
}

async function luauFarm(): Promise<[game: string, project: Project]> {
	const game = writeGame(tempFolder(), {
		"src/server/main.server.luau": `for _, module in script.Parent:GetChildren() do
			if module:IsA("ModuleScript") then require(module) end
		end
		${HANDLERS}`,
		"src/server/Farm.luau": `${chaosSample("luau", "function book")}
			local defaults = { coins = 0, ledger = {} }
			local playerData = require(script.Parent.Baton).DataDriver.new({ name = "PlayerData", defaults = defaults })
			playerData:attach()
			return { playerData = playerData, settings = settings, book = book }`,
		"tests/live.spec.luau": liveSpec("Farm"),
	});
	await builtModel(join(game, "src", "server"));
	return [game, luauProject!];
}

for (const [name, makeFarm, language, tests, ignored] of [
	["Flamework", flameworkFarm, "ts", "src/tests", "out/tests/**"],
	["a Luau loader", luauFarm, "luau", "tests", "tests/**"],
] as const) {
	test(`with ${name}, the chaos sample changes no live game, and stays out of the published place`, async () => {
		const [game, project] = await makeFarm();
		const published = { ...project, globIgnorePaths: [...project.globIgnorePaths, ignored] };
		const [sample, misplaced] = [chaosSample(language, "entriesOf"), `src/server/chaos.${language}`];
		writeGame(game, {
			"tests.project.json": JSON.stringify(project),
			"default.project.json": JSON.stringify(published),
			[misplaced]: sample,
		});
		const run = async (command: string, ...flags: ReadonlyArray<string>): Promise<string> => {
			const { code, output } = await runBuiltKit(command, join(game, "tests.project.json"), "--strict", ...flags);
			assert.equal(code, 0, output);
			return output;
		};
		assert.match(await run("test"), /1 passed, 0 failed/);
		assert.match(await run("chaos", "--games", "1"), /own scripts require the module "chaos"/);

		rmSync(join(game, misplaced));
		const search = async () =>
			(await runBuiltKit("chaos", join(game, "tests.project.json"), "--games", "10")).output;
		const [advice, ...template] = (await search()).split("\n\n").slice(-(language === "ts" ? 4 : 2));
		assert.ok(advice!.includes(`${tests}/chaos.${language}`), advice);
		writeGame(game, { [`${tests}/chaos.${language}`]: template.join("\n\n") });
		assert.match(await search(), /^Broken: [^]*the game has no RemoteEvent "Give"/m);

		writeGame(game, { [`${tests}/chaos.${language}`]: sample });
		assert.doesNotMatch(await run("chaos", "--games", "1"), /own scripts require/);
		if (language === "ts") {
			const compiled = await runNode([join(game, "node_modules", "roblox-ts", "out", "CLI", "cli.js")], {
				cwd: game,
			});
			assert.equal(compiled.code, 0, compiled.output);
		}
		await buildPlace(join(game, "default.project.json"), join(game, "game.rbxlx"));
		const place = readFileSync(join(game, "game.rbxlx"), "utf8");
		assert.match(place, /hasLedger/);
		assert.doesNotMatch(place, /entriesOf|keeps its settings/);
	});
}
