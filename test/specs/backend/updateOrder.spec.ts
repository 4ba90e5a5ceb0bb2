import { dataStoreBackend } from "../../../src/backend/dataStore";
import { Store, StoreClock } from "../../../src/backend/store";
import { Fault } from "../../../kit/cloud/faults";
import { Server } from "../../../kit/cloud/server";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { timeoutOf } from "../../../src/backend/timeouts";
import { same } from "../assertions";
import { increment } from "./backends";

/** The seconds that an update may go unanswered before it counts as failed. */
const LIMIT = timeoutOf("nobody");
const OVERTAKE_SECONDS = timeoutOf("player");

/**
 * Two updates of a record that one server makes at once, while `fault` hits the first. When each began at the store.
 */
function twoAtOnce(fault?: Pick<Fault, "effect" | "seconds">, keys: readonly [string, string] = ["k", "k"]) {
	const begun = new Array<number>();
	const world = simulate({ profile: "fast" }, (around) => {
		const server = around.startServer();
		const store = storeOf(server);
		if (fault !== undefined) around.faults.add({ service: "DataStore", op: "UpdateAsync", count: 1, ...fault });
		for (const key of keys) server.spawn(() => store.update(key, "nobody", increment));
		around.wait(LIMIT * 2);
		for (const { at } of around.trace.select({ op: "UpdateAsync" })) begun.push(at);
	});
	return { begun, world };
}

function storeOf({ platform }: Server): Store {
	const backend = dataStoreBackend({ platform, store: "Players" });
	return new Store("Players", platform, backend, new StoreClock(platform.clock));
}

function valueOf(world: World): unknown {
	return world.store("Players").get("k");
}

export = () => {
	describe("one server's updates of the same key", () => {
		it("reach the DataStore one at a time", () => {
			const { begun, world } = twoAtOnce();
			const [first] = world.trace.select({ op: "UpdateAsync" });
			same(begun.size(), 2, "the number of updates");
			expect(begun[1] >= first.answeredAt!).to.equal(true);
			expect((valueOf(world) as { n: number }).n).to.equal(2);
		});

		it("do not delay an update of another key", () => {
			const { begun } = twoAtOnce(undefined, ["k", "other"]);
			same(begun.size(), 2, "the number of updates");
			expect(begun[1]).to.equal(begun[0]);
		});

		it("stop waiting for an earlier update that hangs, but only after a timeout", () => {
			const { begun } = twoAtOnce({ effect: "hang" });
			same(begun.size(), 2, "the number of updates");
			expect(begun[1] - begun[0]).to.be.near(OVERTAKE_SECONDS, 0.001);
		});

		it("do not time out if a cancelled one needs 4 s to reread the key", () => {
			simulate({ profile: "fast" }, (world) => {
				const server = world.startServer();
				const store = storeOf(server);
				world.faults.add({ service: "DataStore", effect: "delay", seconds: 4 });
				for (let poll = 0; poll < 3; poll++)
					server.run(() => store.update("k", "player", () => ({ report: undefined }))).unwrap();
				same(world.trace.count({ op: "GetAsync" }), 2, "the number of checks");
			});
		});

		it("wait for a slow earlier update, and start when it finishes", () => {
			const { begun } = twoAtOnce({ effect: "delay", seconds: 3 });
			same(begun.size(), 2, "the number of updates");
			expect(begun[1] - begun[0] < OVERTAKE_SECONDS).to.equal(true);
			expect(begun[1] - begun[0] >= 3).to.equal(true);
		});
	});
};
