import { failureOf, must, same } from "../assertions";
import { Servers, withServers } from "./servers";

const PLOT = "plot";

/** The first server has the player and a plot with 5 logged coins. */
function openPlot({ s1, world }: Servers): void {
	s1.join();
	s1.set(s1.load(PLOT), 5);
	world.wait(7);
}

export = () => {
	describe("rule 2.4: a load without waitForLock", () => {
		for (const seconds of [0, 120]) {
			it(`takes a lock of a server whose crash a join has proved ${seconds} s earlier, with its logged changes`, () => {
				withServers({}, (servers, world) => {
					const { s1, s2 } = servers;
					openPlot(servers);
					s1.server.crash();
					s2.join();
					world.wait(seconds);
					const since = world.now();
					same(s2.load(PLOT).data.coins, 5, "coins");
					must(world.now() - since < 3, "the load was slow");
					same(world.trace.count({ op: "PublishAsync", server: s2.server, since }), 0, "requests");
				});
			});
		}

		it("takes no lock of a server that only cannot be heard", () => {
			withServers({}, (servers, world) => {
				const { s1, s2 } = servers;
				openPlot(servers);
				for (const service of ["MemoryStore", "DataStore"] as const)
					world.faults.add({ service, server: s1.server, effect: "failBefore" });
				world.wait(30);
				same(failureOf(s2.tryLoad(PLOT)).type, "profile_locked", "the error");
			});
		});

		it("fails at once if the server that seemed to have crashed runs again", () => {
			withServers({}, (servers, world) => {
				const { s1, s2 } = servers;
				openPlot(servers);
				const faults = (["MemoryStore", "DataStore", "Messaging"] as const).map((service) =>
					world.faults.add({ service, server: s1.server, effect: "failBefore" }),
				);
				s2.join();
				for (const fault of faults) fault.remove();
				world.wait(60);
				const since = world.now();
				same(failureOf(s2.tryLoad(PLOT)).type, "profile_locked", "the error");
				must(world.now() - since < 1 && s1.holds(PLOT), "the load was slow, or took the lock");
			});
		});
	});
};
