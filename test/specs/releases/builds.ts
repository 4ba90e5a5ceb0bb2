// eslint-disable-next-line no-restricted-imports -- the builds are instances of the place
import { ReplicatedStorage } from "@rbxts/services";
import type * as Baton from "../../../src";

/** The commits of the earlier releases, oldest first. `tools/lib/releases.ts` compiles them into the test place. */
export const RELEASES = [
	"0c1bb75",
	"70559e7",
	"47c3ce2",
	"2e3cb52",
	"7bb660d2",
	"5aea8c09",
	"eb18529c",
	"8bfe55f8",
	"6453bb3d",
	"7a9aabe6",
	"d087f860",
	"7224fc65",
	"4a862a3c",
] as const;
export type Release = (typeof RELEASES)[number];

/** The releases that have the write-ahead log, messages and leaderboards. */
export const LATER_RELEASES = RELEASES.filter((release) => release !== "0c1bb75");

/** The releases that have shared records, the spill log and edits during a commit. */
export const RECENT_RELEASES = LATER_RELEASES.filter((release) => release !== "70559e7");

/** The releases that have escrows, stocks, kept messages and the roster. */
export const ESCROW_RELEASES = RECENT_RELEASES.filter((release) => release !== "47c3ce2");

/** The releases that store redo records, retried journals and Roblox values. */
export const REDO_RELEASES: ReadonlyArray<Release> = ESCROW_RELEASES.filter((release) => release !== "2e3cb52");

/** The releases that store `UDim`s, and whose logs and release requests fail over to another service. */
export const FAILOVER_RELEASES = REDO_RELEASES.filter((release) => release !== "7bb660d2");

interface Runtime {
	readonly import: (context: Instance, module: Instance, ...path: Array<string>) => unknown;
}

/** Returns the real package of a release. It is typed as today's: what was added since is undefined. */
export function released(release: Release): typeof Baton {
	return releasedModule(release) as typeof Baton;
}

/**
 * Returns a module of a release, by its path below `src`. Call it inside an `it`, so that only that spec needs the
 * release.
 */
export function releasedModule(release: Release, ...path: Array<string>): unknown {
	const include = ReplicatedStorage.FindFirstChild("include")!;
	const build = include.FindFirstChild("earlier")?.FindFirstChild(release);
	// The test commands match this message to skip or defer the spec.
	if (build === undefined) error(`release ${release} is missing in this place`, 2);
	// The modules of a package get their runtime from the importer.
	// eslint-disable-next-line @typescript-eslint/no-require-imports -- Roblox's require
	const runtime = require(include.FindFirstChild("RuntimeLib") as ModuleScript) as Runtime;
	return runtime.import(script, build, ...path);
}
