import { World } from "../../kit/cloud/world";
import { warningSignalOf } from "../../src/util/diagnostics/warnings";
import { fill } from "./crowd";
import { openMarket } from "./marketStores";
import { WaitCase, WaitResult } from "./plan";

const EDIT_SECONDS = 0.5;

/** Lets random pairs of earning players commit at random times, and counts the calls that wait. Yields. */
export function measureWaits(world: World, plan: WaitCase): WaitResult {
	const { random } = world;
	const server = world.startServer();
	const store = openMarket(server, { crowd: "market" });
	const idle = [...fill({ server, store }, plan.players)];
	const result = { calls: 0, waited: 0, failedCalls: 0, slowWarnings: 0 };
	warningSignalOf(server.platform).connect(({ code }) => {
		if (code === "commit_slow") result.slowWarnings += 1;
	});
	for (const player of idle) {
		server.spawn(() => {
			server.task.wait(random.between(0, EDIT_SECONDS));
			for (;;) {
				store.edit(player, (data) => (data.playedAt = world.now()));
				server.task.wait(EDIT_SECONDS);
			}
		});
	}
	// A server that has just loaded all its players is still low on request budget.
	world.wait(20);

	const takeIdle = (): Player => idle.remove(random.integer(0, idle.size() - 1))!;
	const endAt = world.now() + plan.seconds;
	while (world.now() < endAt) {
		world.wait((-math.log(1 - random.fraction()) * 60) / plan.callsPerMinute);
		if (idle.size() < 2) continue;
		const [from, to] = [takeIdle(), takeIdle()];
		server.run(() => {
			const { coins } = store.read(from);
			server.task.spawn(() => {
				const how = random.chance(plan.messageShare) ? "message" : "trade";
				if (!store.pay(how, from, to, 1)) result.failedCalls += 1;
				idle.push(from, to);
			});
			result.calls += 1;
			if (store.read(from).coins === coins) result.waited += 1;
		});
	}
	return result;
}
