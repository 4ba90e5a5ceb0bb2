import { PET_STORES } from "../../../bench/outages";
import { OutageCase, OutageEvent, Trouble } from "../../../bench/outages/plan";
import { playOutage } from "../../../bench/outages/play";
import { missesOf, targetsOf } from "../../../bench/outages/targets";
import { SeededRandom } from "../../../kit/cloud/random";
import { drawWorld } from "../common/platforms";
import { Findings, SideReport } from "../common/sideGame";
import { HINDRANCES, playHinderedRedo } from "./hinderedRedo";

const ENDS: ReadonlyArray<OutageEvent> = ["crash", "shutdown"];
/**
 * The longest wait after an outage that ends during a shutdown. The server may end while it is still retrying a commit,
 * whose players then wait as they would after a crash.
 */
const CLOSING_WAIT_SECONDS = 30;

/** The outages that have targets. A crash in the first seconds of a MemoryStore outage has none. */
const TROUBLES: ReadonlyArray<readonly [trouble: Trouble, events: ReadonlyArray<OutageEvent>, leastSeconds: number]> = [
	["MemoryStore down", ["crash"], 12],
	["MemoryStore hangs", ["crash"], 12],
	["MemoryStore full before the server starts", ["crash"], 1],
	["MemoryStore full later", ["crash"], 1],
	["MemoryStore half throttled", ["crash"], 12],
	["DataStores down", ENDS, 1],
	["DataStores down", [...ENDS, "hop", "leave"], 1],
	["DataStores down, and log writes land but time out", ENDS, 1],
	["DataStores down on one server", ENDS, 1],
	["MessagingService down", ["hop"], 1],
];

/**
 * Plays the pet game of `npm run bench -- --outages` on a small server, or a redo record that the next server cannot
 * replay.
 */
export function playOutageSeed(seed: number): SideReport {
	const random = new SeededRandom(seed).fork("outage");
	const pick = <T extends defined>(list: ReadonlyArray<T>): T => list[random.integer(0, list.size() - 1)];
	// The targets assume one call per write, and `older` takes up to three.
	const world = drawWorld({ seed, profile: "near", switches: { updateBase: "newest" } });
	const findings = new Findings(world);
	if (random.chance(0.25)) {
		const hindrance = pick(HINDRANCES);
		findings.count(`outage: a redo record meets ${hindrance}`);
		return findings.play(`seed ${seed}, outage: a redo record meets ${hindrance}`, () =>
			playHinderedRedo(world, hindrance),
		);
	}
	const [trouble, events, leastSeconds] = pick(TROUBLES);
	const plan: OutageCase = {
		trouble,
		event: pick(events),
		troubleSeconds: random.between(leastSeconds, 100),
		players: random.integer(1, 8),
		pace: pick(["calm", "busy"] as const),
	};
	const library = pick(["DataDriver", "Drop-in"] as const);
	const open = PET_STORES[library];
	const healsAtEvent = trouble === "MemoryStore down" && random.chance(0.5);
	const healthySeconds = random.between(15, 90);
	// An outage may also end during the shutdown, but not in its last second, for which the targets do not hold.
	const outageEndSeconds = plan.event === "shutdown" && random.chance(0.5) ? random.between(20, 26.5) : undefined;
	const setup = { first: open, second: open, pets: 20, healthySeconds, healsAtEvent, outageEndSeconds };
	const targets = targetsOf(plan, library === "Drop-in");
	if (outageEndSeconds !== undefined && targets.waitSeconds !== undefined) targets.waitSeconds = CLOSING_WAIT_SECONDS;
	findings.count(`outage: ${trouble}`);
	return findings.play(
		`seed ${seed}, outage: ${trouble}, ${plan.event} (${library}, ${plan.players} ${plan.pace})`,
		() => {
			const misses = missesOf(playOutage(world, plan, setup), targets);
			assert(misses.isEmpty(), misses.join("; "));
		},
	);
}
