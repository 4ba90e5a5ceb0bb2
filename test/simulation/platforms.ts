import { LatencyProfileName } from "../../kit/cloud/latency";
import { SeededRandom } from "../../kit/cloud/random";
import { Switches } from "../../kit/cloud/switches";
import { World, WorldOptions } from "../../kit/cloud/world";

/** The positions that every game draws for what safety depends on, and nobody has measured or is promised. */
export const DOUBTS: { readonly [K in keyof Switches]?: ReadonlyArray<Switches[K]> } = {
	updateCache: ["off", "inOrder", "lateReplaces"],
	updateBase: ["newest", "newest", "newest", "newest", "older"],
	cacheMissing: [false, true],
	ownWritesUpdateCache: [true, true, false],
	cancelReturnsStored: [false, true],
	strictConflicts: ["measured", "measured", true, false],
	createdTimeSurvivesRemoval: [true, false],
	errorTexts: ["new", "old"],
	handlerOrder: ["newestFirst", "oldestFirst"],
	messageSentClock: ["cloud", "publisher"],
	memoryWholeSeconds: [false, true],
	memoryShortLivedUpdateFails: [false, true],
};

/** Half of the games that would play at `fast` play at `near`. */
function speedOf(profile: LatencyProfileName, random: SeededRandom): LatencyProfileName {
	return profile === "fast" && random.chance(0.5) ? "near" : profile;
}

/** The world of a seed's game, on a Roblox drawn from {@link DOUBTS}. The game's own `switches` go first. */
export function drawWorld(
	options: WorldOptions & { readonly seed: number; readonly profile: LatencyProfileName },
): World {
	const drawn = new Map<string, unknown>();
	const random = new SeededRandom(options.seed).fork("platform");
	const profile = speedOf(options.profile, random);
	const doubts = [...(DOUBTS as unknown as Map<string, ReadonlyArray<defined>>)].sort(([a], [b]) => a < b);
	for (const [name, positions] of doubts) drawn.set(name, positions[random.integer(0, positions.size() - 1)]);
	const switches = { ...(drawn as Partial<Switches>), ...options.switches };
	return new World({ ...options, profile, switches });
}
