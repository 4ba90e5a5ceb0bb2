import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { create as createService } from "../../../src/dropIn/profileService";
import { create as createStore } from "../../../src/dropIn/profileStore";
import { thrownBy } from "../assertions";
import { Game } from "../game";
import { Town, withTown } from "./town";

function withDataStoreLog(body: (town: Town, world: World) => void): void {
	simulate({}, (world) => {
		const town = new Town(world, 4, { logStore: "dataStore" });
		world.wait(20);
		town.build(5, 0);
		town.beat();
		body(town, world);
	});
}

/** Changes all players, and returns whether MemoryStore holds changes once the unused log has been emptied. */
function usesMemoryStore(town: Town, coins: number): boolean {
	town.build(coins, 0);
	town.world.wait(40);
	return !town.entry()!.T.isEmpty();
}

export = () => {
	it('rule T5.14: with logStore "dataStore", small changes are logged in the DataStore and survive the loss of MemoryStore', () => {
		withDataStoreLog((town, world) => {
			expect(town.entry()!.T.isEmpty()).to.equal(true);
			expect(town.coins("Player_1")).to.equal(0);
			town.server.crash();
			world.services.memory.memory.flush();
			expect(new Town(world).joinUntilIn(1, 700).profile.data.coins).to.equal(5);
		});
	});

	it('the last release recovers a log written with logStore "dataStore"', () => {
		withDataStoreLog((town, world) => {
			town.server.crash();
			expect(new Game(world, { build: "released" }).attach().join(1).profile.data.coins).to.equal(5);
		});
	});

	it('with logStore "dataStore", a new server keeps changes out of MemoryStore even while its log key is being created', () => {
		simulate({}, (world) => {
			world.faults.add({ service: "DataStore", store: "CKTails", effect: "delay", seconds: 1.5, count: 1 });
			const town = new Town(world, 4, { logStore: "dataStore" });
			town.build(5, 0);
			town.save(town.profiles[0]).unwrap();
			expect(town.entry()!.T.isEmpty()).to.equal(true);
			expect(town.crashed().wealth()).to.equal("5");
		});
	});

	it('with logStore "dataStore", an idle server makes no DataStore write', () => {
		withDataStoreLog((_, world) => {
			const since = world.now();
			world.wait(120);
			expect(world.trace.count({ service: "DataStore", op: "UpdateAsync", since })).to.equal(0);
		});
	});

	it('rule T5.14: with logStore "dataStore", the log moves to MemoryStore for a DataStore outage, and back afterwards', () => {
		withDataStoreLog((town, world) => {
			const outage = world.faults.add({ service: "DataStore", effect: "failBefore" });
			expect(usesMemoryStore(town, 6)).to.equal(true);
			outage.remove();
			world.wait(70);
			expect(town.entry()!.T.isEmpty()).to.equal(true);
			expect(town.crashed().wealth()).to.equal("6");
		});
	});

	it('one driver\'s logStore "dataStore" applies to the whole server, even if that driver is created later', () => {
		withTown(4, (town) => {
			expect(usesMemoryStore(town, 1)).to.equal(true);
			town.run(() => town.newDriver({ name: "Guilds", logStore: "dataStore" }));
			town.run(() => town.newDriver({ name: "Houses", logStore: "memoryStore" }));
			expect(usesMemoryStore(town, 2)).to.equal(false);
		});
	});

	it('the whole server logs to the DataStore while either drop-in sets LOG_STORE to "dataStore"', () => {
		withTown(4, (town) => {
			const { platform } = town.server;
			const [store, service] = town.run(() => [createStore(platform), createService(platform)] as const);
			service.SetConstant("LOG_STORE", "dataStore");
			store.SetConstant("LOG_STORE", "memoryStore");
			expect(usesMemoryStore(town, 1)).to.equal(false);
			service.SetConstant("LOG_STORE", "memoryStore");
			expect(usesMemoryStore(town, 2)).to.equal(true);
		});
	});

	it("an invalid logStore or LOG_STORE throws an error that lists the valid values", () => {
		withTown(0, (town) => {
			const choices = '"memoryStore" or "dataStore"';
			town.run(() => {
				thrownBy(() => town.newDriver({ name: "Guilds", logStore: "DataStore" as never }), "logStore", choices);
				thrownBy(() => createStore(town.server.platform).SetConstant("LOG_STORE", 1), "LOG_STORE", choices);
			});
		});
	});
};
