// eslint-disable-next-line no-restricted-imports -- the builds are instances of the place
import { ReplicatedStorage } from "@rbxts/services";
import type * as Baton from "../../../src";

/** The commit of an earlier release. `tools/lib/releases.ts` compiles it into the test place. */
export type Release = "0c1bb75" | "70559e7" | "47c3ce2";

interface Runtime {
	readonly import: (context: Instance, module: Instance, ...path: Array<string>) => unknown;
}

/** The real package of a release. It is typed as today's: what was added since is undefined. */
export function released(release: Release): typeof Baton {
	return releasedModule(release) as typeof Baton;
}

/** A module of a release, by its path below `src`. */
export function releasedModule(release: Release, ...path: Array<string>): unknown {
	const include = ReplicatedStorage.FindFirstChild("include")!;
	const build = include.FindFirstChild("earlier")?.FindFirstChild(release);
	if (build === undefined) error(`the place has no build of release ${release}; npm test makes it`, 2);
	// The modules of a package get their runtime from the importer.
	// eslint-disable-next-line @typescript-eslint/no-require-imports -- Roblox's require
	const runtime = require(include.FindFirstChild("RuntimeLib") as ModuleScript) as Runtime;
	return runtime.import(script, build, ...path);
}
