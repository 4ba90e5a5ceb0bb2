import { cpSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { compilePackage, compileTests } from "../../../tools/lib/compile.ts";
import type { Packed } from "../../../tools/lib/packedGame.ts";
import { fromRoot } from "../../../tools/lib/root.ts";
import { unlessUnchanged } from "../../../tools/lib/unchanged.ts";
import { buildTestKit, packKit } from "../../../tools/release/kit.ts";
import { makeModel } from "../../../tools/release/model.ts";
import { buildServer } from "../../../tools/release/serverPackage.ts";
import { packBaton, tarballIn } from "../../../tools/release/tarball.ts";
import { tempFolder } from "../support/tempFolder.ts";

// Each function first compiles what it needs. They write to shared folders, so integration tests run one file at a time.

const PACKED = "build/packed";

/** Returns the tarballs of Baton and the kit, with a new folder for games. Packs them only if their sources changed. */
export async function packedPackages(): Promise<Required<Packed>> {
	await buildTestKit();
	await compilePackage();
	const inputs = ["out", "client", "package.json", "tools", "kit/out", "kit/package.json"];
	await unlessUnchanged("packed", { inputs, outputs: [PACKED] }, async () => {
		mkdirSync(fromRoot(PACKED), { recursive: true });
		await packBaton(fromRoot(PACKED));
		await packKit(fromRoot(PACKED));
	});
	const tarballOf = (name: string): string => tarballIn(fromRoot(PACKED), name);
	return { tarball: tarballOf("baton"), kit: tarballOf("baton-kit"), folder: tempFolder() };
}

/** Builds `Baton.rbxm` in a folder, and returns its path. */
export async function builtModel(folder: string): Promise<string> {
	await compilePackage();
	return makeModel(folder);
}

/** Builds the package of the admin CLI, and returns its folder. */
export async function builtServer(): Promise<string> {
	await compileTests();
	const folder = fromRoot("build", "server");
	await buildServer(fromRoot("build", "test"), folder);
	cpSync(fromRoot("server", "package.json"), join(folder, "package.json"));
	return folder;
}
