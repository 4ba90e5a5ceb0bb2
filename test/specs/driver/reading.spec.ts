import { memoryBackend } from "../../../src/backend/memory";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { expectText, failureOf, textOf, thrownBy } from "../assertions";
import { Game, playWith, recordWith, STORE } from "../game";

interface Bag {
	readonly coins: number;
	readonly gems?: number;
}

function scene(body: (lobby: Game<Bag>, world: World) => void): void {
	playWith<Bag>({ attach: false }, body);
}

/** Stores a value; returns its time on the store's clock. */
function put(world: World, value: unknown): number {
	world.store(STORE).set("k", value, { userIds: [1], metadata: { team: "red" } });
	return world.cloudTime();
}

const FOREIGN = { JobId: "elsewhere", Token: "t", Turn: 1, Seq: 0, Time: 0 };

export = () => {
	describe("driver.peek", () => {
		it("reads the stored data of a profile that another server has open; no write, no lock, no kick", () => {
			scene((lobby, world) => {
				const other = new Game<Bag>(world).attach();
				const { profile } = other.join();
				other.set(profile, 5).unwrap();
				other.save(profile).unwrap();
				const lock = textOf(lobby.lock("Player_7"));
				expect(lobby.run(() => lobby.driver.peek("Player_7")).unwrap()!.coins).to.equal(5);
				world.wait(5);
				expect(textOf(lobby.lock("Player_7"))).to.equal(lock);
				expect(profile.active).to.equal(true);
				expect(other.server.kicks.size()).to.equal(0);
				expect(world.trace.count({ server: lobby.server, op: "UpdateAsync" })).to.equal(0);
				expect(other.save(profile).success).to.equal(true);
			});
		});

		it("is uncached: a second peek within the cache's 4 s sees another server's write", () => {
			scene((lobby, world) => {
				put(world, recordWith({ coins: 1 }));
				expect(lobby.run(() => lobby.driver.peek("k")).unwrap()!.coins).to.equal(1);
				put(world, recordWith({ coins: 2 }));
				expect(lobby.run(() => lobby.driver.peek("k")).unwrap()!.coins).to.equal(2);
			});
		});

		it("returns undefined for a missing key, and creates no record", () => {
			scene((lobby) => {
				expect(lobby.run(() => lobby.driver.peek("k")).unwrap()).to.equal(undefined);
				expect(lobby.record("k")).to.equal(undefined);
			});
		});

		it("returns migrated, frozen data with the defaults added, and does not write it", () => {
			simulate({}, (world) => {
				const lobby = new Game<Bag>(world, {
					driver: {
						name: "Second",
						defaults: { coins: 0, gems: 4 },
						migrations: [{ name: "twice", migrate: (data) => ({ coins: (data as Bag).coins * 2 }) }],
					},
				});
				world.store("Second").set("k", recordWith({ coins: 3 }));
				const version = world.store("Second").info("k")!.version;
				const seen = lobby.run(() => lobby.driver.peek("k")).unwrap()!;
				expect(seen.coins).to.equal(6);
				expect(seen.gems).to.equal(4);
				expect(table.isfrozen(seen)).to.equal(true);
				expect(world.store("Second").info("k")!.version).to.equal(version);
			});
		});

		it("returns the stored data of a profile that is open on this server, without an edit that was just made", () => {
			scene((lobby) => {
				const profile = lobby.load("k");
				lobby.run(() => profile.update(() => ({ coins: 5 }))).unwrap();
				expect(lobby.run(() => lobby.driver.peek("k")).unwrap()!.coins).to.equal(0);
				lobby.save(profile).unwrap();
				expect(lobby.run(() => lobby.driver.peek("k")).unwrap()!.coins).to.equal(5);
			});
		});

		it("returns an error, and writes nothing, if a trade's outcome is unknown or the DataStore fails", () => {
			scene((lobby, world) => {
				const pointer = { Turn: 1, Migrations: [], PendingTransaction: { Key: "CKTxn_1", Token: "x" } };
				put(world, { Data: { coins: 1 }, Meta: pointer });
				expect(failureOf(lobby.run(() => lobby.driver.peek("k"))).type).to.equal("unresolved_transaction");
				lobby.fault({ effect: "failBefore" });
				expect(failureOf(lobby.run(() => lobby.driver.peek("k"))).type).to.equal("roblox");
				expect(world.trace.durableWrites()).to.equal(0);
			});
		});

		it("returns a player's unsaved changes from another server, even if the read takes 25 s", () => {
			playWith({}, (lobby, world) => {
				lobby.set(lobby.join().profile, 5);
				world.wait(5);
				const reader = new Game(world).attach();
				reader.fault({ op: "GetAsync", effect: "delay", seconds: 25 });
				expect(reader.run(() => reader.driver.peek(7)).unwrap()?.coins).to.equal(5);
			});
		});

		it("works after close", () => {
			scene((lobby, world) => {
				put(world, recordWith({ coins: 1 }));
				lobby.run(() => lobby.driver.close()).unwrap();
				expect(lobby.run(() => lobby.driver.peek("k")).unwrap()!.coins).to.equal(1);
			});
		});
	});

	describe("listVersions and restoreAt", () => {
		it("listVersions returns versions newest first, up to its limit, with times in seconds", () => {
			scene((lobby, world) => {
				const times = [0, 1, 2].map((hour) => {
					if (hour > 0) world.wait(3600);
					return put(world, recordWith({ coins: hour }));
				});
				const versions = lobby.run(() => lobby.driver.listVersions("k")).unwrap();
				expect(versions.size()).to.equal(3);
				for (let index = 0; index < 3; index++) {
					expect(math.abs(versions[index].createdTime - times[2 - index]) < 2).to.equal(true);
					expect(versions[index].deleted).to.equal(false);
				}
				expect(
					lobby
						.run(() => lobby.driver.listVersions("k", 2))
						.unwrap()
						.size(),
				).to.equal(2);
				expect(
					lobby
						.run(() => lobby.driver.listVersions("none"))
						.unwrap()
						.size(),
				).to.equal(0);
			});
		});

		it("an invalid time or limit throws before any request", () => {
			scene((lobby, world) => {
				const since = world.now();
				for (const moment of [0 / 0, math.huge, -1, "yesterday" as never]) {
					thrownBy(
						() => lobby.run(() => lobby.driver.restoreAt("k", moment)),
						"driver.restoreAt needs a time in Unix seconds",
					);
				}
				const { server, driver } = lobby;
				const milliseconds = server.platform.time() * 1000;
				for (const moment of [milliseconds, server.platform.time() + 601]) {
					thrownBy(
						() => server.run(() => driver.restoreAt("k", moment)),
						"driver.restoreAt needs a time in Unix seconds",
						"in the future",
					);
				}
				for (const limit of [0, 1.5, 0 / 0, "all" as never]) {
					thrownBy(
						() => lobby.run(() => lobby.driver.listVersions("k", limit)),
						"driver.listVersions needs a limit",
					);
				}
				expect(world.now()).to.equal(since);
			});
		});

		it("peek with at returns the data as of that time and changes nothing, even while the profile is loaded", () => {
			scene((lobby, world) => {
				const before = world.cloudTime() - 10;
				const time = put(world, recordWith({ coins: 1 }));
				world.wait(3700);
				const profile = lobby.load("k");
				lobby.set(profile, 50);
				lobby.save(profile).unwrap();
				const stored = textOf(lobby.record("k"));
				const peekAt = (at: number) => lobby.run(() => lobby.driver.peek("k", { at })).unwrap();
				expect(peekAt(time + 60)!.coins).to.equal(1);
				expect(peekAt(world.cloudTime() + 1)!.coins).to.equal(50);
				expect(peekAt(before)).to.equal(undefined);
				expect(textOf(lobby.record("k"))).to.equal(stored);
				expect(profile.active).to.equal(true);
				for (const at of [-1, world.cloudTime() * 1000]) {
					thrownBy(() => peekAt(at), "driver.peek", '"at"', "Unix seconds");
				}
				thrownBy(() => lobby.run(() => lobby.driver.peek("k", { when: 5 } as object)), "driver.peek", "when");
			});
		});

		it("rule 7.3: restoreAt restores only the data, so the record still knows which commits and flushes it has applied", () => {
			scene((lobby, world) => {
				const oldMeta = { Turn: 3, Migrations: [], TransactionIds: ["old"], Flushed: { a: 1 }, FlushFloor: 0 };
				const time = put(world, { Data: { coins: 1 }, Meta: oldMeta });
				world.wait(3700);
				const meta = {
					Turn: 9,
					Migrations: [],
					TransactionIds: ["old", "new"],
					Flushed: { a: 7 },
					FlushFloor: 2,
				};
				put(world, { Data: { coins: 50 }, Meta: meta });
				const restored = lobby.run(() => lobby.driver.restoreAt("k", time + 60)).unwrap();
				expect(restored.coins).to.equal(1);
				const after = lobby.record("k")!;
				expect((after.Data as Bag).coins).to.equal(1);
				expect(after.Lock).to.equal(undefined);
				expect(after.Meta.Turn).to.equal(10);
				expect(textOf(after.Meta.TransactionIds)).to.equal(textOf(["old", "new"]));
				expect(textOf(after.Meta.Flushed)).to.equal(textOf({ a: 7 }));
				expect(after.Meta.FlushFloor).to.equal(2);
				expect(world.store(STORE).info("k")!.userIds[0]).to.equal(1);
				expect(lobby.driver.get("k")).to.equal(undefined);
				expect(world.trace.durableWrites({ server: lobby.server })).to.equal(1);
			});
		});

		it("rule 7.3: restoreAt does not restore the old version's lock, abandoned trade or undecided transaction", () => {
			for (const odd of [
				{ Meta: { Turn: 3, Migrations: [], PendingTransaction: { Key: "CKTxn_1", Token: "x" } } },
				{ Meta: { Turn: 3, Migrations: [] }, Pending: { Id: "t", Data: {}, Migrations: [], JobId: "j" } },
				{ Meta: { Turn: 3, Migrations: [] }, Lock: { ...FOREIGN, Turn: 3 } },
			]) {
				scene((lobby, world) => {
					const time = put(world, { Data: { coins: 1 }, ...odd });
					world.wait(3700);
					put(world, recordWith({ coins: 50 }, [], 4));
					const restored = lobby.run(() =>
						lobby.driver.restoreAt("k", time + 60, { abandonTransaction: "x" }),
					);
					expect(restored.unwrap().coins).to.equal(1);
					const after = lobby.record("k")!;
					expect((after.Data as Bag).coins).to.equal(1);
					expect(after.Pending).to.equal(undefined);
					expect(after.Meta.PendingTransaction).to.equal(undefined);
					expect(after.Lock).to.equal(undefined);
				});
			}
		});

		it("restoreAt migrates old data, and returns invalid_data without writing if it fails the check", () => {
			simulate({}, (world) => {
				const lobby = new Game<Bag>(world, {
					driver: {
						name: "Second",
						defaults: { coins: 0 },
						check: (value) => (value as Bag).coins !== 13,
						migrations: [{ name: "twice", migrate: (data) => ({ coins: (data as Bag).coins * 2 }) }],
					},
				});
				const store = world.store("Second");
				store.set("k", recordWith({ coins: 6.5 }));
				world.wait(3700);
				store.set("k", recordWith({ coins: 3 }));
				world.wait(3700);
				store.set("k", recordWith({ coins: 50 }, ["twice"]));
				const version = store.info("k")!.version;
				const latest = world.cloudTime();
				const bad = failureOf(lobby.run(() => lobby.driver.restoreAt("k", latest - 7000)));
				expect(bad.type).to.equal("invalid_data");
				expect(store.info("k")!.version).to.equal(version);
				expect(lobby.run(() => lobby.driver.restoreAt("k", latest - 3000)).unwrap().coins).to.equal(6);
				const after = store.get("k") as { Data: Bag; Meta: { Migrations: Array<string> } };
				expect(after.Data.coins).to.equal(6);
				expect(after.Meta.Migrations[0]).to.equal("twice");
			});
		});

		it("rule 2.4: restoreAt fails without writing if the key is locked, loaded, in an unresolved trade or has no such version", () => {
			scene((lobby, world) => {
				const before = world.cloudTime() - 100;
				const time = put(world, recordWith({ coins: 1 }));
				expect(failureOf(lobby.run(() => lobby.driver.restoreAt("k", before))).type).to.equal("not_found");
				const profile = lobby.load("k");
				expect(failureOf(lobby.run(() => lobby.driver.restoreAt("k", time + 1))).type).to.equal(
					"already_loaded",
				);
				expect(profile.active).to.equal(true);
				lobby.release(profile).unwrap();
				world.wait(3700);
				for (const [kind, value] of [
					["profile_locked", { ...recordWith({ coins: 2 }), Lock: FOREIGN }],
					[
						"recovery_failed",
						{
							Data: { coins: 2 },
							Meta: { Turn: 1, Migrations: [], PendingTransaction: { Key: "CKTxn_1", Token: "x" } },
						},
					],
				] as const) {
					put(world, value);
					const version = world.store(STORE).info("k")!.version;
					const cause = failureOf(lobby.run(() => lobby.driver.restoreAt("k", time + 60)));
					expect(cause.type).to.equal(kind);
					expect(world.store(STORE).info("k")!.version).to.equal(version);
				}
				lobby.fault({ op: "GetVersionAtTimeAsync", effect: "failBefore" });
				expect(failureOf(lobby.run(() => lobby.driver.restoreAt("k", time + 60))).type).to.equal("roblox");
			});
		});

		it("listVersions, restoreAt and peek with at return unsupported on a backend without versions", () => {
			simulate({}, (world) => {
				const lobby = new Game<Bag>(world, {
					driver: {
						name: "Bare",
						defaults: { coins: 0 },
						backend: (context) => {
							const inner = memoryBackend()(context);
							return {
								name: "Bare",
								hasStoreTime: false,
								update(key, transform) {
									return inner.update(key, transform);
								},
								read(key, fresh) {
									return inner.read(key, fresh);
								},
							};
						},
					},
				});
				expect(lobby.tryLoad("k").success).to.equal(true);
				const cause = failureOf(lobby.run(() => lobby.driver.listVersions("k")));
				expect(cause.type).to.equal("unsupported");
				expectText(cause.message, "Bare");
				expect(failureOf(lobby.run(() => lobby.driver.restoreAt("k", 5))).type).to.equal("unsupported");
				expect(failureOf(lobby.run(() => lobby.driver.peek("k", { at: 5 }))).type).to.equal("unsupported");
			});
		});
	});

	describe("rule I13: no driver call waits forever", () => {
		it("calls return a retryable error if a custom backend hangs or throws, and the key loads afterwards", () => {
			simulate({}, (world) => {
				let mode = "works";
				const lobby = new Game<Bag>(world, {
					driver: {
						name: "Own",
						defaults: { coins: 0 },
						lockWaitSeconds: 3,
						backend: (context) => {
							const inner = memoryBackend()(context);
							const stumble = () => {
								if (mode === "throws") error("spec: the backend is broken");
								if (mode === "hangs") coroutine.yield();
							};
							return {
								name: "Own",
								hasStoreTime: false,
								update(key, transform) {
									stumble();
									return mode === "forgets" ? (undefined as never) : inner.update(key, transform);
								},
								read(key, fresh) {
									stumble();
									return inner.read(key, fresh);
								},
								readAt(key, unixSeconds) {
									stumble();
									return inner.readAt!(key, unixSeconds);
								},
								listVersions(key, limit) {
									stumble();
									return inner.listVersions!(key, limit);
								},
							};
						},
					},
				});
				for (const how of ["throws", "hangs"]) {
					mode = how;
					const since = world.now();
					const causes = lobby.run(() => [
						failureOf(lobby.driver.peek("k")),
						failureOf(lobby.driver.listVersions("k")),
						failureOf(lobby.driver.restoreAt("k", 5)),
						failureOf(lobby.driver.load("k")),
					]);
					for (const cause of causes) {
						expect(cause.type).to.equal("roblox");
						expect(cause.retryable).to.equal(true);
						expectText(cause.message, "Own", '"k"', how === "throws" ? "is broken" : "got no response");
					}
					expect(world.now() - since < 110).to.equal(true);
					mode = "works";
					const loaded = lobby.load("k", { handoffSeconds: 5 });
					lobby.release(loaded).unwrap();
				}
				mode = "forgets";
				const since = world.now();
				expectText(failureOf(lobby.run(() => lobby.driver.load("k"))).message, "no result from the backend");
				expect(world.now() - since < 5).to.equal(true);
			});
		});
	});

	describe("saveAll and get", () => {
		it("saveAll saves only the changed profiles, in parallel, and returns their number", () => {
			scene((lobby, world) => {
				const profiles = [0, 1, 2, 3, 4, 5, 6, 7].map((index) => lobby.load(`k${index}`));
				for (let index = 0; index < 5; index++) {
					lobby.run(() => profiles[index].update(() => ({ coins: 5 }))).unwrap();
				}
				const since = world.now();
				expect(lobby.run(() => lobby.driver.saveAll()).unwrap()).to.equal(5);
				expect(world.now() - since < 0.3).to.equal(true);
				expect(world.trace.durableWrites({ since })).to.equal(5);
				expect(lobby.run(() => lobby.driver.saveAll()).unwrap()).to.equal(0);
			});
		});

		it("if one save fails, saveAll saves the other profiles and returns an error with the key and the count", () => {
			scene((lobby) => {
				for (const key of ["a", "b", "c"]) {
					const profile = lobby.load(key);
					lobby.run(() => profile.update(() => ({ coins: 5 }))).unwrap();
				}
				lobby.fault({ key: "b", effect: "failBefore" });
				const cause = failureOf(lobby.run(() => lobby.driver.saveAll()));
				expect(cause.type).to.equal("roblox");
				expect(cause.key).to.equal("b");
				expectText(cause.message, "1 of 3", STORE);
				expect((lobby.record("a")!.Data as Bag).coins).to.equal(5);
				expect((lobby.record("c")!.Data as Bag).coins).to.equal(5);
			});
		});

		it("get returns a key's open profile, and nil if it is not loaded, is released or has lost its lock", () => {
			scene((lobby, world) => {
				expect(lobby.driver.get("k")).to.equal(undefined);
				const profile = lobby.load("k");
				expect(lobby.driver.get("k")).to.equal(profile);
				lobby.release(profile).unwrap();
				expect(lobby.driver.get("k")).to.equal(undefined);
				const again = lobby.load("k");
				expect(lobby.driver.get("k")).to.equal(again);
				world.store(STORE).remove("k");
				lobby.run(() => again.update(() => ({ coins: 2 }))).unwrap();
				expect(failureOf(lobby.save(again)).type).to.equal("lock_lost");
				expect(lobby.driver.get("k")).to.equal(undefined);
			});
		});
	});
};
