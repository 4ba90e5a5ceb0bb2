import { Fault } from "../../../kit/cloud/faults";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { health } from "../../../src";
import { dataStoreBackend } from "../../../src/backend/dataStore";
import { Store, StoreClock } from "../../../src/backend/store";
import { create } from "../../../src/dropIn/profileStore";
import { Archive, ARCHIVE_STORE } from "../../../src/escrow/archive";
import { expectText, holds, must, same } from "../assertions";
import { Game, GameOptions, KEY, play, STORE } from "../game";

const DELETED = "DataStoreService: DatastoreDeleted: The data store was deleted. API: UpdateAsync";
const DENIALS = [DELETED, "DataStoreService: OperationNotAllowed: Operations are blocked.", "509: Not allowed"];
const ORDERED = "DataStoreService: OrderedWriteExperienceThrottled: The request was throttled by experience limits.";

const statusOf = ({ server }: Game) => health(server.platform).dataStores;
const warningsOf = ({ server }: Game) => server.warnings.filter((text) => holds(text, "[store_failing]"));

/** Yields until two minutes after the first failed request to `store`, and returns the only warning by then. */
function warningAfterFirstError(lobby: Game, store: string): string {
	const { world } = lobby;
	const firstError = () =>
		world.trace.calls.find((call) => call.store === store && call.fault !== undefined && call.at > 0);
	while (firstError() === undefined) world.wait(5);
	world.wait(firstError()!.at + 120 - world.now());
	same(warningsOf(lobby).size(), 1, "the number of warnings");
	return warningsOf(lobby)[0];
}

/** Starts a server with one player who earns a coin every 10 s. */
function startPlaying(world: World, driver: GameOptions["driver"] = {}): Game {
	const lobby = new Game(world, { driver }).attach();
	lobby.server.spawn(() => {
		const loaded = lobby.driver.waitForProfile(lobby.server.join(7));
		while (loaded.success && loaded.value.increment("coins", 1).success) world.wait(10);
	});
	return lobby;
}

const FAILURES: ReadonlyArray<readonly [how: string, Pick<Fault, "effect" | "durableOnly">]> = [
	["fails", { effect: "failBefore" }],
	["is throttled", { effect: "throttle" }],
	["hangs", { effect: "hang" }],
	["fails only for writes", { effect: "failBefore", durableOnly: true }],
];
const OWN_STORES = [
	["DataStore", "CKTails"],
	["DataStore", "CKServers"],
	["MemoryStore", "CKTails"],
] as const;

