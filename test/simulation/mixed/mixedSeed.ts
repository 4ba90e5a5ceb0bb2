import { SeededRandom } from "../../../kit/cloud/random";
import { drawWorld } from "../common/platforms";
import { Findings, SideReport } from "../common/sideGame";
import { SCENES } from "./scenes";
import { Town } from "./town";

/**
 * Plays a drop-in beside a driver, with transfers between them, messages, trades, transactions and escrows. Seeds take
 * the scenes in turn.
 */
export function playMixed(seed: number): SideReport {
	const random = new SeededRandom(seed).fork("mixed");
	const [name, play] = SCENES[seed % SCENES.size()];
	const profile = random.chance(0.7) ? "live" : "fast";
	const findings = new Findings(
		drawWorld({ seed, profile, maxSeconds: 5000, switches: { deferredSignals: random.chance(0.5) } }),
	);
	const library = random.chance(0.6) ? "ProfileStore" : "ProfileService";
	const town = new Town(findings, { library, hasTails: random.chance(0.9) });
	return findings.play(`seed ${seed}, its mixed game on ${library} (${name})`, () => {
		play(town, random);
		town.finish();
	});
}
