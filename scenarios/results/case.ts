/** A case's measured outcome, request counts and times, in virtual seconds. */
export interface Measured {
	readonly outcome: string;
	readonly waitSeconds: number;
	/** The virtual seconds of progress that a player lost, in a case with a crash. */
	readonly lostSeconds?: number;
	readonly durableWrites: number;
	readonly removes: number;
	readonly rounds: number;
	readonly messages: number;
	readonly presenceOps: number;
}

export interface Promised {
	readonly outcome: string;
	readonly minSeconds?: number;
	readonly maxSeconds?: number;
	/** A tighter bound for the latency profile `fast`. */
	readonly fastMaxSeconds?: number;
	/** The most seconds of progress that a player may lose, in a case with a crash. */
	readonly maxLostSeconds?: number;
}

export interface CaseInfo {
	readonly id: string;
	readonly group: string;
	readonly title: string;
	readonly promised: Promised;
}

export interface TimelineEntry {
	/** The time of the event, in virtual seconds. */
	readonly at: number;
	readonly server: string;
	readonly text: string;
}

/** The latency profiles of the emulated cloud. */
export const PROFILES = ["fast", "near", "live"] as const;
export type Profile = (typeof PROFILES)[number];

/** One case in one latency profile. */
export interface Play {
	readonly measured: Measured;
	readonly timeline: ReadonlyArray<TimelineEntry>;
	/** The error that ended the case early. */
	readonly failure?: string;
}

/** One case in the latency profiles `P`, and maybe in others. `ok` is true if all of its plays kept the promise. */
export type PlayedCase<P extends Profile = Profile> = CaseInfo &
	Readonly<Partial<Record<Profile, Play>> & Record<P, Play>> & { readonly ok: boolean };

/** Whether a measurement in one latency profile is what was promised. */
export function keepsPromise(promised: Promised, measured: Measured, profile = "live"): boolean {
	const { outcome, waitSeconds, lostSeconds = 0 } = measured;
	const { minSeconds = 0, maxSeconds = Infinity, fastMaxSeconds = maxSeconds, maxLostSeconds = Infinity } = promised;
	const most = profile === "fast" ? fastMaxSeconds : maxSeconds;
	const isInTime = waitSeconds >= minSeconds && waitSeconds <= most;
	return outcome === promised.outcome && isInTime && lostSeconds <= maxLostSeconds;
}
