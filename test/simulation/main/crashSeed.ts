import { Injections } from "../../../kit/chaos/injections";
import { SeededRandom } from "../../../kit/cloud/random";
import { World } from "../../../kit/cloud/world";
import { Oracle, UNJUDGED, WALLETS } from "../oracle/oracle";
import { CALM, Game, keyOf, Lobby } from "./lobby";
import { editBurst } from "./editBurst";
import { SideReport } from "../common/sideGame";
import { failureText } from "../oracle/failureText";
import { drawWorld } from "../common/platforms";

/**
 * Crashes a busy server while its log works, so that no exemption for a failing log applies. Saves may fail, and
 * another server may erase one of its records. Neither may make any player lose more progress.
 */
export function playCalmCrash(seed: number): SideReport {
	const random = new SeededRandom(seed).fork("calm crash");
	const world = drawWorld({ seed, profile: random.chance(0.3) ? "fast" : "live" });
	const oracle = new Oracle(world);
	const rules: Game = {
		...CALM,
		oracle,
		random,
		injections: new Injections(world, new Set()),
		isCalm: false,
		autosaveSeconds: undefined,
		bulk: random.chance(0.6) ? random.between(2000, 12000) : undefined,
		lobbies: [],
	};
	const [isOk, cause] = pcall(() => world.run(() => play(world, rules)));
	const hasFailed = !isOk || !oracle.violations.isEmpty();
	return {
		failure: hasFailed
			? failureText(`seed ${seed}, its calm crash`, world, oracle, isOk ? undefined : cause)
			: undefined,
		counts: oracle.counts,
		trace: () => world.trace.toText(),
	};
}

function play(world: World, rules: Game): void {
	const { random, oracle } = rules;
	const [busy, other] = [new Lobby(rules, {}, true), new Lobby(rules, {}, true)];
	const { server } = busy;
	const users = random.chance(0.15) ? 1 : random.integer(3, 5);
	rules.lobbies.push(busy, other);
	for (let userId = 1; userId <= users; userId++) busy.join(userId);
	world.wait(2);
	const seconds = editBurst(rules, busy, random, () => false);
	const mishapIn = math.max(0, seconds - random.between(1, 6));
	if (random.chance(users === 1 ? 0.7 : 0.2)) {
		const effect = random.chance(0.6) ? "hang" : "failBefore";
		world.faults.add({ service: "DataStore", store: WALLETS, server, effect, from: world.now() + mishapIn });
	} else if (rules.bulk !== undefined && random.chance(0.5)) {
		server.spawn(() =>
			busy.driver
				.load(UNJUDGED)
				.unwrap()
				.update((data) => ({ ...data, coins: 0 })),
		);
		other.server.task.delay(mishapIn, () => other.driver.erase(UNJUDGED));
	}
	world.wait(seconds);
	server.crash();
	// Wait until its heartbeat has expired, so that the joins need not poll for that.
	world.wait(10);
	for (let userId = 1; userId <= users; userId++) other.join(userId);
	while (!other.unsettled().isEmpty()) world.wait(1);
	for (let userId = 1; userId <= users; userId++) {
		if (other.driver.get(userId) === undefined) oracle.broken(keyOf(userId), "a join fails after a crash in calm");
	}
	oracle.edits.finish();
}
