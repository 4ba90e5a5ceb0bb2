import { health } from "../../../src";
import { CROWD, Town, withSpill } from "./town";

/** Makes Roblox report an empty request budget to the server. */
function reportEmptyBudget({ server }: Town): void {
	rawset(server.platform.dataStores, "GetRequestBudgetForRequestType", () => 0);
}

/** Fails the log, and then saves one player ahead of it. Returns the log's tries in the next `seconds`. */
function triesAfterSave(town: Town, seconds: number): number {
	const failing = town.spillFault({ effect: "failBefore" });
	town.build(6);
	town.world.wait(8);
	const before = failing.hits;
	town.save(town.profiles[0]).unwrap();
	town.world.wait(seconds);
	failing.remove();
	return failing.hits - before;
}

export = () => {
	it("rule T5.3: two slow requests do not stop the log", () => {
		withSpill((town, world) => {
			town.spillFault({ effect: "delay", seconds: 60, count: 2 });
			town.build(6);
			world.wait(12);
			expect(town.crashed().wealth()).to.equal("6");
		});
	});

	it("rule T5.3: with an empty request budget, no third call starts while two hang", () => {
		withSpill((town, world) => {
			reportEmptyBudget(town);
			const hangs = town.spillFault({ effect: "hang" });
			town.build(6);
			world.wait(25);
			expect(hangs.hits).to.equal(2);
		});
	});

	it("rule T5.8: once a record accepts a write, a failing log is retried quickly until it has caught up", () => {
		withSpill((town, world) => {
			expect(triesAfterSave(town, 3) > 12).to.equal(true);
			world.wait(0.4);
			expect(town.crashed().wealth()).to.equal("6");
		});
	});

	it("rule T5.8: the quick retries end after 80 tries", () => {
		withSpill((town) => {
			// Each heartbeat and each player's autosave add one.
			expect(triesAfterSave(town, 60) < 80 + 25 + CROWD).to.equal(true);
		});
	});

	it("rule T5.8: there are no quick retries with an empty request budget", () => {
		withSpill((town) => {
			reportEmptyBudget(town);
			expect(triesAfterSave(town, 3) <= 3).to.equal(true);
		});
	});

	it("health() reports DataStores while the log fails, although other requests succeed", () => {
		withSpill((town, world) => {
			town.spillFault({ effect: "failBefore" });
			town.build(6);
			const since = world.now();
			while (world.now() < since + 10) town.run(() => town.driver.peek("Nobody")).unwrap();
			expect(health(town.server.platform).dataStores).to.equal("failing");
		});
	});
};
