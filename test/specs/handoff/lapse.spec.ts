import { Fault } from "../../../kit/cloud/faults";
import { World } from "../../../kit/cloud/world";
import { Town, withTown } from "../tails/town";

const KEY = "Player_1";

/**
 * A holder cannot save, and loses MemoryStore until it seems dead. Its player joins another server. Once that one has closed
 * the holder's entry, its writes meet `trouble`, and the holder is back, where the player earns coins.
 */
function comesBack(lockSeconds: number, trouble: (world: World) => Omit<Fault, "service">): void {
	const play = (holder: Town, world: World) => {
		holder.fault({ effect: "failBefore", key: KEY });
		holder.build(5, 0);
		world.wait(lockSeconds);
		const taker = new Town(world);
		world.faults.add({ service: "Messaging", op: "Deliver", effect: "drop" });
		holder.server.partition("MemoryStore");
		world.wait(15);
		const coming = taker.coming(1);
		const closings = () =>
			world.trace.select({ server: taker.server, op: "UpdateAsync", key: holder.server.jobId });
		world.waitUntil(() => !closings().isEmpty(), 30);
		taker.fault({ key: KEY, op: "UpdateAsync", ...trouble(world) });
		holder.server.heal("MemoryStore");
		holder.build(9, 0);
		const { profile } = coming.wait();
		assert(
			profile !== undefined ? profile.data.coins === 9 : holder.holds(KEY),
			"the lock has gone without the coins",
		);
	};
	// From the cache, a transform would run before the wait.
	withTown(1, play, { switches: { updateCache: "off" } });
}

export = () => {
	it("rule 3.3: a write that waits in Roblox's queue takes no lock by a proof that has lapsed", () => {
		comesBack(15, (world) => ({ effect: "delay", stage: "arrive", seconds: 9, until: world.now() + 2 }));
	});

	it("rule 2.3: no lock goes by its age once its holder beats again, while the taker's tries fail", () => {
		comesBack(700, (world) => ({ effect: "failBefore", until: world.now() + 10 }));
	});

	it("rule 2.3: nor while its one try waits in Roblox's queue", () => {
		comesBack(700, (world) => ({ effect: "delay", stage: "arrive", seconds: 9, until: world.now() + 2 }));
	});
};
