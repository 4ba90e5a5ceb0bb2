import { fromDataStore2 } from "../../../src/importers/fromDataStore2";
import { placeholderOf } from "../../../src/record/inbox/sendTo";
import { FaultEffect } from "../../../kit/cloud/faults";
import { World } from "../../../kit/cloud/world";
import { expectText, failureOf, same, thrownBy } from "../assertions";
import { Coins, Game, KEY, PlayOptions, playWith, STORE } from "../game";

const OLD = "MainKey";

const driver = { importLegacy: fromDataStore2(OLD, (value) => value as Coins | undefined) };

/** What DataStore2 leaves of user 7 with its ordered backups: values by number, and a list of the numbers. */
function leaveBackups(world: World, backups: ReadonlyArray<number>): void {
	backups.forEach((coins, index) => {
		const nth = index + 1;
		world.store(`${OLD}/7`).set(`${nth}`, { coins });
		world.dataStores.orderedValues(`${OLD}/7`, "global").set(`${nth}`, nth);
	});
}

/** The same with its standard method. */
function leaveStandard(world: World, coins: number): void {
	world.store(OLD).set("7", { coins });
}

/** Somebody outside has sent 5 coins to user 7, of whom no game with Baton has data yet. */
function leaveGift(lobby: Game, world: World): void {
	lobby.driver.message("gift", (data, coins: number) => ({ coins: data.coins + coins }));
	const letter = { Id: "1767225600=1", Name: "gift", Value: 5 };
	world.store(STORE).set(KEY, placeholderOf({ Data: undefined, Meta: { Turn: 0, Migrations: [], Inbox: [letter] } }));
}

/** Plays in a game that moves over from DataStore2, with these backups of user 7. */
function playMoving(
	backups: ReadonlyArray<number>,
	body: (lobby: Game, world: World) => void,
	options: PlayOptions = {},
): void {
	playWith({ ...options, driver: { ...driver, ...options.driver } }, (lobby, world) => {
		leaveBackups(world, backups);
		body(lobby, world);
	});
}

