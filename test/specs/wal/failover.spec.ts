import { World } from "../../../kit/cloud/world";
import { simulate } from "../../../kit/cloud/simulate";
import { BackendFactory } from "../../../src";
import { dataStoreBackend } from "../../../src/backend/dataStore";
import { create } from "../../../src/dropIn/profileStore";
import { TAILS_NAME } from "../../../src/wal/generation";
import { must, same } from "../assertions";
import { SETTLE_SECONDS } from "../game";
import { loseTails } from "../handoff/servers";
import { Town, withTown } from "./town";

const DOWN = { service: "MemoryStore", effect: "failBefore" } as const;

/** Counts as a backend outside DataStores. A fault on the store of the spills then stands for a DataStore outage. */
const otherBackend: BackendFactory = (context) =>
	dataStoreBackend(context, {}, { isShared: true, isDataStore: false, usesHttp: true });

/** Everybody's coins count the seconds. Yields. */
function playFor(town: Town, seconds: number, bytes = 0): void {
	for (const second of $range(1, seconds)) {
		town.build(second, bytes);
		town.world.wait(1);
	}
}

/** The coins with which users 1 to 3 come back. */
function coinsAfterCrash(town: Town, world: World): Array<number> {
	town.server.crash();
	const taker = new Town(world);
	return [1, 2, 3].map((user) => taker.joinUntilIn(user).profile.data.coins);
}

