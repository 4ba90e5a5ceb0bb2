import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { blocksOf, growingPrograms, showingStep, textOfProgram } from "../docs/blocks.ts";
import { runLuauProgram } from "../host/runProgram.ts";
import { compile } from "./compile.ts";
import { StepFailure } from "./failure.ts";
import { checkLuauGame } from "./headless.ts";
import { makeGame, type Packed, runKit } from "./packedGame.ts";
import { runNode } from "./process.ts";
import { fromRoot } from "./root.ts";

/** A game that writes to `profile.data`, which the types forbid: the data is frozen. */
const FORBIDDEN = `import { DataDriver } from "@rbxts/baton";
const playerData = new DataDriver({ name: "PlayerData", defaults: { coins: 0, pets: [{ name: "Rex" }] } });
playerData.onReady.connect((_, profile) => {
	profile.data.coins += 1;
	profile.data.pets[0].name = "Max";
	profile.data.pets.push({ name: "Max" });
});
`;

/** Sees that the packed declarations refuse each line of {@link FORBIDDEN} that writes, and nothing else. */
async function checkReadonly(game: string): Promise<void> {
	const file = join(game, "src", "server", "forbidden.ts");
	writeFileSync(file, FORBIDDEN);
	// Only the errors of that file are read, and Roblox's declarations take long to check.
	const options = ["-p", game, "--noEmit", "--skipLibCheck"];
	const { output } = await runNode([fromRoot("node_modules", "typescript", "bin", "tsc"), ...options]);
	rmSync(file);
	const lines = [...output.matchAll(/forbidden\.ts\((\d+),\d+\): error/g)].map((match) => match[1]);
	if (lines.join() !== "4,5,6") throw new StepFailure("writes to profile.data should not compile", output);
}

/** Runs the game's specs. All pass but the one of the documentation, which fails as the page says. */
async function checkSpecs(game: string, failure: string): Promise<void> {
	const { code, output } = await runKit(game, "test");
	const isSaid = output.includes(failure.trimEnd()) && /\b1 passed, 1 failed\b/.test(output);
	if (code !== 1 || !isSaid) throw new StepFailure("docs/testing.md says otherwise", output);
}

/** Follows the rest of docs/testing.md: with its fix and the calls that show the data, both its specs pass. */
async function checkGreenEnd(game: string): Promise<void> {
	const blocks = (page: string) =>
		blocksOf(page, readFileSync(fromRoot(page), "utf8")).map(({ code }) => `${code}\n`);
	const [, fixed, screenSpec] = blocks("docs/testing.md");
	const server = join(game, "src", "server");
	// It expects the coins of each join.
	rmSync(join(server, "coming-back.spec.ts"));
	writeFileSync(join(server, "main.server.ts"), fixed! + showingStep("ts"));
	writeFileSync(join(server, "screen.spec.ts"), screenSpec!);
	await compile("the mended game", ["-p", game, "--rojo", join(game, "default.project.json")]);
	const { code, output } = await runKit(game, "test", "--strict");
	if (code !== 0 || !output.includes("2 passed, 0 failed"))
		throw new StepFailure("docs/testing.md does not end green", output);
}

/**
 * Checks the package as a game uses it: installs its tarball into a copy of `test/consumer`, compiles that game, builds
 * its place and plays it on the emulated cloud of the test place. The program of "Getting started" is a module of that
 * game, and is played, too.
 */
export async function checkConsumer(
	packed: Packed,
	testPlace: string,
	progress: (text: string) => void,
): Promise<void> {
	const started = `${textOfProgram(growingPrograms("ts").at(-1)!)}export { sellPet };\n`;
	const page = readFileSync(fromRoot("docs", "testing.md"), "utf8");
	const [spec] = blocksOf("docs/testing.md", page);
	const sources = { "started/step1.ts": started, "server/coins.spec.ts": `${spec!.code}\n` };
	const { game, place } = await makeGame(packed, ["test", "consumer"], progress, sources);
	if ("scripts" in JSON.parse(readFileSync(join(game, "node_modules/@rbxts/baton/package.json"), "utf8")))
		throw new StepFailure("the packed manifest has scripts, which make npm warn");
	progress("play, check the types");
	await Promise.all([
		// One after the other: the kit compiles a game whose sources have changed.
		checkSpecs(game, blocksOf("docs/testing.md", page, "txt")[0]!.code)
			.then(() => checkReadonly(game))
			.then(() => checkGreenEnd(game)),
		runLuauProgram({ places: [testPlace, place], program: "gettingStarted" }).then(() => checkLuauGame(game)),
	]);
}
