import { t } from "@rbxts/t";
import { DataDriver } from "../../../src/driver/dataDriver";
import { DriverOptions } from "../../../src/driver/options";
import { simulate, withServer } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { expectText, failureOf, textOf, thrownBy } from "../assertions";
import { Game, recordWith, STORE } from "../game";

interface Bag {
	readonly coins: number;
	readonly gems?: number;
}

/** Stores a value beside user ids and metadata; returns a check that nothing of it was written since. */
function stored(world: World, key: string, value: unknown): () => void {
	const store = world.store(STORE);
	store.set(key, value, { userIds: [1, 2], metadata: { team: "red" } });
	const version = store.info(key)!.version;
	return () => {
		if (store.info(key)!.version !== version) error(`"${key}" was written: ${textOf(store.get(key))}`, 2);
	};
}

/** Throws unless the key still has its data, user ids and metadata, and no lock. */
function expectGivenBack(lobby: Game<Bag>, key: string, data: unknown, migrations: ReadonlyArray<string>): void {
	const now = lobby.record(key)!;
	const info = lobby.world.store(STORE).info(key)!;
	const found = textOf([now.Data, now.Meta.Migrations, info.userIds, info.metadata]);
	const expected = textOf([data, migrations, [1, 2], { team: "red" }]);
	if (now.Lock !== undefined) error(`"${key}" is locked`, 2);
	if (found !== expected) error(`"${key}" holds ${found}, not ${expected}`, 2);
}

const renameGold = {
	name: "gold becomes coins",
	migrate: (data: unknown) => ({ coins: (data as { gold: number }).gold }),
};
const doubleCoins = {
	name: "coins count twice",
	migrate: (data: unknown) => ({ ...(data as Bag), coins: (data as Bag).coins * 2 }),
};
const addGems = { name: "gems", migrate: (data: unknown) => ({ ...(data as Bag), gems: 1 }) };

