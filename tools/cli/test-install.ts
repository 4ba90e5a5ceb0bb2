import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { copyFolder } from "../../kit/host/copyFolder.js";
import { buildPlace } from "../../kit/host/rojo.js";
import { compile } from "../lib/compile.ts";
import { StepFailure, textOf } from "../lib/failure.ts";
import { npm } from "../lib/npm.ts";
import { runKit } from "../lib/packedGame.ts";
import { checkReplicated } from "../lib/replicated.ts";
import { note, skip, step } from "../lib/report.ts";
import { fromRoot, root } from "../lib/root.ts";
import { buildPackages } from "../release/packages.ts";
import { manifest } from "../release/release.ts";

// `npm run test:install` installs Baton in each documented way into a game outside the checkout. The game is compiled and
// built, and a player joins and is saved. The git URL gives the last commit, not the working tree.

/** The last major version that runs on Node 20. */
const PNPM = "pnpm@10.34.9";
const INSTALL = ["install", "--engine-strict", "--prefer-offline", "--no-audit", "--no-fund"];

const folder = mkdtempSync(join(tmpdir(), "baton-install-"));
const tarball = (name: string): string => join(folder, "packages", `rbxts-${name}-${manifest().version}.tgz`);

async function play(game: string): Promise<void> {
	await compile("the game", ["-p", game, "--rojo", join(game, "default.project.json")]);
	const { code, output } = await runKit(game, "test");
	if (code !== 0) throw new StepFailure("the game does not work", output);
}

function check(title: string, install: (game: string) => Promise<unknown>): Promise<void> {
	return step(title, async () => {
		const game = mkdtempSync(join(folder, "game-"));
		copyFolder(fromRoot("test", "consumer"), game);
		await install(game);
		await play(game);
		// The example has the other documented layout, with Baton's server code in ServerStorage.
		for (const name of ["src", "out"]) rmSync(join(game, name), { recursive: true });
		for (const name of ["src", "default.project.json"]) copyFolder(fromRoot("example", name), join(game, name));
		await play(game);
		await buildPlace(join(game, "default.project.json"), `${game}.rbxlx`);
		checkReplicated(`${game}.rbxlx`);
	});
}

try {
	await step("build the packages", () => buildPackages(join(folder, "packages")));
	const kit = tarball("baton-kit");
	await check("npm, from the tarball", (game) => npm([...INSTALL, tarball("baton"), kit], game));
	const title = "npm, from a git URL";
	if (!existsSync(fromRoot(".git")) && process.env.CI !== "true") skip(title, "this is no git clone");
	else
		await check(title, (game) =>
			npm([...INSTALL, "--allow-git=root", `git+${pathToFileURL(root).href}`, kit], game),
		);
	await check("pnpm, from the tarball", (game) => {
		writeFileSync(join(game, "pnpm-workspace.yaml"), "nodeLinker: hoisted\n");
		return npm(["exec", "--yes", "--", PNPM, "add", tarball("baton"), kit], game);
	});
	await step("npm, the server's tarball", async () => {
		const bot = mkdtempSync(join(folder, "bot-"));
		writeFileSync(join(bot, "package.json"), "{}");
		await npm([...INSTALL, tarball("baton-server")], bot);
		await npm(["exec", "--no", "--", "baton-server", "--help"], bot);
	});
} catch (error) {
	note(textOf(error));
	process.exitCode = 1;
} finally {
	rmSync(folder, { recursive: true, force: true });
}
