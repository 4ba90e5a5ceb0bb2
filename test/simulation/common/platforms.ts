import { LatencyProfileName } from "../../../kit/cloud/latency";
import { SeededRandom } from "../../../kit/cloud/random";
import { Switches } from "../../../kit/cloud/switches";
import { World, WorldOptions } from "../../../kit/cloud/world";

/** The emulator's switches that affect safety, and that are neither measured nor documented. Every game draws them. */
export const DOUBTS: { readonly [K in keyof Switches]?: ReadonlyArray<Switches[K]> } = {
	updateCache: ["off", "inOrder", "lateReplaces"],
	updateBase: ["newest", "newest", "newest", "newest", "newest", "newest", "newest", "older"],
	cacheMissing: [false, true],
	ownWritesUpdateCache: [true, true, false],
	cachedReadYields: [true, false],
	keyThroughput: ["error", "wait"],
	budgetTicks: [false, true],
	removalKeepsHour: [true, false],
	receivedCountsDeliveries: [true, false],
	memoryStaleSeconds: [0, 0, 0, 0.1],
	memoryUpdateAttempts: [3, 1],
	cancelReturnsStored: [false, true],
	strictConflicts: ["measured", "measured", true, false],
	createdTimeSurvivesRemoval: [true, false],
	handlerOrder: ["newestFirst", "oldestFirst"],
	messageSentClock: ["cloud", "publisher"],
	memoryWholeSeconds: [false, true],
	memoryShortLivedUpdateFails: [false, true],
};

/** Half of the games that would play at `fast` play at `near`. */
function speedOf(profile: LatencyProfileName, random: SeededRandom): LatencyProfileName {
	return profile === "fast" && random.chance(0.5) ? "near" : profile;
}

type GameOptions = WorldOptions & { readonly seed: number; readonly profile: LatencyProfileName };

const NAMES = [...(DOUBTS as unknown as Map<keyof Switches, unknown>)].map(([name]) => name).sort();

/** Returns the emulator's settings for a seed: {@link DOUBTS} and `engineRules`. The game's `switches` override them. */
export function drawRoblox(options: GameOptions): WorldOptions {
	const random = new SeededRandom(options.seed).fork("platform");
	const drawn = new Map(NAMES.map((name) => [name, DOUBTS[name]![random.integer(0, DOUBTS[name]!.size() - 1)]]));
	// A separate stream keeps the other settings of each seed.
	const engineRules = new SeededRandom(options.seed).fork("engineRules").chance(0.5);
	const switches = { ...(drawn as Partial<Switches>), engineRules, ...options.switches };
	// With `older`, a write takes up to three calls, so only low latencies meet the judge's deadlines.
	return {
		...options,
		switches,
		profile: switches.updateBase === "older" ? "fast" : speedOf(options.profile, random),
	};
}

/** The original libraries need this, since they cannot handle a version that is older than their own write. */
export const FOR_ORIGINALS: Partial<Switches> = { updateBase: "newest", ownWritesUpdateCache: true };

/** Creates a world whose trace begins with its settings. */
export function newWorld(options: WorldOptions): World {
	const world = new World(options);
	const positions = [...NAMES, "engineRules" as const].map((name) => `${name} ${world.switches[name]}`);
	world.trace.note("Roblox", `is ${options.profile}, with ${positions.join(", ")}`);
	return world;
}

/** Draws the settings, and creates a world with them. */
export function drawWorld(options: GameOptions): World {
	return newWorld(drawRoblox(options));
}
