import { Injections } from "../../../kit/chaos/injections";
import { SeededRandom } from "../../../kit/cloud/random";
import { Oracle } from "../oracle/oracle";
import { heal } from "../main/finalChecks";
import { CALM, Game } from "../main/lobby";
import { drawWorld } from "../common/platforms";
import { SideReport } from "../common/sideGame";
import { failureText } from "../oracle/failureText";
import { Workload } from "../main/workload";
import { COMMIT_DRILLS } from "./commits";
import { LOCK_DRILLS } from "./locks";
import { SIZE, Stage } from "./stage";

const DRILLS = [...LOCK_DRILLS, ...COMMIT_DRILLS];

/**
 * Plays a combination of faults that the main game draws too rarely, with the same checks. Seeds take the drills in
 * turn.
 */
export function playDrill(seed: number): SideReport {
	const random = new SeededRandom(seed).fork("drill");
	const { name, play, bulkyShare = 0, awaitsSweep } = DRILLS[seed % DRILLS.size()];
	const world = drawWorld({ seed, profile: random.chance(0.3) ? "fast" : "live" });
	const oracle = new Oracle(world);
	const rules: Game = {
		...CALM,
		oracle,
		random,
		injections: new Injections(world, new Set()),
		isCalm: false,
		autosaveSeconds: undefined,
		bulk: random.chance(bulkyShare) ? random.between(2000, 12000) : undefined,
		awaitsSweep,
		lobbies: [],
	};
	const [isOk, cause] = pcall(() =>
		world.run(() => {
			const stage = new Stage(rules);
			play(stage);
			stage.isOver = true;
			heal(world, rules, new Workload(world, rules, SIZE), SIZE);
		}),
	);
	const hasFailed = !isOk || !oracle.violations.isEmpty();
	return {
		failure: hasFailed
			? failureText(`seed ${seed}, its drill (${name})`, world, oracle, isOk ? undefined : cause)
			: undefined,
		counts: oracle.counts,
		trace: () => world.trace.toText(),
	};
}
