import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { SAMPLE_LANGUAGES } from "../../../../tools/docs/blocks.ts";
import { runBuiltKit, writeGame } from "../../../../tools/lib/kitGames.ts";
import { makeGame } from "../../../../tools/lib/packedGame.ts";
import { tempFolder } from "../../support/tempFolder.ts";
import { builtModel, packedPackages } from "../builds.ts";
import { verdictOf, searchGame } from "../kit/chaosGames.ts";
import { CHAOS_GUIDE, chaosSample } from "./chaosSamples.ts";
import { sampleInLuau } from "./inLuau.ts";

/** The handlers that kit/chaos.md describes in words. */
const handlersOf = (module: string): string => `local Farm = require(script.Parent.${module})
local function edit(player, change)
	local profile = Farm.playerData:profileOf(player)
	if profile then profile:edit(change) end
end
local function make(className, name, parent)
	local instance = Instance.new(className, parent or game.ReplicatedStorage)
	instance.Name = name
	return instance
end
make("RemoteEvent", "Plant").OnServerEvent:Connect(function(player)
	edit(player, function(data)
		if data.plantedAt == 0 and data.coins >= 10 then data.plantedAt = os.time() Farm.book(data, "seed", -10) end
	end)
end)
make("RemoteFunction", "Harvest").OnServerInvoke = function(player)
	local plantedAt
	edit(player, function(data)
		if data.plantedAt == 0 or os.time() - data.plantedAt < Farm.settings.growSeconds then return end
		plantedAt, data.plantedAt = data.plantedAt, 0
		Farm.book(data, "harvest", 25)
	end)
	return plantedAt
end
make("ProximityPrompt", "ProximityPrompt", make("Part", "Mailbox", workspace)).Triggered:Connect(function(player)
	edit(player, function(data)
		local today = os.time() // Farm.settings.daySeconds
		if data.day < today then data.day = today Farm.book(data, "daily", 50) end
	end)
end)`;

/** For each rule or check of the page, an edit of the handlers that breaks it. */
const BUGS: Readonly<Record<string, readonly [correct: string, faulty: string]>> = {
	"the ledger explains every coin": ['Farm.book(data, "harvest", 25)', "data.coins += 25"],
	"each harvest had a seed": ["plantedAt, data.plantedAt = data.plantedAt, 0", ""],
	"one daily reward a day": ["data.day < today", "data.day <= today"],
	"only ripe crops are harvested": ["< Farm.settings.growSeconds", "< 0"],
};

async function luauGame(): Promise<string> {
	const service = { $path: "src", Baton: { $path: await builtModel(tempFolder()) } };
	return writeGame(tempFolder(), {
		"default.project.json": { $className: "DataModel", ServerScriptService: service },
		"src/chaos.luau": chaosSample("luau", "entriesOf"),
		"src/Farm.luau": `${chaosSample("luau", "function book")}
			local defaults = { coins = 0, ledger = {}, plantedAt = 0, day = 0 }
			local playerData = require(script.Parent.Baton).DataDriver.new({ name = "PlayerData", defaults = defaults })
			playerData:attach()
			return { playerData = playerData, settings = settings, book = book }`,
	});
}

async function typeScriptGame(): Promise<string> {
	const packed = await packedPackages();
	await builtModel(packed.folder);
	const { game } = await makeGame(packed, ["test", "remoteSamples"], {
		"tests/chaos.ts": chaosSample("ts", "entriesOf"),
		"server/farm.ts": `import { DataDriver } from "@rbxts/baton";
			${chaosSample("ts", "function book")}
			const defaults = { coins: 0, ledger: [] as FarmData["ledger"], plantedAt: 0, day: 0 };
			export const playerData = new DataDriver({ name: "PlayerData", defaults });
			playerData.attach();`,
	});
	// Without its tsconfig, the kit takes the compiled files as they are.
	rmSync(join(game, "tsconfig.json"));
	rmSync(join(game, "out", "main.server.luau"));
	return game;
}

for (const [language, makeFarm, script, module] of [
	["ts", typeScriptGame, "out/server/main.server.luau", "farm"],
	["luau", luauGame, "src/main.server.luau", "Farm"],
] as const) {
	test(`the farm of kit/chaos.md passes, and each of its rules finds a bug (${language})`, async () => {
		const game = await makeFarm();
		const search = (handlers: string) =>
			runBuiltKit("chaos", writeGame(game, { [script]: handlers }), "--games", "8", "--whole");
		const correct = await search(handlersOf(module));
		assert.match(verdictOf(correct), /every rule was kept; reached: 2 remotes, 1 prompt$/, correct.output);
		assert.doesNotMatch(correct.output, /never changed|began to hold|ended with \d/);
		for (const [rule, edit] of Object.entries(BUGS)) {
			const { output } = await search(handlersOf(module).replace(...edit));
			assert.ok(output.includes(`Broken: ${rule}\n`), output);
		}
	});
}

for (const language of SAMPLE_LANGUAGES) {
	test(`the Flamework action of kit/chaos.md gets the reply to its own request (${language})`, async () => {
		// Answers as the function receiver of @flamework/networking 1.3.2 does.
		const main = `local remote = make("RemoteEvent", "hatchEgg")
		remote.OnServerEvent:Connect(function(player, request, egg)
			remote:FireClient(player, 0, true, "the reply to another request")
			remote:FireClient(player, request, true, egg .. " pet")
		end)`;
		const action = `function(ann)
		${await sampleInLuau(CHAOS_GUIDE, language, "function hatch")}
		local pet = hatch(ann)
		ann:check(pet == nil, tostring(pet))
	end`;
		const { output } = await searchGame(main, `actions = { hatch = ${action} }`, "--keep-going");
		assert.deepEqual(output.match(/^Broken.*/gm), ["Broken in 6 of 6 games: Spawn pet"]);
	});
}
