import { SeededRandom } from "../../../kit/cloud/random";
import { DriverOptions } from "../../../src";
import { Library } from "../fleet/games";
import { LifeData } from "./api";

/** One published version of the game. */
export interface Deployment {
	readonly kind: "driver" | "dropIn" | "original";
	/** True if it has the last release of Baton instead of this build. */
	readonly isLastRelease: boolean;
	/** The library whose records the game uses. Undefined if it has been on a driver from its start. */
	readonly library?: Library;
	/** The number of migrations. Only a driver has any. */
	readonly version: number;
	/** A drop-in uses only `logStore`. */
	readonly options: Partial<DriverOptions<LifeData>>;
}

export function pick<T extends defined>(random: SeededRandom, list: ReadonlyArray<T>): T {
	return list[random.integer(0, list.size() - 1)];
}

function drawOptions(random: SeededRandom): Deployment["options"] {
	const fill = (data: LifeData): void => {
		data.isFilled = true;
	};
	return {
		allOrNothing: random.chance(0.5),
		logStore: random.chance(0.35) ? "dataStore" : undefined,
		handoff: random.chance(0.08) ? false : undefined,
		tails: random.chance(0.08) ? false : undefined,
		fill: random.chance(0.3) ? fill : undefined,
	};
}

/** Draws a game's next deployment. After its first migration it stays on a driver, as the manual requires. */
export function drawDeployment(random: SeededRandom, library: Library | undefined, before?: Deployment): Deployment {
	const earlier = before?.version ?? 0;
	const isFree = library !== undefined && earlier === 0;
	const kind = isFree ? pick(random, ["original", "dropIn", "dropIn", "driver", "driver"] as const) : "driver";
	const migrates = kind === "driver" && before !== undefined && random.chance(isFree ? 0.15 : 0.4);
	const isLastRelease = kind !== "original" && random.chance(0.2);
	return { kind, isLastRelease, library, version: migrates ? earlier + 1 : earlier, options: drawOptions(random) };
}

export function describeDeployment({ kind, isLastRelease, library, version, options }: Deployment): string {
	const parts = [kind, isLastRelease ? "of the last release" : "of today", `version ${version}`];
	if (library !== undefined) parts.push(`for ${library}`);
	for (const name of ["allOrNothing", "logStore", "handoff", "tails"] as const)
		if (options[name] !== undefined) parts.push(`${name} ${options[name]}`);
	if (options.fill !== undefined) parts.push("fill");
	return parts.join(", ");
}
