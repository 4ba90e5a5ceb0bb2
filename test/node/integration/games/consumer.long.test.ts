import assert from "node:assert/strict";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { blocksOf, growingPrograms, textOfProgram } from "../../../../tools/docs/blocks.ts";
import { compile } from "../../../../tools/lib/compile.ts";
import { StepFailure } from "../../../../tools/lib/failure.ts";
import { makeGame } from "../../../../tools/lib/packedGame.ts";
import { runNode } from "../../../../tools/lib/process.ts";
import { fromRoot } from "../../../../tools/lib/root.ts";
import { makeTestPlace } from "../../../../tools/lib/testPlace.ts";
import { runKit } from "../../support/runKit.ts";
import { runTestProgram } from "../../support/testProgram.ts";
import { packedPackages } from "../builds.ts";

/** A game that writes to `profile.data`, which the types forbid: the data is frozen. */
const FORBIDDEN = `import { DataDriver } from "@rbxts/baton";
const playerData = new DataDriver({ name: "PlayerData", defaults: { coins: 0, pets: [{ name: "Rex" }] } });
playerData.onReady.connect((_, profile) => {
	profile.data.coins += 1;
	profile.data.pets[0].name = "Max";
	profile.data.pets.push({ name: "Max" });
});
`;

// The program of "Getting started" becomes a module of the game.
const started = `${textOfProgram(growingPrograms("ts").at(-1)!)}export { sellPet };\n`;
const page = readFileSync(fromRoot("docs", "testing.md"), "utf8");
const [spec, screenSpec, storedSpec] = blocksOf("docs/testing.md", page);
const sources = { "started/step1.ts": started, "tests/coins.spec.ts": `${spec!.code}\n` };
const { game, place } = await makeGame(await packedPackages(), ["test", "consumer"], sources);

test("the packed manifest has no scripts, which would make npm warn", () => {
	assert.ok(!("scripts" in JSON.parse(readFileSync(join(game, "node_modules/@rbxts/baton/package.json"), "utf8"))));
});

test("the program of Getting started runs on the packed package", async () => {
	await runTestProgram({ places: [await makeTestPlace(), place], program: "gettingStarted" });
});

test("the packed declarations reject each write to profile.data, and nothing else", async () => {
	const file = join(game, "src", "server", "forbidden.ts");
	writeFileSync(file, FORBIDDEN);
	// Only the errors of that file are read, and Roblox's declarations take long to check.
	const options = ["-p", game, "--noEmit", "--skipLibCheck"];
	const { output } = await runNode([fromRoot("node_modules", "typescript", "bin", "tsc"), ...options]);
	rmSync(file);
	const lines = [...output.matchAll(/forbidden\.ts\((\d+),\d+\): error/g)].map((match) => match[1]);
	if (lines.join() !== "4,5,6") throw new StepFailure("writes to profile.data should not compile", output);
});

test("the first spec of docs/testing.md fails as the page says, and the game's own spec passes", async () => {
	const failure = blocksOf("docs/testing.md", page, "txt")[0]!.code;
	const { code, output } = await runKit(game, "test");
	const isSaid = output.includes(failure.trimEnd()) && /\b1 passed, 1 failed\b/.test(output);
	if (code !== 1 || !isSaid) throw new StepFailure("docs/testing.md says otherwise", output);
});

// This test edits the game, so it comes last.
test("every spec of that page passes after its fix", async () => {
	const server = join(game, "src", "server");
	// It expects the coins of each join.
	rmSync(join(server, "comingBack.spec.ts"));
	writeFileSync(join(server, "main.server.ts"), started.replace('profile.increment("coins", 10);', ""));
	writeFileSync(join(game, "src", "tests", "screen.spec.ts"), screenSpec!.code);
	writeFileSync(join(game, "src", "tests", "stored.spec.ts"), storedSpec!.code);
	await compile("the mended game", ["-p", game, "--rojo", join(game, "default.project.json")]);
	const { code, output } = await runKit(game, "test", "--strict");
	if (code !== 0 || !output.includes("3 passed, 0 failed"))
		throw new StepFailure("docs/testing.md does not end green", output);
});
