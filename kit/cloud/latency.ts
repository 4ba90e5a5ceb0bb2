import { SeededRandom } from "./random";

/** The services of the cloud. */
export type ServiceName = "DataStore" | "Messaging" | "MemoryStore" | "Http";

export const SERVICE_NAMES: ReadonlyArray<ServiceName> = ["DataStore", "Messaging", "MemoryStore", "Http"];

/** Shortest and longest, in seconds. */
export type LatencyRange = readonly [low: number, high: number];

/** Each service's round-trip time. `delivery` is the time from publishing a message to a subscriber receiving it. */
export interface LatencyProfile {
	readonly DataStore: LatencyRange;
	readonly Messaging: LatencyRange;
	readonly MemoryStore: LatencyRange;
	readonly Http: LatencyRange;
	readonly delivery: LatencyRange;
	/** The extra time of a DataStore call that writes. Default: none. */
	readonly write?: LatencyRange;
	/** The extra seconds for reading a missing key. Default: none. */
	readonly missing?: number;
}

export type LatencyProfileName = "fast" | "near" | "live";

/**
 * `near` is as measured on Roblox's servers, and `live` as in Studio, with the documented time of a message. `fast` is made up.
 * Nobody has timed MemoryStore or HTTP: those times are guesses.
 */
export const latencyProfiles: Record<LatencyProfileName, LatencyProfile> = {
	fast: {
		DataStore: [0.03, 0.08],
		Messaging: [0.02, 0.05],
		MemoryStore: [0.01, 0.03],
		Http: [0.02, 0.05],
		delivery: [0.05, 0.1],
	},
	near: {
		DataStore: [0.025, 0.045],
		write: [0.18, 0.24],
		missing: 0.045,
		Messaging: [0.02, 0.05],
		MemoryStore: [0.01, 0.03],
		Http: [0.02, 0.05],
		delivery: [0.06, 0.1],
	},
	live: {
		DataStore: [0.3, 0.6],
		Messaging: [0.05, 0.2],
		MemoryStore: [0.03, 0.15],
		Http: [0.05, 0.2],
		delivery: [1, 2],
	},
};

/** The durations of a call's stages: reaching the service, being applied, and returning. */
export interface Legs {
	readonly arrive: number;
	readonly apply: number;
	readonly respond: number;
	/** The extra time for a write, half before it is stored and half after. */
	readonly write: number;
}

/** Draws the legs of one call. `applyShare` of its time passes at the service. */
export function drawLegs(profile: LatencyProfile, service: ServiceName, random: SeededRandom, applyShare = 0.2): Legs {
	const [low, high] = profile[service];
	const total = random.between(low, high);
	if (service === "DataStore" && profile.write !== undefined) {
		// Most of a read has passed when a transform gets its result.
		return {
			arrive: total * 0.8,
			apply: total * 0.1,
			respond: total * 0.1,
			write: random.between(...profile.write),
		};
	}
	const way = (1 - applyShare) / 2;
	return { arrive: total * way, apply: total * applyShare, respond: total * way, write: 0 };
}