export = () => {
	describe("defaults are reconciled into loaded records", () => {
		it("missing fields are added at any depth, and existing values are kept whatever their type", () => {
			simulate({}, (world) => {
				const lobby = new Game(world, {
					driver: {
						defaults: { coins: 0, gems: 3, bag: { wood: 0, iron: 2 }, list: [9, 9] },
					},
				});
				stored(world, "k", recordWith({ coins: "many", bag: { wood: 5 }, list: [1] }));
				const profile = lobby.load("k");
				const expected = { coins: "many", gems: 3, bag: { wood: 5, iron: 2 }, list: [1] };
				expect(textOf(profile.data)).to.equal(textOf(expected));
				lobby.release(profile).unwrap();
				expect(textOf(lobby.record("k")!.Data)).to.equal(textOf(expected));
			});
		});

		it("added defaults are autosaved without an edit, and a complete record is not saved again", () => {
			simulate({}, (world) => {
				const lobby = new Game<Bag>(world, { driver: { defaults: { coins: 0, gems: 3 }, tails: false } });
				stored(world, "lacks", recordWith({ coins: 1 }));
				stored(world, "full", recordWith({ coins: 1, gems: 1 }));
				lobby.load("lacks");
				lobby.load("full");
				world.wait(65);
				expect((lobby.record("lacks")!.Data as Bag).gems).to.equal(3);
				expect(world.trace.durableWrites({ key: "lacks" })).to.equal(2);
				expect(world.trace.durableWrites({ key: "full" })).to.equal(1);
			});
		});

		it("profile.data is deep-frozen, from the defaults, from the store and from an update", () => {
			simulate({}, (world) => {
				const lobby = new Game(world, { driver: { defaults: { bag: { wood: 0 } } } });
				stored(world, "old", recordWith({ bag: { wood: 5 } }));
				for (const key of ["new", "old"]) {
					const profile = lobby.load(key);
					for (let round = 0; round < 2; round++) {
						expect(table.isfrozen(profile.data)).to.equal(true);
						expect(table.isfrozen(profile.data.bag)).to.equal(true);
						lobby.run(() => profile.update(() => ({ bag: { wood: 7 } }))).unwrap();
					}
				}
			});
		});

		it("two profiles from the same defaults do not share changes", () => {
			simulate({}, (world) => {
				const lobby = new Game(world, { driver: { defaults: { bag: { wood: 0 } } } });
				const one = lobby.load("one");
				const two = lobby.load("two");
				lobby.run(() => one.update((data) => ({ bag: { wood: data.bag.wood + 1 } }))).unwrap();
				expect(two.data.bag.wood).to.equal(0);
			});
		});
	});

	describe("the driver's check option", () => {
		const checked: Partial<DriverOptions<Bag>> = { check: t.strictInterface({ coins: t.numberMin(0) }) };

		it("an update that fails the check returns invalid_data, and leaves the profile unchanged and usable", () => {
			simulate({}, (world) => {
				const lobby = new Game<Bag>(world, { driver: { ...checked } });
				const profile = lobby.load("k");
				const before = profile.data;
				let heard = 0;
				profile.onChanged.connect(() => (heard += 1));
				for (const bad of [{ coins: -1 }, { coins: "1" }, { coins: 1, gems: 1 }, {}]) {
					const cause = failureOf(lobby.run(() => profile.update(() => bad as Bag)));
					expect(cause.type).to.equal("invalid_data");
					expect(cause.store).to.equal(STORE);
					expect(cause.key).to.equal("k");
					expectText(cause.message, STORE, '"k"', "check");
				}
				expect(profile.data).to.equal(before);
				expect(heard).to.equal(0);
				lobby.run(() => profile.update(() => ({ coins: 4 }))).unwrap();
				lobby.save(profile).unwrap();
				expect((lobby.record("k")!.Data as Bag).coins).to.equal(4);
				expect(world.trace.durableWrites({ key: "k" })).to.equal(2);
			});
		});

		it("a load whose data fails the check returns no profile and releases its lock", () => {
			simulate({}, (world) => {
				const lobby = new Game<Bag>(world, { driver: { ...checked } });
				stored(world, "k", recordWith({ coins: -5 }));
				const cause = failureOf(lobby.tryLoad("k"));
				expect(cause.type).to.equal("invalid_data");
				expectText(cause.message, STORE, '"k"');
				world.wait(5);
				expectGivenBack(lobby, "k", { coins: -5 }, []);
				expect(lobby.driver.get("k")).to.equal(undefined);
				// Mended from outside, it loads at once.
				world.store(STORE).set("k", recordWith({ coins: 5 }));
				expect(lobby.tryLoad("k").success).to.equal(true);
			});
		});

		it("an update returns invalid_data if the check throws or yields", () => {
			for (const [check, word] of [
				[() => error("spec: check is broken"), "check is broken"],
				[() => coroutine.yield()[0] !== undefined, "yielded"],
			] as ReadonlyArray<[() => boolean, string]>) {
				simulate({}, (world) => {
					let broken = false;
					const lobby = new Game<Bag>(world, {
						driver: {
							check: () => (broken ? check() : true),
						},
					});
					const profile = lobby.load("k");
					broken = true;
					const cause = failureOf(lobby.run(() => profile.update(() => ({ coins: 1 }))));
					expect(cause.type).to.equal("invalid_data");
					expectText(cause.message, word);
					expect(profile.data.coins).to.equal(0);
				});
			}
		});
	});

	describe("named migrations run in order, once, and are recorded", () => {
		it("a new record lists all migrations without running any", () => {
			simulate({}, (world) => {
				const lobby = new Game<Bag>(world, { driver: { migrations: [renameGold, doubleCoins] } });
				expect(lobby.load("k").data.coins).to.equal(0);
				expect(textOf(lobby.record("k")!.Meta.Migrations)).to.equal(
					textOf([renameGold.name, doubleCoins.name]),
				);
			});
		});

		for (const [behind, from, coins] of [
			[3, { gold: 5 }, 10],
			[2, { coins: 5 }, 10],
			[1, { coins: 5 }, 5],
			[0, { coins: 5, gems: 1 }, 5],
		] as ReadonlyArray<[number, object, number]>) {
			it(`a record that lacks ${behind} of three migrations loads fully migrated, and is stored that way at its release`, () => {
				simulate({}, (world) => {
					const migrations = [renameGold, doubleCoins, addGems];
					const names = migrations.map(({ name }) => name);
					const been = names.filter((_, index) => index < 3 - behind);
					stored(world, "k", recordWith(from, been));
					const lobby = new Game<Bag>(world, { driver: { migrations } });
					const profile = lobby.load("k");
					expect(profile.data.coins).to.equal(coins);
					expect(profile.data.gems).to.equal(1);
					// Until the first save, the record has data and migrations as stored.
					expect(textOf(lobby.record("k")!.Meta.Migrations)).to.equal(textOf(been));
					expect(textOf(lobby.record("k")!.Data)).to.equal(textOf(from));
					lobby.release(profile).unwrap();
					expectGivenBack(lobby, "k", { coins, gems: 1 }, names);
					const again = new Game<Bag>(world, { driver: { migrations } });
					expect(again.load("k").data.coins).to.equal(coins);
				});
			});
		}

		for (const [what, migrate, kind] of [
			["throws", () => error("spec: cannot migrate"), "migration_failed"],
			["yields", () => coroutine.yield(), "migration_failed"],
			["returns nothing", () => undefined, "migration_failed"],
			["returns what cannot be stored", () => ({ coins: 0 / 0 }), "invalid_data"],
			["returns no table", () => 5, "invalid_data"],
			[
				"spoils the data and throws",
				(data: unknown) => {
					(data as { coins?: number }).coins = undefined;
					error("spec: half way");
				},
				"migration_failed",
			],
		] as ReadonlyArray<[string, (data: unknown) => unknown, string]>) {
			it(`a migration that ${what} fails the load with ${kind}, and leaves the record unlocked and unchanged`, () => {
				simulate({}, (world) => {
					const migrations = [renameGold, { name: "bad", migrate }];
					const lobby = new Game<Bag>(world, { driver: { migrations } });
					stored(world, "k", recordWith({ coins: 5 }, [renameGold.name]));
					const cause = failureOf(lobby.tryLoad("k"));
					expect(cause.type).to.equal(kind);
					expectText(cause.message, STORE, '"k"');
					if (kind === "migration_failed") expectText(cause.message, '"bad"');
					world.wait(5);
					expectGivenBack(lobby, "k", { coins: 5 }, [renameGold.name]);
				});
			});
		}
	});

	describe("an old server returns outdated instead of overwriting data that a newer one has migrated", () => {
		for (const [what, lock] of [
			["unlocked", undefined],
			["under a stale lock", { JobId: "gone", Token: "t", Turn: 1, Seq: 0, Time: 0 }],
		] as const) {
			it(`load, a join, peek and restoreAt return outdated and write nothing if the record is ${what}`, () => {
				simulate({}, (world) => {
					const lobby = new Game<Bag>(world, {
						driver: {
							migrations: [renameGold],
							key: () => "k",
						},
					});
					const untouched = stored(world, "k", {
						...recordWith({ coins: 5 }, [renameGold.name, "later"]),
						Lock: lock,
					});
					world.wait(300);
					const now = math.floor(world.cloudTime());
					for (const answer of [
						lobby.tryLoad("k"),
						lobby.tryLoad("k", { waitForLock: true }),
						lobby.run(() => lobby.driver.peek("k")),
						lobby.run(() => lobby.driver.restoreAt("k", now)),
					]) {
						const cause = failureOf(answer);
						expect(cause.type).to.equal("outdated");
						expectText(cause.message, STORE, '"k"', "later");
					}
					lobby.run(() => lobby.driver.attach());
					const player = lobby.server.join(7);
					expect(failureOf(lobby.wait(player)).type).to.equal("outdated");
					world.wait(2);
					expect(lobby.server.kicks.size()).to.equal(1);
					untouched();
				});
			});
		}

		it("load and peek return migration_mismatch and write nothing if migrations were renamed or reordered", () => {
			for (const names of [["other"], [doubleCoins.name, renameGold.name], [renameGold.name, "renamed"]]) {
				simulate({}, (world) => {
					const migrations = [renameGold, doubleCoins];
					const lobby = new Game<Bag>(world, { driver: { migrations } });
					const untouched = stored(world, "k", recordWith({ coins: 5 }, names));
					expect(failureOf(lobby.tryLoad("k")).type).to.equal("migration_mismatch");
					expect(failureOf(lobby.run(() => lobby.driver.peek("k"))).type).to.equal("migration_mismatch");
					world.wait(30);
					untouched();
				});
			}
		});
	});

	describe("a malformed record is rejected and kept, never replaced with defaults", () => {
		for (const [what, value] of [
			["a text", "text"],
			["a number", 7],
			["false", false],
			["an empty table", {}],
			["an array", [1, 2, 3]],
			["another library's table", { Data: { coins: 1 }, MetaData: {} }],
			["a record with a field too many", { ...recordWith({ coins: 1 }), Extra: 1 }],
			["a record without Data", { Meta: { Turn: 1, Migrations: [] } }],
			["a record with a wrong turn", { Data: {}, Meta: { Turn: "1", Migrations: [] } }],
			["a record with half a lock", { ...recordWith({}), Lock: { JobId: "x" } }],
		] as ReadonlyArray<[string, unknown]>) {
			it(`load, peek and restoreAt return invalid_record and write nothing if the key holds ${what}`, () => {
				simulate({}, (world) => {
					const lobby = new Game<Bag>(world);
					const untouched = stored(world, "k", value);
					world.wait(2);
					const now = math.floor(world.cloudTime());
					for (const answer of [
						lobby.tryLoad("k"),
						lobby.run(() => lobby.driver.peek("k")),
						lobby.run(() => lobby.driver.restoreAt("k", now)),
					]) {
						const cause = failureOf(answer);
						expect(cause.type).to.equal("invalid_record");
						expectText(cause.message, STORE, '"k"', "did not change the record");
					}
					world.wait(30);
					untouched();
				});
			});
		}
	});

	describe("importLegacy", () => {
		it("imports a value only on the first load, and keeps its user ids and metadata, even if the write is retried", () => {
			for (const effect of ["conflict", "rerun", "loseCommit", "loseAnswer"] as const) {
				simulate({}, (world) => {
					let calls = 0;
					const lobby = new Game<Bag>(world, {
						driver: {
							defaults: { coins: 0, gems: 2 },
							migrations: [renameGold],
							migrateImports: false,
							importLegacy: (value) => {
								calls += 1;
								return { coins: (value as { old: number }).old };
							},
						},
					});
					stored(world, "k", { old: 9 });
					world.faults.add({ service: "DataStore", durableOnly: true, count: 1, effect });
					const profile = lobby.load("k");
					expect(profile.data.coins).to.equal(9);
					expect(profile.data.gems).to.equal(2);
					expect(lobby.lock("k")).to.be.ok();
					lobby.release(profile).unwrap();
					expectGivenBack(lobby, "k", { coins: 9, gems: 2 }, [renameGold.name]);
					const before = calls;
					expect(lobby.load("k").data.coins).to.equal(9);
					expect(calls).to.equal(before);
				});
			}
		});

		for (const [what, importLegacy] of [
			["refuses", () => undefined],
			["throws", () => error("spec: cannot import")],
			["yields", () => coroutine.yield() as unknown as Bag],
			["gives what cannot be stored", () => ({ coins: math.huge })],
			["gives what the check refuses", () => ({ coins: -1 })],
			["gives no table", () => 5 as unknown as Bag],
		] as ReadonlyArray<[string, () => Bag | undefined]>) {
			it(`that ${what} fails the load with invalid_record, and leaves the value unchanged`, () => {
				simulate({}, (world) => {
					const lobby = new Game<Bag>(world, {
						driver: {
							check: (value) => (value as Bag).coins >= 0,
							importLegacy,
						},
					});
					const untouched = stored(world, "k", { old: 9 });
					const cause = failureOf(lobby.tryLoad("k"));
					expect(cause.type).to.equal("invalid_record");
					expectText(cause.message, STORE, '"k"');
					world.wait(30);
					untouched();
				});
			});
		}
	});

	describe("every write keeps the key's metadata and user ids", () => {
		it("through a load, a lock renewal, an autosave, save, release, a failed load and restoreAt", () => {
			simulate({}, (world) => {
				const lobby = new Game<Bag>(world, {
					driver: {
						check: (value) => (value as Bag).coins < 9,
						tails: false,
					},
				});
				stored(world, "k", recordWith({ coins: 1 }));
				const kept = (userIds: ReadonlyArray<number>): void => {
					const info = world.store(STORE).info("k")!;
					const found = textOf([info.userIds, info.metadata]);
					const expected = textOf([userIds, { team: "red" }]);
					if (found !== expected) error(`${found} instead of ${expected}`, 2);
				};
				const started = world.cloudTime();
				const profile = lobby.load("k");
				kept([1, 2]);
				world.wait(200);
				expect(world.trace.durableWrites({ key: "k" }) > 1).to.equal(true);
				kept([1, 2]);
				lobby.run(() => profile.update(() => ({ coins: 2 }))).unwrap();
				world.wait(65);
				kept([1, 2]);
				lobby.run(() => profile.update(() => ({ coins: 3 }))).unwrap();
				lobby.save(profile).unwrap();
				kept([1, 2]);
				lobby.release(profile).unwrap();
				kept([1, 2]);
				expect(lobby.lock("k")).to.equal(undefined);
				world.wait(3600);
				const spoilt = { ...lobby.record("k")!, Data: { coins: 99 } };
				world.store(STORE).set("k", spoilt, { userIds: [1, 2], metadata: { team: "red" } });
				failureOf(lobby.tryLoad("k"));
				world.wait(5);
				kept([1, 2]);
				world
					.store(STORE)
					.set("k", { ...spoilt, Data: { coins: 4 } }, { userIds: [1, 2], metadata: { team: "red" } });
				lobby.run(() => lobby.driver.restoreAt("k", started + 1800)).unwrap();
				expect((lobby.record("k")!.Data as Bag).coins).to.equal(3);
				kept([1, 2]);
				const owned = lobby.load("k", { userIds: [5] });
				kept([5]);
				lobby.release(owned).unwrap();
				kept([5]);
			});
		});

		it("a player's profile carries the player's id on every write", () => {
			simulate({}, (world) => {
				const lobby = new Game<Bag>(world);
				lobby.run(() => lobby.driver.attach());
				const player = lobby.server.join(7);
				const profile = lobby.profile(player);
				expect(world.store(STORE).info("Player_7")!.userIds[0]).to.equal(7);
				lobby.run(() => profile.update(() => ({ coins: 1 }))).unwrap();
				lobby.save(profile).unwrap();
				expect(world.store(STORE).info("Player_7")!.userIds[0]).to.equal(7);
				lobby.server.leave(player);
				world.wait(2);
				expect(world.store(STORE).info("Player_7")!.userIds[0]).to.equal(7);
			});
		});
	});

	describe("the validation of DataDriver's options", () => {
		it("an unknown or invalid option throws an error that names it, before any request is made", () => {
			withServer({}, (server, world) => {
				const make = (options: object) =>
					server.run(
						() => new DataDriver<object>({ name: "Vault", platform: server.platform, ...options } as never),
					);
				// The place that an error names is the game's own line, where the driver is made.
				const place = "specs.driver.dataRules";
				const wrong: Array<[object, string]> = [
					[{ name: "" }, "name"],
					[{ name: string.rep("n", 51) }, "name"],
					[{ name: string.rep("é", 26) }, "name"],
					[{ name: 7 }, "name"],
					[{ name: "a\xff" }, "name"],
					[{ name: false }, "name"],
					[{ name: "CKMarkers" }, "name"],
					[{ markers: "SQL" }, "markers"],
					[{ markers: "Memory" }, "markers"],
					[{ defaults: 7 }, "defaults"],
					[{ defaults: { coins: 0 / 0 } }, "defaults.coins"],
					[{ defaults: { bag: [1, { wood: () => 1 }] } }, "defaults.bag[1].wood"],
					[{ scope: "" }, "scope"],
					[{ scope: string.rep("s", 51) }, "scope"],
					[{ check: true }, "check"],
					[{ check: () => false }, "defaults"],
					[{ migrations: renameGold }, "migrations"],
					[{ migrations: ["gold"] }, "migrations"],
					[{ migrations: [{ name: "gold" }] }, "migrations"],
					[{ migrations: [{ migrate: () => 1 }] }, "migrations"],
					[{ migrations: [7] }, "migrations"],
					[{ migrations: [renameGold, renameGold] }, "migrations"],
					[{ migrations: [{ name: "", migrate: () => 1 }] }, "migrations"],
					[{ importLegacy: {} }, "importLegacy"],
					[{ backend: "SQL" }, "backend"],
					[{ backend: {} }, "backend"],
					[{ studio: true }, "studio"],
					[{ studio: "Live" }, "studio"],
					[{ key: "Player" }, "key"],
					[{ autosaveSeconds: 0 }, "autosaveSeconds"],
					[{ autosaveSeconds: "60" }, "autosaveSeconds"],
					[{ autosaveSeconds: 0 / 0 }, "autosaveSeconds"],
					[{ autosaveSeconds: math.huge }, "autosaveSeconds"],
					[{ lockWaitSeconds: -1 }, "lockWaitSeconds"],
					[{ localHandoffSeconds: true }, "localHandoffSeconds"],
					[{ lockTtlSeconds: 0 }, "lockTtlSeconds"],
					[{ lockSkewSeconds: -1 }, "lockSkewSeconds"],
					[{ handoff: 1 }, "handoff"],
					[{ jobId: "" }, "jobId"],
					[{ onSessionEnd: "kick" }, "onSessionEnd"],
					[{ onMetric: {} }, "onMetric"],
					[{ lockwaitSeconds: 3 }, "lockwaitSeconds"],
					[{ Name: "X" }, "Name"],
				];
				for (const [options, named] of wrong) {
					thrownBy(() => make({ defaults: { coins: 0 }, ...options }), "Baton", named, place);
				}
				thrownBy(() => make({}), "defaults");
				world.wait(1);
				expect(world.trace.calls.size()).to.equal(0);
				make({ defaults: { coins: 0 } });
				for (const options of [{ defaults: { coins: 0 } }, { defaults: { coins: 0 / 0 } }, {}]) {
					thrownBy(() => make(options), place);
				}
			});
		});

		it("a name and a scope of 50 bytes are accepted", () => {
			simulate({}, (world) => {
				const lobby = new Game<Bag>(world, {
					driver: {
						name: string.rep("n", 50),
						scope: string.rep("s", 50),
						defaults: { coins: 0 },
					},
				});
				expect(lobby.tryLoad("k").success).to.equal(true);
			});
		});
	});
};