export = () => {
	for (const effect of ["failBefore", "hang", "throttle"] as const) {
		for (const [store] of [[undefined], [TAILS_NAME]]) {
			it(`rules T5.7 and T5.8: recovery uses the newer DataStore log after the MemoryStore fault ${effect} on ${store ?? "all maps"}`, () => {
				withTown(3, (town, world) => {
					world.faults.add({ service: "MemoryStore", store, effect });
					playFor(town, 45);
					world.faults.clear();
					same(town.entry()!.V, 1, "the form of the primary log");
					const coins = coinsAfterCrash(town, world);
					must(coins[0] >= 41 && new Set(coins).size() === 1, `the coins are ${coins.join()}`);
				});
			});
		}
	}

	it("rule T5.8: the log moves back from the DataStore to MemoryStore after a MemoryStore outage", () => {
		withTown(3, (town, world) => {
			world.faults.add({ ...DOWN, until: world.now() + 20 });
			playFor(town, 130);
			const since = world.now();
			playFor(town, 30);
			same(world.trace.count({ service: "DataStore", op: "UpdateAsync", since }), 0, "the DataStore writes");
			expect(`${town.entry()!.V} ${town.spill()!.T.size()}`).to.equal("2 0");
		});
	});

	it("rule T5.5: the DataStore log is not emptied while the MemoryStore log is missing", () => {
		withTown(3, (town, world) => {
			world.faults.add({ ...DOWN, store: TAILS_NAME, until: world.now() + 4 });
			playFor(town, 45);
			// Each write of the primary log now finds it gone, and the slow heartbeat delays the one that creates it again.
			const decides = () => {
				loseTails(town.server);
				return false;
			};
			world.faults.add({ ...DOWN, store: TAILS_NAME, op: "UpdateAsync", decides });
			let wasUnlogged = false;
			world.dataStores.onStored = () => (wasUnlogged ||= town.entry() === undefined && town.spill()!.T.isEmpty());
			world.faults.add({ service: "MemoryStore", op: "SetAsync", effect: "delay", seconds: 0.3 });
			playFor(town, 70);
			expect(`${wasUnlogged} ${town.spill()!.T.size()}`).to.equal("false 0");
		});
	});

	it("rule T5.6: the first minute of a MemoryStore outage costs at most 12 DataStore writes per player", () => {
		for (const players of [1, 2, 3, 4]) {
			for (const bytes of [0, 5000]) {
				withTown(players, (town, world) => {
					const since = world.now();
					world.faults.add(DOWN);
					playFor(town, 60, bytes);
					const writes = world.trace.count({ service: "DataStore", op: "UpdateAsync", since });
					must(writes <= 12 * players, `${players} players with ${bytes} bytes take ${writes} writes`);
				});
			}
		}
	});

	it("rule T3.4: profiles are saved every minute while MemoryStore cannot record that the log has moved to the DataStore", () => {
		withTown(3, (town, world) => {
			world.faults.add({ ...DOWN, store: TAILS_NAME });
			playFor(town, 130);
			must(town.coins("Player_1")! >= 65, `the record has ${town.coins("Player_1")} coins`);
		});
	});

	it("rule T4.5: a server without MemoryStore renews its locks and resumes logging after being mistaken for crashed", () => {
		withTown(3, (town, world) => {
			town.server.partition("MemoryStore");
			playFor(town, 15);
			world.store(TAILS_NAME).set(town.server.jobId, { ...town.spill()!, X: "another" });
			const since = world.now();
			playFor(town, 6);
			for (const { key } of town.profiles) must(town.writes({ key, since }) > 0, `${key} is not written`);
			expect(town.spill()!.X).to.equal(undefined);
		});
	});

	it("rule T5.10: crash cleanup does not block the DataStore log of a running server that has only lost MemoryStore", () => {
		withTown(3, (town, world) => {
			town.server.partition("MemoryStore");
			playFor(town, 15);
			const { server } = new Town(world);
			playFor(town, 100);
			const visits = { service: "DataStore", server, key: town.server.jobId } as const;
			expect(`${world.trace.count(visits)} ${world.trace.durableWrites(visits)}`).to.equal("1 0");
		});
	});

	it("rule T5.4: a server with DataStore and HTTP drivers recovers a DataStore log that MemoryStore does not point to", () => {
		withTown(3, (town, world) => {
			world.faults.add({ ...DOWN, store: TAILS_NAME });
			playFor(town, 10);
			town.beat();
			town.server.crash();
			world.faults.clear();
			const taker = new Town(world);
			taker.run(() => taker.newDriver({ name: "Other", backend: otherBackend }));
			expect([1, 2, 3].map((user) => taker.join(user).profile.data.coins).join()).to.equal("10, 10, 10");
		});
	});

	it("rule T5.4: crash recovery of a driver on another backend does not wait for a DataStore log that hangs", () => {
		simulate({}, (world) => {
			const town = new Town(world, 3, { backend: otherBackend });
			const taker = new Town(world, 0, { backend: otherBackend });
			for (const each of [town, taker]) each.run(() => each.newDriver({ name: "Other" }));
			playFor(town, SETTLE_SECONDS);
			town.beat();
			world.faults.add({ service: "DataStore", store: TAILS_NAME, effect: "hang" });
			town.server.crash();
			const { profile, seconds } = taker.arrive(1);
			same(profile?.data.coins, SETTLE_SECONDS, "the coins");
			must(seconds < 14, `the join takes ${seconds} s`);
			same(taker.warned("[log_missing]"), 0, "the warnings of a loss");
		});
	});

	it("rule T5.10: crash cleanup by a place on another backend keeps a DataStore log written in a MemoryStore outage [long]", () => {
		withTown(
			3,
			(town, world) => {
				world.faults.add(DOWN);
				world.wait(15);
				playFor(town, 40);
				world.wait(4);
				town.server.crash();
				world.faults.clear();
				new Town(world, 0, { name: "Lobby", backend: otherBackend });
				world.wait(1800);
				const taker = new Town(world);
				expect([1, 2, 3].map((user) => taker.joinUntilIn(user).profile.data.coins).join()).to.equal(
					"40, 40, 40",
				);
			},
			{ maxSeconds: 8000 },
		);
	});

	it("rule T5.7: a drop-in's load waits until it can read a crashed holder's DataStore log, and recovers the changes", () => {
		simulate({}, (world) => {
			world.faults.add(DOWN);
			const enter = (server = world.startServer()) =>
				server.run(() => create(server.platform).New("Old", { coins: 0 }).StartSessionAsync("a"));
			const holder = world.startServer();
			enter(holder).Data.coins = 5;
			world.wait(12);
			holder.crash();
			world.faults.add({
				service: "DataStore",
				store: TAILS_NAME,
				effect: "failBefore",
				until: world.now() + 55,
			});
			expect(enter().Data.coins).to.equal(5);
		});
	});

	it("rule T5.4: on another backend, small changes are recovered without DataStores, even after a MemoryStore outage", () => {
		simulate({}, (world) => {
			const town = new Town(world, 3, { backend: otherBackend });
			world.wait(SETTLE_SECONDS);
			world.faults.add({ ...DOWN, until: world.now() + 20 });
			playFor(town, 60);
			world.faults.add({ service: "DataStore", store: TAILS_NAME, effect: "hang" });
			town.build(99, 0);
			town.beat();
			expect(town.crashed({ backend: otherBackend }).wealth()).to.equal("99");
		});
	});
};
