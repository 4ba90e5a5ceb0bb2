import { Town, withTown } from "../tails/town";

const KEY = "Player_1";

export = () => {
	it("rule 2.3: a holder that is back keeps its lock if a slow sweep cannot read its heartbeat for 2 s [long]", () => {
		withTown(1, (holder, world) => {
			holder.fault({ effect: "failBefore", key: KEY });
			holder.build(5, 5000);
			world.wait(700);
			world.faults.add({ service: "Messaging", op: "Deliver", effect: "drop" });
			holder.server.partition("MemoryStore");
			world.wait(15);
			const taker = new Town(world);
			taker.join(2);
			const { jobId } = holder.server;
			const slow = taker.fault({ key: KEY, op: "GetAsync", effect: "delay", stage: "respond", seconds: 4.5 });
			world.waitUntil(() => slow.hits > 0, 2000);
			holder.server.heal("MemoryStore");
			holder.build(9, 0);
			world.wait(4);
			const failing = world.faults.add({
				service: "MemoryStore",
				server: taker.server,
				key: jobId,
				effect: "failBefore",
			});
			world.wait(2);
			failing.remove();
			world.wait(30);
			assert(holder.holds(KEY), `the lock has gone, and the record has ${holder.coins(KEY)} coins`);
		});
	});
};
