import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { copyFolder } from "../../kit/host/copyFolder.js";
import { compile } from "./compile.ts";
import { StepFailure } from "./failure.ts";
import { packKit } from "../release/kit.ts";
import { packBaton } from "../release/tarball.ts";
import { npm } from "./npm.ts";
import { type Finished, runNode } from "./process.ts";
import { buildPlace } from "../../kit/host/rojo.js";
import { fromRoot } from "./root.ts";

/** The package as a game installs it, in a folder outside the repository. */
export interface Packed {
	readonly tarball: string;
	readonly kit?: string;
	readonly folder: string;
}

/** Packs what is compiled in `out` for as long as `use` runs; with the kit, if the test place is given that it is made of. */
export async function whilePacked<T>(use: (packed: Packed) => Promise<T>, testPlace?: string): Promise<T> {
	const folder = mkdtempSync(join(tmpdir(), "baton-games-"));
	try {
		await packBaton(folder);
		const tarball = readdirSync(folder).find((name) => name.endsWith(".tgz"));
		if (tarball === undefined) throw new StepFailure("npm pack made no tarball");
		if (testPlace !== undefined) await packKit(testPlace, folder);
		const kit = readdirSync(folder).find((name) => name.startsWith("rbxts-baton-kit-"));
		return await use({ tarball: join(folder, tarball), kit: kit && join(folder, kit), folder });
	} finally {
		rmSync(folder, { recursive: true, force: true });
	}
}

/** A game in a folder of its own, and its place. */
export interface PackedGame {
	readonly game: string;
	readonly place: string;
}

/**
 * Copies a game of the repository, installs the package into it, compiles it and builds its place. `sources`: more files of
 * that game, by their path in `src`.
 */
export async function makeGame(
	{ tarball, kit, folder }: Packed,
	path: ReadonlyArray<string>,
	progress: (text: string) => void,
	sources: Readonly<Record<string, string>> = {},
): Promise<PackedGame> {
	const source = fromRoot(...path);
	const game = join(folder, basename(source));
	// What only the kit plays needs the kit's types.
	const isOfKit = (from: string) => basename(from) === "chaos.ts" || from.endsWith(".spec.ts");
	const isSource = (from: string) =>
		!["node_modules", "out", "include"].includes(basename(from)) && (kit !== undefined || !isOfKit(from));
	copyFolder(source, game, { filter: isSource });
	for (const [name, text] of Object.entries(sources)) {
		const file = join(game, "src", name);
		mkdirSync(dirname(file), { recursive: true });
		writeFileSync(file, text);
	}
	progress("install");
	const tarballs = kit === undefined ? [tarball] : [tarball, kit];
	const install = (minutes: number) =>
		npm(["install", ...tarballs, "--prefer-offline", "--no-audit", "--no-fund"], game, minutes * 60_000);
	// npm can hang while it unpacks a tarball. The retry has enough time for a slow network.
	await install(1).catch(() => {
		rmSync(join(game, "node_modules"), { recursive: true, force: true });
		return install(15);
	});
	progress("compile");
	await compile(path.join("/"), ["-p", game, "--rojo", join(game, "default.project.json")]);
	const place = `${game}.rbxlx`;
	await buildPlace(join(game, "default.project.json"), place);
	return { game, place };
}

/** Runs a command of the kit in a game, or in a folder below one that has the kit, as the game's author does. */
export function runKit(game: string, ...args: ReadonlyArray<string>): Promise<Finished> {
	const command = createRequire(join(game, "package.json")).resolve("@rbxts/baton-kit/package.json");
	return runNode([join(dirname(command), "out", "cli", "main.js"), ...args], { cwd: game });
}
