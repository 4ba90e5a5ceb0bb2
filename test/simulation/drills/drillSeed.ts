import { Injections } from "../../../kit/chaos/injections";
import { SeededRandom } from "../../../kit/cloud/random";
import { Book } from "../book";
import { heal } from "../healing";
import { CALM, Game } from "../lobby";
import { drawWorld } from "../platforms";
import { SideReport } from "../sideGame";
import { failureText } from "../timeline";
import { Workload } from "../workload";
import { COMMIT_DRILLS } from "./commits";
import { LOCK_DRILLS } from "./locks";
import { SIZE, Stage } from "./stage";

const DRILLS = [...LOCK_DRILLS, ...COMMIT_DRILLS];

/** Mishaps that the main game's weather brings together too rarely, before its judges. Seeds take the drills in turn. */
export function playDrill(seed: number): SideReport {
	const random = new SeededRandom(seed).fork("drill");
	const { name, play, bulkyShare = 0, awaitsSweep } = DRILLS[seed % DRILLS.size()];
	const world = drawWorld({ seed, profile: random.chance(0.3) ? "fast" : "live" });
	const book = new Book(world);
	const rules: Game = {
		...CALM,
		book,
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
	const hasFailed = !isOk || !book.violations.isEmpty();
	return {
		failure: hasFailed
			? failureText(`seed ${seed}, its drill (${name})`, world, book, isOk ? undefined : cause)
			: undefined,
		counts: book.counts,
		trace: () => world.trace.toText(),
	};
}