export = () => {
	describe("fromDataStore2", () => {
		it("reads from the scope given in its options, and rejects an unknown option", () => {
			const options = { scope: "moved" };
			const importLegacy = fromDataStore2(OLD, (value) => value as Coins, options);
			playMoving(
				[10],
				(lobby, world) => {
					world.wait(5);
					world.store(OLD, "moved").set("7", { coins: 5000 });
					same(lobby.join().profile.data.coins, 5000, "coins");
				},
				{ driver: { importLegacy } },
			);
			thrownBy(() => fromDataStore2(OLD, () => 1, { scop: "moved" } as never), 'no option "scop"');
			thrownBy(() => fromDataStore2(OLD, () => 1, { scope: "" }), 'option "scope"');
		});

		it("imports the newest ordered backup at the first join, and never again", () => {
			playMoving([5, 7, 30], (lobby, world) => {
				const { player, profile } = lobby.join();
				same(profile.data.coins, 30, "the coins at first");
				lobby.server.leave(player);
				lobby.waitUntilFree();
				leaveBackups(world, [99]);
				same(lobby.join().profile.data.coins, 30, "the coins the next time");
			});
		});

		it("imports data saved by the Standard method, or the newer value if there are also ordered backups", () => {
			playMoving([], (lobby, world) => {
				leaveStandard(world, 20);
				same(lobby.join().profile.data.coins, 20, "with the standard method alone");
			});
			playMoving([30], (lobby, world) => {
				world.wait(1);
				leaveStandard(world, 20);
				same(lobby.join().profile.data.coins, 20, "with a newer standard value");
			});
			playMoving([], (lobby, world) => {
				leaveStandard(world, 20);
				world.wait(1);
				leaveBackups(world, [30]);
				same(lobby.join().profile.data.coins, 30, "with a newer backup");
			});
		});

		it("gives a player without old data the defaults", () => {
			playMoving([], (lobby) => same(lobby.join().profile.data.coins, 0, "the coins"));
		});

		it("works if the driver uses the same DataStore and keys as the Standard method", () => {
			const inPlace = { ...driver, name: OLD, key: ({ UserId }: { readonly UserId: number }) => `${UserId}` };
			playMoving(
				[],
				(lobby, world) => {
					leaveStandard(world, 20);
					same(lobby.join().profile.data.coins, 20, "the coins");
				},
				{ driver: inPlace },
			);
		});

		it("fails the load, kicks the player and creates no record while the old data cannot be read", () => {
			for (const effect of ["failBefore", "hang"] as ReadonlyArray<FaultEffect>) {
				playMoving([30], (lobby, world) => {
					const outage = world.faults.add({ service: "DataStore", store: `${OLD}/7`, effect });
					const { cause } = lobby.arrive();
					expectText(cause?.message, "old data could not be read", "No record was created");
					same(lobby.record(), undefined, `the record (${effect})`);
					same(lobby.server.kicks.size(), 1, "the kicks");
					outage.remove();
					same(lobby.joinUntilIn().profile.data.coins, 30, "the coins afterwards");
				});
			}
		});

		it("imports the old data even if the first write fails, conflicts, arrives late or loses its response", () => {
			for (const effect of ["loseAnswer", "landLate", "failBefore", "conflict", "loseCommit"] as const) {
				playMoving([30], (lobby) => {
					lobby.fault({ op: "UpdateAsync", key: KEY, durableOnly: true, count: 1, effect });
					const { profile } = lobby.joinUntilIn();
					same(profile.data.coins, 30, `the coins (${effect})`);
				});
			}
		});

		it("lets `convert` mutate its argument, even if the write is retried", () => {
			const importLegacy = fromDataStore2(OLD, (value) => {
				(value as { coins: number }).coins += 5;
				return value as Coins;
			});
			for (const effect of ["landLate", "conflict", "rerun", "loseCommit"] as const) {
				playMoving(
					[30],
					(lobby) => {
						lobby.fault({ op: "UpdateAsync", key: KEY, durableOnly: true, count: 1, effect });
						same(lobby.arrive().profile?.data.coins, 35, `the coins (${effect})`);
					},
					{ driver: { importLegacy } },
				);
			}
		});

		it("stores the old data, not the defaults, if the player leaves during a failing load", () => {
			playMoving([30], (lobby, world) => {
				const fault = lobby.fault({
					op: "UpdateAsync",
					key: KEY,
					durableOnly: true,
					effect: "failBefore",
				});
				const { player } = lobby.coming();
				world.wait(8);
				lobby.server.leave(player);
				fault.remove();
				lobby.waitUntilFree();
				same(lobby.coins(), 30, "the coins");
			});
		});

		it("applies a message to the old data of a player who has not been imported yet", () => {
			playMoving(
				[30],
				(lobby, world) => {
					const gift = lobby.driver.message("gift", (data, coins: number) => ({ coins: data.coins + coins }));
					lobby.attach();
					const outage = world.faults.add({
						service: "DataStore",
						store: `${OLD}/7`,
						effect: "failBefore",
						count: 1,
					});
					same(lobby.run(() => gift.send(7, 5)).unwrap(), "applied", "the answer");
					same(outage.hits, 1, "the reads that failed");
					same(lobby.join().profile.data.coins, 35, "the coins");
				},
				{ attach: false },
			);
		});

		it("still imports the old data if a message from outside the game has already created the key", () => {
			playMoving(
				[30],
				(lobby, world) => {
					leaveGift(lobby, world);
					same(lobby.attach().join().profile.data.coins, 35, "the coins");
				},
				{ attach: false },
			);
		});

		it("peek with at and restoreAt find no data for a time when the key held only messages", () => {
			for (const [importLegacy] of [[driver.importLegacy], [undefined]]) {
				playMoving(
					[30],
					(lobby, world) => {
						leaveGift(lobby, world);
						const at = world.cloudTime() + 60;
						world.wait(3700);
						lobby.attach();
						const { player } = lobby.join();
						lobby.server.leave(player);
						lobby.waitUntilFree();
						same(lobby.run(() => lobby.driver.peek(7, { at })).unwrap(), undefined, "what peek shows");
						const restored = lobby.run(() => lobby.driver.restoreAt(7, at));
						same(failureOf(restored).type, "not_found", "the error");
					},
					{ attach: false, driver: { importLegacy } },
				);
			}
		});

		it("gives `peek` and a lockless profile the old data before the first join", () => {
			playMoving([30], (lobby) => {
				same(lobby.run(() => lobby.driver.peek(7)).unwrap()?.coins, 30, "what peek shows");
				same(lobby.record(), undefined, "the record after a look");
				const shared = lobby.run(() => lobby.driver.lockless("Player_7")).unwrap();
				lobby.run(() => shared.increment("coins", 1));
				lobby.run(() => shared.save());
				same(lobby.coins(), 31, "what the lockless profile has stored");
			});
		});

		it("finds the user id in a custom key passed to load, and imports nothing for other keys", () => {
			const key = ({ UserId }: { readonly UserId: number }) => `slot${UserId}_1`;
			const twice = ({ UserId }: { readonly UserId: number }) => `${UserId}/Player_${UserId}`;
			playMoving([30], (lobby) => same(lobby.load("slot7_1").data.coins, 30, "the coins"), { driver: { key } });
			playMoving(
				[30],
				(lobby) => same(lobby.load("7/Player_7").data.coins, 30, "with a key that names the user twice"),
				{
					driver: { key: twice },
				},
			);
			playMoving([30], (lobby) => same(lobby.load("guild").data.coins, 0, "the guild's coins"), {
				driver: { key },
			});
		});

		for (const message of [
			"DataStoreService: DatastoreDeleted: The data store was deleted. API: GetAsync",
			"502: API Services rejected request with error. Reason: The data store is deleted.",
		]) {
			it(`gives a player the defaults if their old DataStore was deleted (${message.sub(1, 3)})`, () => {
				playMoving([30], (lobby, world) => {
					world.faults.add({ service: "DataStore", store: `${OLD}/7`, effect: "failBefore", message });
					same(lobby.join().profile.data.coins, 0, "the coins");
				});
			});
		}

		it("fails the load with invalid_record and creates no record if `convert` returns nil", () => {
			playMoving(
				[30],
				(lobby) => {
					const refused = lobby.tryLoad();
					same(failureOf(refused).type, "invalid_record", "the error");
					same(lobby.record(), undefined, "the record");
				},
				{ driver: { importLegacy: fromDataStore2<Coins>(OLD, () => undefined) } },
			);
		});
	});
};
