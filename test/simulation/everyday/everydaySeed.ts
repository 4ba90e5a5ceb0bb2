import { SeededRandom } from "../../../kit/cloud/random";
import { EverydayGame } from "./everydayGame";
import { Findings, SideReport } from "../common/sideGame";
import { drawWorld } from "../common/platforms";

/** Plays the {@link EverydayGame} of a seed, in its own world. */
export function playEveryday(seed: number): SideReport {
	const random = new SeededRandom(seed).fork("everyday");
	const profile = random.chance(0.5) ? "fast" : "live";
	const world = drawWorld({ seed, profile, switches: { deferredSignals: random.chance(0.7) } });
	const findings = new Findings(world);
	return findings.play(`seed ${seed}, its everyday game`, () => new EverydayGame(world, random, findings).play());
}
