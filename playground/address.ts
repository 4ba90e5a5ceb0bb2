import { caseOf } from "./cases.ts";
import { isSpeed, type Speed } from "./playback/speeds.ts";

export type Latency = "fast" | "near" | "live";

/** The latency that a text names; `live` if it names none. */
export function latencyOf(text: string | null): Latency {
	return text === "fast" || text === "near" ? text : "live";
}

/** What the address holds: a link shows the same thing. */
export interface Address {
	readonly case: string;
	readonly seed: number;
	/** Undefined leaves the speed to the case. */
	readonly speed?: Speed;
	readonly latency: Latency;
	/** The added faults, as scenarios/cases/mishaps.ts reads them: `lose@21.5`. */
	readonly mishaps: ReadonlyArray<string>;
}

/** Whether a case can be played with this seed. */
export function isSeed(seed: number): boolean {
	return Number.isSafeInteger(seed) && seed >= 0 && seed < 2 ** 31;
}

/** Reads the query of an address; what is missing or means nothing gets its default. */
export function readAddress(query: string): Address {
	const params = new URLSearchParams(query);
	const seed = Number(params.get("seed") ?? "1");
	const speed = Number(params.get("speed") ?? "");
	return {
		case: caseOf(params.get("case")).id,
		seed: isSeed(seed) ? seed : 1,
		speed: isSpeed(speed) ? speed : undefined,
		latency: latencyOf(params.get("latency")),
		mishaps: (params.get("mishaps") ?? "").split(",").filter((mishap) => mishap !== ""),
	};
}

/** The query that {@link readAddress} reads back. */
export function writeAddress({ case: id, seed, speed, latency, mishaps }: Address): string {
	const params = [`case=${id}`, `seed=${seed}`, `latency=${latency}`];
	if (speed !== undefined) params.push(`speed=${speed}`);
	if (mishaps.length > 0) params.push(`mishaps=${mishaps.map((mishap) => encodeURIComponent(mishap)).join(",")}`);
	return `?${params.join("&")}`;
}

/**
 * Adds a fault at the next millisecond after `at`, so that all that is shown has happened before it. Drops the later
 * faults, whose moments belonged to another course of events.
 */
export function withMishap(mishaps: ReadonlyArray<string>, fault: string, at: number): Array<string> {
	const from = (Math.floor(at * 1000 + 1e-6) + 1) / 1000;
	return [...mishaps.filter((mishap) => Number(mishap.split("@")[1]) < from), `${fault}@${from.toFixed(3)}`];
}
