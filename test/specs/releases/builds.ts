// eslint-disable-next-line no-restricted-imports -- the build is an instance of the place
import { ReplicatedStorage } from "@rbxts/services";
import type * as Admin from "../../../admin/places";
import type * as Baton from "../../../src";
import type * as DropIn from "../../../src/dropIn/profileStore";

/** The code that a server runs: the real build of the last release, or the current source. */
export type Build = "released" | "today";

/** A server of each build, in both orders. */
export const BOTH_WAYS: ReadonlyArray<readonly [Build, Build]> = [
	["released", "today"],
	["today", "released"],
];

interface Runtime {
	readonly import: (context: Instance, module: Instance, ...path: Array<string>) => unknown;
}

const include = (): Instance => ReplicatedStorage.FindFirstChild("include")!;

/** Returns the real package of the last release. It is typed as today's: what was added since is undefined. */
export function released(): typeof Baton {
	return releasedModule("src") as typeof Baton;
}

/** Returns the module that creates a drop-in of the last release. Both are typed as ProfileStore's. */
export function releasedDropIn(name: "profileStore" | "profileService"): typeof DropIn {
	return releasedModule("src", "dropIn", name) as typeof DropIn;
}

/** Returns the module that opens the admin tools of the last release. */
export function releasedAdmin(): typeof Admin {
	// `npm run record` also plays the builds of formats 3 to 6, which call the folder `desk`.
	return releasedModule(releasedBuild().FindFirstChild("desk") ? "desk" : "admin", "places") as typeof Admin;
}

/**
 * Returns a module of the last release, by its path in the repository. Call it inside an `it`, so that only that spec
 * needs the release.
 */
export function releasedModule(...path: Array<string>): unknown {
	// The modules of a package get their runtime from the importer.
	// eslint-disable-next-line @typescript-eslint/no-require-imports -- Roblox's require
	const runtime = require(include().FindFirstChild("RuntimeLib") as ModuleScript) as Runtime;
	return runtime.import(script, releasedBuild(), ...path);
}

/** `tools/lib/releases.ts` compiles this folder into the test place. */
function releasedBuild(): Instance {
	const build = include().FindFirstChild("released")?.GetChildren()[0];
	// The test commands match this message to skip the spec.
	return build ?? error("the last release is missing in this place", 3);
}
