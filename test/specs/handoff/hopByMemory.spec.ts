import { baton } from "../../../bench/baton";
import { Library } from "../../../bench/library";
import { dropIns } from "../../../bench/peers";
import { LatencyProfile, LatencyRange } from "../../../kit/cloud/latency";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { inGame } from "../../../scenarios/cases/host";
import { REQUESTS_MAP } from "../../../src/handoff/requestBox";
import { TAILS_NAME } from "../../../src/wal/generation";
import { must, same } from "../assertions";
import { SETTLE_SECONDS, USER } from "../game";
import { boot } from "../host";
import { settledPair } from "./servers";

function callsOf(range: LatencyRange): LatencyProfile {
	return { DataStore: range, Messaging: range, MemoryStore: range, Http: range, delivery: [0.5, 2] };
}

function loseMessages(world: World): void {
	world.faults.add({ service: "Messaging", op: "Deliver", effect: "drop" });
}

/** A player who earns a coin a second joins another server while the first still has them. Returns their wait. */
function hop({ open }: Library, range: LatencyRange, seed: number, beforeHop?: (world: World) => void): number {
	let seconds = 0;
	simulate({ seed, profile: callsOf(range) }, (world) => {
		loseMessages(world);
		const [first, second] = [open(world), open(world)];
		const session = inGame(first.join(USER));
		let earned = 0;
		first.server.spawn(() => {
			for (; session.active(); first.server.task.wait(1)) {
				session.earn(1);
				earned = session.coins();
			}
		});
		world.wait(SETTLE_SECONDS + seed * 0.47);
		beforeHop?.(world);
		const since = world.now();
		const arrival = second.join(USER);
		same(inGame(arrival).coins(), earned, `the coins in seed ${seed}`);
		seconds = arrival.at - since;
	});
	return seconds;
}

export = () => {
	for (const library of [baton, ...dropIns(boot)]) {
		it(`rule 4.8: a hop without MessagingService takes at most 4.5 s (${library.name}) [long]`, () => {
			for (const seed of $range(1, 20)) {
				const seconds = hop(library, [0.05, 0.25], seed);
				must(seconds <= 4.5, `seed ${seed} takes ${seconds} s`);
			}
		});

		it(`rule 4.8: such a hop kicks nobody if calls take 1 to 3 s (${library.name}) [long]`, () => {
			for (const seed of $range(1, 20)) hop(library, [1, 3], seed);
		});
	}

	it("rule 4.8: a flag that cannot be set costs only time", () => {
		const failFlags = (world: World) =>
			world.faults.add({
				service: "MemoryStore",
				store: TAILS_NAME,
				server: world.servers[1],
				effect: "failBefore",
			});
		for (const seed of $range(1, 10)) must(hop(baton, [0.05, 0.25], seed, failFlags) <= 11, `seed ${seed} is late`);
	});

	it("rule 4.8: a flagged request is delivered at once, even if a read of the requests lags behind", () => {
		const lagReads = (world: World) =>
			world.faults.add({
				service: "MemoryStore",
				op: "GetAsync",
				store: REQUESTS_MAP,
				effect: "stale",
				seconds: 5,
			});
		for (const seed of $range(1, 10)) must(hop(baton, [0.05, 0.25], seed, lagReads) <= 5, `seed ${seed} is late`);
	});

	it("rule 4.8: a busy server reads its requests only every 9 s while its log has no flag", () => {
		simulate({}, (world) => {
			const [first] = settledPair(world);
			const { profile } = first.join(USER);
			const since = world.now();
			for (const coins of $range(1, 90)) {
				first.set(profile, coins);
				world.wait(1);
			}
			const reads = world.trace.count({ store: REQUESTS_MAP, since });
			must(reads >= 9 && reads <= 11, `${reads} reads`);
		});
	});

	it("rule 4.8: a request that arrives in both ways gets one reply", () => {
		simulate({}, (world) => {
			const [first, second] = settledPair(world);
			for (const user of [USER, 8]) first.join(user);
			second.join(USER);
			world.wait(20);
			same(world.trace.count({ op: "PublishAsync", server: first.server }), 1, "the replies");
		});
	});
};
