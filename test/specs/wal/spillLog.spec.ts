import { TAILS_NAME } from "../../../src/wal/generation";
import { simulate } from "../../../kit/cloud/simulate";
import { must } from "../assertions";
import { Game, KEY, recordWith, SETTLE_SECONDS, STORE } from "../game";
import { awaitBeat, loseMap } from "../handoff/servers";
import { coreOf } from "../session/inside";
import { CROWD, Plot, Town, withSpill, withTown } from "./town";

const LIVE = { profile: "live" } as const;

export = () => {
	it("rules T1.5 and T5.1: a generation that does not fit goes whole to the spill, and all are back in 14 s", () => {
		withSpill((town, world) => {
			const since = world.now();
			expect(town.crashed().wealth()).to.equal("5");
			expect(world.now() - since <= 14).to.equal(true);
			expect(town.server.warnings.join()).to.equal("");
		}, LIVE);
	});

	it("rule T5.1: give, leave and crash copies nothing, whenever the crash comes [long]", () => {
		for (let tenths = 0; tenths <= 16; tenths += 2) {
			withSpill((town, world) => {
				const [giver, friend] = town.profiles;
				town.run(() => {
					giver.update((data) => ({ ...data, coins: 0 }));
					friend.update((data) => ({ ...data, coins: 10 }));
				});
				town.server.leave(friend.player!);
				world.wait(tenths / 10);
				town.server.crash();
				const wealth = new Town(world, 2).wealth();
				must(
					wealth === "0 10" || (wealth === "5" && tenths < 10),
					`after ${tenths / 10} s they have ${wealth}`,
				);
			}, LIVE);
		}
	});

	it("rule T5.1: two drivers of a server share one generation", () => {
		withSpill((town, world) => {
			const pets = town.another("Pets").attach();
			pets.set(pets.profile(town.profiles[0].player!), 3);
			town.beat();
			expect(town.spill()!.T.size()).to.equal(2);
			town.server.crash();
			expect(new Game(world, { driver: { name: "Pets" } }).attach().join(1).profile.data.coins).to.equal(3);
		});
	});

	it("rule T5.2: opening the spill again keeps the generation in it", () => {
		withSpill((town, world) => {
			world.store(TAILS_NAME).set(town.server.jobId, { ...town.spill()!, X: "another" });
			// The refused generation is no durable write, so the first one is the opening.
			town.spillFault({ effect: "crashAfter", durableOnly: true });
			town.build(6);
			world.waitUntil(() => !town.server.alive, 10);
			expect(town.spill()!.X).to.equal(undefined);
			expect(new Town(world, CROWD).wealth()).to.equal("5");
		});
	});

	it("rule T5.3: a generation that lands again does not replace a newer one", () => {
		withSpill((town, world) => {
			town.spillFault({ effect: "duplicate", seconds: 5, count: 1 });
			for (const coins of [6, 7]) {
				town.build(coins);
				town.beat();
			}
			world.wait(3);
			expect(town.crashed().wealth()).to.equal("7");
		});
	});

	it("rules T5.3 and T5.7: a generation that lands after the first lock was taken changes nothing", () => {
		withSpill((town, world) => {
			const late = town.spillFault({ effect: "landLate", seconds: 25 });
			town.build(6);
			world.waitUntil(() => late.hits > 0, 5);
			world.wait(0.2);
			town.server.crash();
			expect(new Town(world, 1).wealth()).to.equal("5");
			world.wait(30);
			expect(new Town(world).join(2).profile.data.coins).to.equal(5);
		});
	});

	it("rule T5.3: no ninth call starts while eight hang, and the spill is used again afterwards", () => {
		withSpill((town, world) => {
			const hangs = town.spillFault({ effect: "hang" });
			town.build(6);
			world.wait(30);
			expect(hangs.hits).to.equal(8);
			hangs.remove();
			town.build(7);
			world.wait(15);
			expect(town.crashed().wealth()).to.equal("7");
		});
	});

	it("rule T5.4: small data stay in form 1, and a peek at them reads no spill", () => {
		withTown(3, (town, world) => {
			town.build(4, 0);
			town.beat();
			expect(town.entry()!.V).to.equal(1);
			const reader = new Town(world);
			expect(reader.run(() => reader.driver.peek(1)).unwrap()?.coins).to.equal(4);
			expect(world.trace.count({ service: "DataStore", op: "GetAsync", store: TAILS_NAME })).to.equal(0);
			expect(town.crashed().wealth()).to.equal("4");
		});
	});

	it("rule T5.4: a server of an earlier release waits for a holder that has spilled, and misreads nothing", () => {
		withSpill((town, world) => {
			town.server.crash();
			expect(new Game(world, { release: "70559e7" }).attach().arrive().cause?.type).to.equal("profile_locked");
			expect(new Town(world, CROWD).wealth()).to.equal("5");
		});
	});

	it("rule T5.5: the refresh before the first spill keeps the last generation", () => {
		withTown(CROWD, (town, world) => {
			town.build(4, 0);
			town.beat();
			town.spillFault({ effect: "crashBefore" });
			town.build(5);
			world.waitUntil(() => !town.server.alive, 5);
			expect(new Town(world, CROWD).wealth()).to.equal("4");
		});
	});

	it("rules T5.5 and T5.7: the newer place counts alone, and old tails leave the other [long]", () => {
		for (const seconds of [0, 70]) {
			withSpill((town, world) => {
				town.build(0, 0);
				town.beat();
				world.wait(seconds);
				expect(town.spill()!.T.isEmpty()).to.equal(seconds > 0);
				expect(town.crashed().wealth()).to.equal("0");
			});
		}
	});

	it("rule T5.5: a later refresh of the primary log does not outrank the spill", () => {
		withTown(CROWD, (town, world) => {
			town.build(4, 0);
			town.beat();
			town.build(5);
			world.wait(40);
			expect(town.entry()!.T.isEmpty() && town.entry()!.G > town.spill()!.G).to.equal(true);
			expect(town.crashed().wealth()).to.equal("5");
		});
	});

	it("rules T5.5 and T5.7: while the data store is down, a refresh gives a lock up with its newest tail", () => {
		for (const effect of ["failBefore", "hang"] as const) {
			withSpill((town, world) => {
				const other = new Town(world);
				world.faults.add({ service: "DataStore", server: town.server, effect });
				town.build(6);
				expect(other.arrive(1).profile?.data.coins).to.equal(6);
			}, LIVE);
		}
	});

	it("rule T5.7: no lock is taken while the spill does not answer, however old", () => {
		for (const seconds of [0, 900]) {
			withSpill((town, world) => {
				town.server.crash();
				world.wait(seconds);
				const other = new Town(world);
				const outage = other.spillFault({ effect: "failBefore" });
				expect(other.arrive().cause?.type).to.equal("roblox");
				outage.remove();
				expect(new Town(world, CROWD).wealth()).to.equal("5");
			});
		}
	});

	it("rule T5.7: the spill counts if MemoryStore has lost the primary log, with a warning", () => {
		withSpill((town, world) => {
			town.server.crash();
			loseMap(world);
			const other = new Town(world, 2);
			expect(other.wealth()).to.equal("5");
			expect(other.warned("no longer has its write-ahead log")).to.equal(2);
			expect(other.gaps.join()).to.equal("missing, missing");
		});
	});

	it("rule T5.8: while the spill fails, the primary log takes all that the players bring", () => {
		withTown(20, (town, world) => {
			world.faults.add({ service: "DataStore", server: town.server, effect: "failBefore" });
			town.build(5, 800);
			town.beat();
			expect(town.crashed().wealth()).to.equal("5");
		});
	});

	it("rule T5.8: if neither place takes the generation, a warning and a metric say so, and saves come every minute", () => {
		withSpill((town, world) => {
			town.spillFault({ effect: "failBefore" });
			town.build(6, 40000, [town.profiles[0]]);
			world.wait(80);
			expect(town.warned("log cannot be written to the DataStore")).to.equal(1);
			expect(town.gaps[0]).to.equal("spill");
			expect(town.coins("Player_1")).to.equal(6);
		});
	});

	it("rule T1.2: a generation follows a heartbeat that was due while a retry made its key anew", () => {
		withTown(2, (town, world) => {
			awaitBeat(town.server);
			world.wait(0.2);
			const beat = { service: "MemoryStore", server: town.server, op: "SetAsync" } as const;
			world.faults.add({ ...beat, effect: "failBefore", until: world.now() + 5 });
			world.wait(5);
			loseMap(world);
			world.faults.add({ ...beat, effect: "delay", seconds: 0.6, count: 1 });
			world.wait(2.5);
			expect(town.entry()).to.be.ok();
		});
	});

	it("rule T5.8: a generation that hangs behind a slow heartbeat is warned of within 10 s of the last one", () => {
		withTown(2, (town, world) => {
			awaitBeat(town.server);
			world.wait(0.2);
			town.build(6, 0);
			const memory = { service: "MemoryStore", server: town.server } as const;
			world.faults.add({ ...memory, op: "SetAsync", effect: "delay", seconds: 2.5, count: 1 });
			world.faults.add({ ...memory, op: "UpdateAsync", effect: "hang" });
			world.wait(9);
			expect(town.gaps.join()).to.equal("");
			world.wait(0.8);
			expect(town.gaps.join()).to.equal("entry");
		});
	});

	describe("rule T5.8: a slow note is warned of within 10 s of the last generation", () => {
		const slowDown = ({ world, server }: Town) => {
			world.faults.add({ service: "MemoryStore", server, op: "SetAsync", effect: "delay", seconds: 2.5 });
			world.faults.add({ service: "MemoryStore", server, op: "UpdateAsync", effect: "delay", seconds: 5.5 });
		};
		const gapsAfter = (town: Town, seconds: number) => {
			town.world.wait(seconds);
			return town.gaps.join();
		};

		it("before the first spill", () => {
			withTown(CROWD, (town, world) => {
				awaitBeat(town.server);
				world.wait(0.2);
				town.build(6);
				slowDown(town);
				expect(gapsAfter(town, 9)).to.equal("");
				expect(gapsAfter(town, 0.8)).to.equal("entry");
			});
		});

		it("behind a spill, when MemoryStore has lost the primary log", () => {
			withSpill((town, world) => {
				town.build(6);
				world.services.memory.memory.flush();
				town.spillFault({ effect: "delay", seconds: 1.5 });
				awaitBeat(town.server);
				slowDown(town);
				world.wait(0.2);
				town.build(7);
				expect(gapsAfter(town, 9)).to.equal("");
				expect(gapsAfter(town, 0.8)).to.equal("entry");
			});
		});
	});

	it("rule T5.8: a slow spill that begins to hang is warned of at its first failure [long]", () => {
		withSpill((town, world) => {
			let coins = 5;
			const play = (seconds: number) => {
				for (const _ of $range(1, seconds)) {
					town.build(++coins);
					world.wait(1);
				}
			};
			// Its time limit grows to 6 s.
			const slow = world.faults.add({ service: "DataStore", effect: "delay", seconds: 4, stage: "respond" });
			play(60);
			town.gaps.clear();
			slow.remove();
			const hung = town.spillFault({ effect: "hang" });
			town.build(++coins);
			world.waitUntil(() => hung.hits > 0, 10);
			play(7);
			expect(town.gaps.includes("spill")).to.equal(true);
		});
	});

	it("rule T5.8: while MemoryStore is too full for the tails, they go to the spill", () => {
		withTown(12, (town, world) => {
			const { memory } = world.services.memory;
			const map = town.server.platform.memoryStores.GetHashMap("Game");
			let count = 0;
			town.run(() => {
				while (pcall(() => map.SetAsync(`${(count += 1)}`, string.rep("x", 1000), 600))[0]);
			});
			memory.remove("Game", "1");
			town.build(5, 400);
			town.beat();
			expect(town.spill()!.T.isEmpty()).to.equal(false);
			expect(town.crashed().wealth()).to.equal("5");
		});
	});

	it("rule T5.8: a server whose heartbeat never worked says so", () => {
		simulate({}, (world) => {
			world.faults.add({ service: "MemoryStore", effect: "failBefore" });
			const town = new Town(world, 1);
			world.wait(SETTLE_SECONDS);
			expect(town.warned("[heartbeat_failing]")).to.equal(1);
			expect(town.gaps[0]).to.equal("heartbeat");
		});
	});

	it("a throttled server asks MemoryStore less often", () => {
		withTown(1, (town, world) => {
			const throttled = world.faults.add({ service: "MemoryStore", store: TAILS_NAME, effect: "throttle" });
			town.build(5, 0);
			world.wait(60);
			must(throttled.hits > 0 && throttled.hits <= 14, `${throttled.hits} requests`);
		});
	});

	describe("rule T5.6", () => {
		it("a few large tails are saved, so that the server stops spilling", () => {
			withTown(12, (town) => {
				town.build(5, 20000, [town.profiles[0]]);
				town.beat();
				expect(town.coins("Player_1")).to.equal(5);
				town.beat();
				expect(town.entry()!.G > town.spill()!.G).to.equal(true);
			});
		});

		it("a lone player who overflows every heartbeat takes 15 writes a minute at most, and loses 5 s at most", () => {
			withTown(
				1,
				(town, world) => {
					const since = world.now();
					for (let second = 1; second <= 120; second++) {
						town.build(second, 3000);
						world.wait(1);
						must(town.coins("Player_1")! >= second - 4, `at ${second} s the record is older`);
					}
					expect(world.trace.count({ service: "DataStore", op: "UpdateAsync", since }) <= 30).to.equal(true);
				},
				LIVE,
			);
		});

		it("generations beyond the key's throughput come less often, with a warning, and are never throttled [long]", () => {
			withTown(CROWD, (town, world) => {
				for (let round = 1; round <= 40; round++) {
					town.build(round, 5000);
					world.wait(3);
				}
				expect(world.trace.count({ service: "DataStore", outcome: "failed" })).to.equal(0);
				expect(town.warned("[log_too_large]")).to.equal(1);
				expect(tonumber(town.crashed().wealth())! >= 38).to.equal(true);
			});
		});

		it("a generation that is too large for the spill has its profiles saved", () => {
			withTown(3, (town, world) => {
				town.build(5, 300000);
				world.wait(4);
				expect(town.gaps[0]).to.equal("size");
				expect(town.crashed().wealth()).to.equal("5");
			});
		});

		it("T3.3: that save has the large change, also if an earlier generation had a small one", () => {
			withTown(3, (town, world) => {
				town.build(4, 10);
				town.beat();
				town.build(5, 700000);
				world.wait(10);
				expect(town.crashed().wealth()).to.equal("5");
			});
		});

		it("large migrated data are saved as loaded, and never make a tail", () => {
			simulate({}, (world) => {
				world.store(STORE).set(KEY, recordWith({ coins: 1, building: string.rep("b", 100000) }));
				const migrate = (data: unknown) => ({ ...(data as Plot), coins: 2 });
				const town = new Town(world, 2, { migrations: [{ name: "double", migrate }] });
				town.beat();
				town.join();
				town.beat();
				expect(town.coins()).to.equal(2);
				expect(town.entry()!.V).to.equal(1);
			});
		});
	});

	it("failed saves leave three versions in doubt at most, however long the outage", () => {
		for (const effect of ["failBefore", "loseAnswer"] as const) {
			withTown(1, (town, world) => {
				const [profile] = town.profiles;
				const outage = town.fault({ effect });
				for (let coins = 1; coins <= 30; coins++) {
					town.set(profile, coins);
					town.start(() => profile.save());
					world.wait(10);
				}
				expect(coreOf(profile).writes.sequence.bases.size()).to.equal(3);
				if (effect === "failBefore") {
					outage.remove();
					town.save(profile).unwrap();
					expect(town.coins("Player_1")).to.equal(30);
				}
				expect(town.crashed().wealth()).to.equal("30");
			});
		}
	});

	it("tails: false hands over after a crash, saves every minute, and keeps no data in MemoryStore", () => {
		simulate({}, (world) => {
			const town = new Town(world, 3, { tails: false });
			town.build(5);
			world.wait(62);
			awaitBeat(town.server);
			expect(town.entry()!.T.isEmpty()).to.equal(true);
			expect(world.trace.count({ service: "DataStore", store: TAILS_NAME })).to.equal(0);
			town.server.crash();
			const { profile, seconds } = new Game(world, { release: "70559e7" }).attach().arrive(1);
			expect(profile?.data.coins).to.equal(5);
			expect(seconds < 13).to.equal(true);
		});
	});
};