export = () => {
	describe("store_failing", () => {
		for (const [service, store] of OWN_STORES) {
			for (const [how, failure] of FAILURES) {
				it(`names the ${service} ${store} within two minutes if it ${how}`, () => {
					simulate({}, (world) => {
						world.faults.add({ service, store, ...failure });
						expectText(warningAfterFirstError(startPlaying(world), store), `${service} "${store}"`);
					});
				});
			}

			it(`names the ${service} ${store} if it begins to fail on a quiet server`, () => {
				play((lobby, world) => {
					const { profile } = lobby.join();
					world.wait(1000);
					world.faults.add({ service, store, effect: "failBefore" });
					lobby.earn(profile, 1);
					expectText(warningAfterFirstError(lobby, store), `"${store}"`, "other stores work");
				});
			});
		}

		it("names CKServers if its first error is that of a sweep's read", () => {
			play((lobby, world) => {
				world.faults.add({ service: "DataStore", store: "CKServers", effect: "failBefore", from: 5 });
				expectText(warningAfterFirstError(lobby, "CKServers"), '"CKServers"');
				same(world.trace.select({ store: "CKServers", since: 5 })[0].op, "GetSortedAsync", "the first request");
			});
		});

		it("tells a game whose ordered writes exceed its budget to make fewer [long]", () => {
			simulate({}, (world) => {
				const lobby = startPlaying(world);
				const scores = lobby.server.platform.dataStores.GetOrderedDataStore("Scores");
				const write = (): void => {
					lobby.server.task.delay(60 / 45, write);
					pcall(() => scores.SetAsync("best", 1));
				};
				lobby.server.spawn(write);
				world.waitUntil(() => !warningsOf(lobby).isEmpty(), 3000);
				expectText(warningsOf(lobby)[0], '"CKServers"', "budget of ordered writes");
			});
		});

		it("names a deleted store if the error has only its description", () => {
			play((lobby, world) => {
				lobby.fault({
					effect: "failBefore",
					message: "502: API Services rejected request with error. Reason: The data store is deleted.",
				});
				lobby.coming();
				world.wait(5);
				expectText(warningsOf(lobby)[0], "has been deleted");
			});
		});

		it("names a deleted store that a drop-in only reads", () => {
			play((lobby, world) => {
				const library = lobby.run(() => create(lobby.server.platform));
				for (const store of ["Viewed", "Listed"])
					world.faults.add({ service: "DataStore", store, effect: "failBefore", message: DELETED });
				lobby.start(() => library.New("Viewed", {}).GetAsync(KEY));
				lobby.start(() => library.New("Listed", {}).VersionQuery(KEY).NextAsync());
				world.wait(100);
				expectText(warningsOf(lobby).join(), '"Viewed" has been deleted', '"Listed" has been deleted');
				same(statusOf(lobby), "ok", "the status");
			});
		});

		it("names CKMarkers if only its writes fail", () => {
			play((lobby, world) => {
				const profiles = [lobby.join(7).profile, lobby.join(8).profile];
				world.faults.add({ service: "DataStore", store: "CKMarkers", effect: "failBefore", durableOnly: true });
				lobby.start(() => lobby.driver.transaction(profiles, (all) => all.map(() => ({ coins: 1 }))));
				expectText(warningAfterFirstError(lobby, "CKMarkers"), '"CKMarkers"');
			});
		});

		it("names CKAnswers if only its writes fail, although the next write is far away", () => {
			play((lobby, world) => {
				const { platform } = lobby.server;
				const backend = dataStoreBackend({ platform, store: ARCHIVE_STORE });
				const archive = new Archive(
					new Store(ARCHIVE_STORE, platform, backend, new StoreClock(platform.clock)),
				);
				world.faults.add({
					service: "DataStore",
					store: ARCHIVE_STORE,
					effect: "failBefore",
					durableOnly: true,
				});
				lobby.run(() => archive.keep(new Map([["request", 1]])));
				expectText(warningAfterFirstError(lobby, ARCHIVE_STORE), '"CKAnswers"');
			});
		});

		it("says at once to restore a deleted CKTails, and repeats that at most every five minutes", () => {
			simulate({}, (world) => {
				world.faults.add({ service: "DataStore", store: "CKTails", effect: "failBefore", message: DELETED });
				const lobby = startPlaying(world);
				world.wait(5);
				expectText(warningsOf(lobby)[0], '"CKTails" has been deleted', "Data Stores Manager");
				world.wait(590);
				same(warningsOf(lobby).size(), 2, "the number of warnings");
				same(statusOf(lobby), "ok", "the status");
			});
		});

		for (const service of ["DataStore", "MemoryStore"] as const) {
			for (const [how, failure] of FAILURES) {
				it(`is not logged if all of the ${service} service ${how} for ten minutes [long]`, () => {
					for (const from of [0, 400]) {
						simulate({}, (world) => {
							world.faults.add({ service, from, until: from + 600, ...failure });
							const lobby = startPlaying(world);
							world.wait(1500);
							same(warningsOf(lobby).join(), "", "the warnings");
						});
					}
				});
			}
		}

		it("is not logged while a whole service is slow [long]", () => {
			for (const service of ["DataStore", "MemoryStore"] as const) {
				for (const seconds of [0.8, 1.5, 3, 8, 20]) {
					simulate({}, (world) => {
						world.faults.add({ service, effect: "delay", seconds });
						const lobby = startPlaying(world, {
							logStore: service === "DataStore" ? "dataStore" : undefined,
						});
						world.wait(600);
						same(warningsOf(lobby).join(), "", `the warnings if the ${service} takes ${seconds} s`);
					});
				}
			}
		});

		it("is not logged while a share of all requests fails [long]", () => {
			for (const chance of [0.01, 0.1, 0.3, 0.5, 0.7, 0.9]) {
				simulate({}, (world) => {
					for (const service of ["DataStore", "MemoryStore"] as const)
						world.faults.add({ service, effect: "failBefore", chance });
					const lobby = startPlaying(world);
					world.wait(1800);
					same(warningsOf(lobby).join(), "", `the warnings at ${chance}`);
				});
			}
		});

		it("is not logged if one of Baton's stores fails for only 70 s", () => {
			simulate({}, (world) => {
				world.faults.add({ service: "DataStore", store: "CKTails", effect: "failBefore", until: 70 });
				const lobby = startPlaying(world);
				world.wait(400);
				same(warningsOf(lobby).join(), "", "the warnings");
			});
		});

		it("is not logged for a passing error of a key that is named like a deletion", () => {
			play((lobby) => {
				lobby.fault({ effect: "failBefore", count: 1 });
				lobby.load("DatastoreDeleted");
				same(warningsOf(lobby).join(), "", "the warnings");
			});
		});
	});

	describe("health().dataStores", () => {
		for (const message of DENIALS) {
			it(`is failing until the players' store works again after "${message.sub(1, 37)}"`, () => {
				play((lobby, world) => {
					const fault = lobby.fault({ effect: "failBefore", message });
					must(lobby.arrive().profile === undefined, "the load has succeeded");
					expectText(warningsOf(lobby)[0], `"${STORE}"`);
					world.wait(400);
					same(statusOf(lobby), "failing", "the status");
					fault.remove();
					lobby.join();
					same(statusOf(lobby), "ok", "the status afterwards");
				});
			});
		}

		it("is failing if only the saves of an open session are denied", () => {
			play((lobby) => {
				const { profile } = lobby.join();
				lobby.fault({ effect: "failBefore", durableOnly: true, message: DENIALS[1] });
				lobby.earn(profile, 1);
				lobby.save(profile);
				lobby.run(() => lobby.driver.peek("Other")).unwrap();
				same(statusOf(lobby), "failing", "the status");
			});
		});

		it("stays ok if only a read of the players' store is denied", () => {
			play((lobby) => {
				lobby.join();
				lobby.fault({ effect: "failBefore", count: 1, message: DENIALS[1] });
				lobby.run(() => lobby.driver.peek("Other"));
				same(statusOf(lobby), "ok", "the status");
			});
		});

		it("stays ok if the game peeks at a deleted store", () => {
			play((lobby, world) => {
				const old = lobby.another("Old");
				world.faults.add({ service: "DataStore", store: "Old", effect: "failBefore", message: DELETED });
				for (const _ of $range(1, 3)) old.run(() => old.driver.peek(KEY));
				same(statusOf(lobby), "ok", "the status");
				same(warningsOf(lobby).size(), 1, "the number of warnings");
			});
		});

		const ORDERED_TROUBLE: ReadonlyArray<readonly [string, (lobby: Game) => void]> = [
			[
				"the experience's ordered write budget is used up",
				({ world }) =>
					world.faults.add({ service: "DataStore", op: "SetAsync", effect: "failBefore", message: ORDERED }),
			],
			[
				"the game uses up the server's ordered write budget",
				({ server }) => {
					const scores = server.platform.dataStores.GetOrderedDataStore("Scores");
					const write = (): void => {
						server.task.delay(1, write);
						pcall(() => scores.SetAsync("best", 1));
					};
					server.spawn(write);
				},
			],
			[
				"CKServers is deleted",
				({ world }) =>
					world.faults.add({
						service: "DataStore",
						store: "CKServers",
						effect: "failBefore",
						message: DELETED,
					}),
			],
		];
		for (const [trouble, begin] of ORDERED_TROUBLE) {
			it(`stays ok if ${trouble}, and still shows an outage [long]`, () => {
				simulate({}, (world) => {
					const lobby = startPlaying(world);
					begin(lobby);
					while (world.now() < 1500) {
						world.wait(5);
						same(statusOf(lobby), "ok", `the status at ${world.now()} s`);
					}
					expectText(warningsOf(lobby)[0], 'the OrderedDataStore "CKServers"', 'in store "CKServers"');
					world.faults.add({ service: "DataStore", effect: "failBefore" });
					lobby.start(() => lobby.driver.get(7)!.save());
					world.waitUntil(() => statusOf(lobby) === "failing", 10);
				});
			});
		}
	});

	it("rule T5.7: a deleted CKTails frees no lock, and the logged changes return with it [long]", () => {
		play((lobby, world) => {
			lobby.earn(lobby.join().profile, 5);
			world.wait(10);
			lobby.server.crash();
			const fault = world.faults.add({
				service: "DataStore",
				store: "CKTails",
				effect: "failBefore",
				message: DELETED,
			});
			const other = new Game(world).attach();
			world.wait(1800);
			must(other.arrive().profile === undefined, "the lock was taken");
			fault.remove();
			same(other.joinUntilIn().profile.data.coins, 5, "the coins");
		});
	});
};
