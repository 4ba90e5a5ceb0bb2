import { DataDriver } from "../../../src/driver/dataDriver";
import { serverState } from "../../../src/driver/serverState";
import { ShutdownOrder } from "../../../kit/cloud/server";
import { World } from "../../../kit/cloud/world";
import { expectText, failureOf, holds } from "../assertions";
import { Coins, Game, lockedRecord, play, playWith, STORE } from "../game";

const ORDERS: ReadonlyArray<ShutdownOrder> = ["removingFirst", "closeFirst", "closeOnly", "interleaved"];

/** Closes the server; returns the seconds it took. */
function close(lobby: Game, order: ShutdownOrder = "closeFirst"): number {
	const since = lobby.world.now();
	lobby.server.shutdown({ order });
	return lobby.world.now() - since;
}

/** Lets players 1 to `count` in, each with 100 unsaved coins more than the user id. */
function fill(lobby: Game, count: number): void {
	for (let user = 1; user <= count; user++) lobby.set(lobby.join(user).profile, 100 + user);
}

/** Throws unless all of these players' coins are stored and their records free. */
function expectSaved(lobby: Game, count: number, except = 0): void {
	for (let user = 1; user <= count; user++) {
		if (user === except) continue;
		const key = `Player_${user}`;
		if (lobby.coins(key) !== 100 + user) error(`${key} holds ${lobby.coins(key)} coins`, 2);
		if (lobby.lock(key) !== undefined) error(`${key} is locked`, 2);
	}
}

function tries(world: World, key: string, since: number): number {
	return world.trace.count({ op: "UpdateAsync", key, since });
}

/** What a game hears on a server that has begun to close, where it goes on starting as if nothing were. */
function startLate(lobby: Game, makeDriver: () => DataDriver<Coins>): void {
	const { server, world } = lobby;
	const player = server.join(7);
	world.wait(1);
	const heard = new Array<string>();
	let name: string | undefined;
	// The server has to live on for as long as the game starts.
	server.platform.bindToClose(() => server.platform.task.wait(10));
	// By then the shutdown has stopped waiting for the player to leave.
	world.after(2, () =>
		server.spawn(() => {
			const driver = makeDriver();
			name = driver.name;
			driver.attach();
			heard.push(failureOf(driver.waitForProfile(player)).type);
			heard.push(failureOf(driver.load("a")).type);
			heard.push(failureOf(driver.lockless("b")).type);
			heard.push(tostring(driver.profileOf(player)));
		}),
	);
	server.shutdown({ order: "closeOnly" });
	world.wait(30);
	const told = heard.join();
	if (told !== "profile_closed, profile_closed, profile_closed, nil") error(`it heard ${told}`, 2);
	if (server.kicks.size() > 0) error("a player was kicked", 2);
	if (world.trace.count({ service: "DataStore", store: name }) > 0) error("its store was asked", 2);
}

export = () => {
	describe("a driver first used during a shutdown returns profile_closed instead of throwing", () => {
		it("and warns with created_at_shutdown if it is too late for BindToClose", () => {
			playWith({ attach: false }, (lobby) => {
				startLate(lobby, () => lobby.driver);
				expectText(lobby.server.warnings.join("; "), "[created_at_shutdown]");
				expect(lobby.server.warnings.size()).to.equal(1);
			});
		});

		it("if its first call is lockless or load instead of attach", () => {
			for (const first of ["lockless", "load"] as const) {
				playWith({ attach: false }, (lobby, world) => {
					const { server, driver } = lobby;
					let heard: string | undefined;
					server.platform.bindToClose(() => {
						heard = failureOf(driver[first]("a")).type;
					});
					server.shutdown({ order: "closeOnly" });
					expect(heard).to.equal("profile_closed");
					expect(world.trace.count({ service: "DataStore" })).to.equal(0);
				});
			}
		});

		it("if the shutdown has closed it before attach", () => {
			play((lobby) => {
				const other = lobby.server.run(() => lobby.newDriver({ name: "Other" }));
				startLate(lobby, () => other);
			});
		});

		it("if it is also created during the shutdown", () => {
			play((lobby) => startLate(lobby, () => lobby.newDriver({ name: "Other" })));
		});
	});

	describe("a shutdown waits until every profile is saved", () => {
		for (const order of ORDERS) {
			for (const deferredSignals of [false, true]) {
				it(`${order}: everything is saved and released, in parallel (deferred signals: ${deferredSignals})`, () => {
					playWith({ switches: { deferredSignals } }, (lobby) => {
						fill(lobby, 12);
						expect(close(lobby, order) < 2).to.equal(true);
						expectSaved(lobby, 12);
					});
				});
			}

			it(`${order}: profiles that are still loading, saving or releasing end up saved and unlocked`, () => {
				play((lobby, world) => {
					fill(lobby, 4);
					const slow = lobby.fault({ op: "UpdateAsync", effect: "delay", seconds: 3 });
					// 1 is saving older data, 2 is releasing, 5 is loading, 6 waits for another server's lock.
					const first = lobby.driver.get("Player_1")!;
					lobby.server.spawn(() => first.save());
					lobby.server.leave(lobby.server.players()[1]);
					lobby.server.join(5);
					world.store(STORE).set("Player_6", lockedRecord(3));
					slow.remove();
					lobby.server.join(6);
					world.wait(0.5);
					lobby.set(first, 101);
					const took = close(lobby, order);
					expect(took < 5).to.equal(true);
					expectSaved(lobby, 4);
					expect(lobby.lock("Player_5")).to.equal(undefined);
					expect(lobby.lock("Player_6")?.JobId).to.equal("elsewhere");
				});
			});

			it(`${order}: a failed release that is waiting for its next retry is retried immediately`, () => {
				play((lobby, world) => {
					fill(lobby, 2);
					const outage = lobby.fault({ key: "Player_1", effect: "failBefore" });
					lobby.server.leave(lobby.server.players()[0]);
					world.wait(20);
					outage.remove();
					expect(close(lobby, order) < 2).to.equal(true);
					expectSaved(lobby, 2);
				});
			});
		}

		it("an unattached driver's profile without a player is saved and released too", () => {
			playWith({ attach: false }, (lobby) => {
				const profile = lobby.load("guild");
				lobby.set(profile, 5);
				close(lobby);
				expect(lobby.coins("guild")).to.equal(5);
				expect(lobby.lock("guild")).to.equal(undefined);
			});
		});

		it("100 players are saved within 28 s despite the request budget", () => {
			for (const order of ["removingFirst", "closeOnly"] as const) {
				play((lobby, world) => {
					for (let user = 1; user <= 100; user++) lobby.server.join(user);
					world.waitUntil(() => lobby.ready.size() === 100, 60);
					// The joins have used up what a young server has; a minute later it has its share again.
					world.wait(60);
					for (const { player, profile } of lobby.ready) lobby.set(profile, 100 + player.UserId);
					expect(close(lobby, order) < 28).to.equal(true);
					expectSaved(lobby, 100);
				});
			}
		});
	});

	describe("a shutdown ends as soon as its work is done, even after failed loads", () => {
		it("an empty server closes within about 0.05 s", () => {
			play((lobby) => {
				expect(close(lobby) < 0.05 + 0.1).to.equal(true);
			});
		});

		it("after failed loads and driver.close, it takes under 0.2 s and makes only two cleanup requests", () => {
			play((lobby, world) => {
				world.store(STORE).set("Player_1", "no record");
				world.store(STORE).set("Player_2", lockedRecord(1));
				const one = lobby.server.join(1);
				const two = lobby.server.join(2);
				failureOf(lobby.wait(one));
				failureOf(lobby.wait(two));
				fill(lobby, 0);
				lobby.join(3);
				expect(lobby.run(() => lobby.driver.close()).success).to.equal(true);
				const calls = world.trace.count({ service: "DataStore" });
				expect(close(lobby) < 0.2).to.equal(true);
				expect(world.trace.count({ service: "DataStore" })).to.equal(calls + 2);
			});
		});

		it("ten unchanged profiles are released within 0.3 s", () => {
			play((lobby) => {
				for (let user = 1; user <= 10; user++) lobby.join(user);
				expect(close(lobby) < 0.3).to.equal(true);
			});
		});
	});

	describe("driver.close", () => {
		it("releases each profile only once if it is called repeatedly, concurrently or during a shutdown", () => {
			play((lobby, world) => {
				fill(lobby, 3);
				let done = 0;
				for (let index = 0; index < 2; index++) {
					lobby.server.spawn(() => {
						if (lobby.driver.close().success) done += 1;
					});
				}
				world.wait(1);
				expect(done).to.equal(2);
				expect(lobby.run(() => lobby.driver.close()).success).to.equal(true);
				lobby.server.spawn(() => lobby.driver.close());
				close(lobby);
				expectSaved(lobby, 3);
				for (let user = 1; user <= 3; user++) {
					expect(world.trace.durableWrites({ key: `Player_${user}` })).to.equal(2);
				}
			});
		});

		it("makes later loads and joins return profile_closed, and later updates return released", () => {
			play((lobby, world) => {
				const { profile } = lobby.join(1);
				lobby.run(() => lobby.driver.close()).unwrap();
				expect(failureOf(lobby.tryLoad("k")).type).to.equal("profile_closed");
				const late = lobby.server.join(2);
				expect(failureOf(lobby.wait(late)).type).to.equal("profile_closed");
				expect(failureOf(lobby.set(profile, 3)).type).to.equal("released");
				world.wait(30);
				expect(lobby.record("Player_2")).to.equal(undefined);
				expect(lobby.release(profile).success).to.equal(true);
			});
		});
	});

	describe("failing saves at shutdown are retried with backoff, within the 30 s limit", () => {
		for (const seconds of [3, 12, 22]) {
			it(`an outage of ${seconds} s loses nothing, and costs at most ten attempts per profile`, () => {
				play((lobby, world) => {
					fill(lobby, 5);
					const since = world.now();
					const outage = lobby.fault({ effect: "failBefore" });
					world.after(seconds, () => outage.remove());
					const took = close(lobby);
					expect(took < seconds + 5).to.equal(true);
					expectSaved(lobby, 5);
					for (let user = 1; user <= 5; user++) {
						const count = tries(world, `Player_${user}`, since);
						expect(count >= 3 && count <= 10).to.equal(true);
					}
				});
			});
		}

		it("if the outage lasts all 30 s, a warning lists the unsaved keys and the records keep their last save", () => {
			play((lobby, world) => {
				fill(lobby, 3);
				lobby.fault({ effect: "failBefore" });
				const since = world.now();
				const took = close(lobby);
				expect(took <= 30.1).to.equal(true);
				const text = lobby.server.warnings.join("\n");
				expectText(text, "Player_1", "Player_2", "Player_3", STORE);
				for (let user = 1; user <= 3; user++) {
					expect(lobby.coins(`Player_${user}`)).to.equal(0);
					const count = tries(world, `Player_${user}`, since);
					expect(count >= 6 && count <= 11).to.equal(true);
				}
			});
		});

		it("a driver that finishes one frame after the 28 s deadline still has time to report unsaved profiles", () => {
			play((lobby) => {
				let told = false;
				const slow = (deadline: number): boolean => {
					const { task: taskLibrary, clock } = lobby.server.platform;
					taskLibrary.wait(deadline - clock());
					taskLibrary.wait();
					told = true;
					return false;
				};
				serverState(lobby.server.platform).enter("Slow", slow);
				const took = close(lobby);
				expect(told).to.equal(true);
				expect(took < 30).to.equal(true);
			});
		});

		it("driver.close returns an error that lists only the keys that it could not save", () => {
			play((lobby) => {
				fill(lobby, 2);
				lobby.fault({ key: "Player_2", effect: "failBefore" });
				const cause = failureOf(lobby.run(() => lobby.driver.close()));
				expect(cause.type).to.equal("roblox");
				expectText(cause.message, "Player_2", STORE);
				expect(holds(cause.message, "Player_1")).to.equal(false);
			});
		});
	});

	describe("one failure at shutdown does not delay or lose other saves", () => {
		for (const effect of ["failBefore", "hang", "loseAnswer"] as const) {
			for (const order of ORDERS) {
				it(`if one profile's requests have the fault ${effect}, the others are saved within 1.5 s (${order})`, () => {
					play((lobby, world) => {
						fill(lobby, 6);
						lobby.fault({ key: "Player_3", effect });
						let quick = false;
						world.after(1.5, () => {
							expectSaved(lobby, 6, 3);
							quick = true;
						});
						const took = close(lobby, order);
						expect(took <= 30.1).to.equal(true);
						world.wait(2);
						expect(quick).to.equal(true);
						if (effect === "loseAnswer") expectSaved(lobby, 6);
					});
				});
			}
		}

		it("while one load hangs, other profiles are saved and a failed load's lock is released within 2 s", () => {
			playWith({ driver: { check: (value) => (value as Coins).coins >= 0 } }, (lobby, world) => {
				world.store(STORE).set("Player_1", { Data: { coins: -1 }, Meta: { Turn: 1, Migrations: [] } });
				const outage = lobby.fault({ key: "Player_1", nth: 2, effect: "failBefore" });
				failureOf(lobby.wait(lobby.server.join(1)));
				lobby.set(lobby.join(2).profile, 102);
				// The unlock of Player_1 has used up its quick retries by now.
				world.wait(20);
				lobby.fault({ key: "Player_9", effect: "hang" });
				lobby.server.join(9);
				world.wait(0);
				outage.remove();
				let freed = false;
				world.after(2, () => {
					freed = lobby.lock("Player_1") === undefined;
				});
				close(lobby);
				expect(freed).to.equal(true);
				expect(lobby.coins("Player_2")).to.equal(102);
			});
		});

		it("one driver that cannot save holds up no other driver of the server", () => {
			play((lobby, world) => {
				const other = lobby.another("Other").attach();
				fill(lobby, 2);
				lobby.set(other.load("k"), 7);
				lobby.fault({ effect: "failBefore" });
				let stored: number | undefined;
				world.after(1, () => (stored = other.coins("k")));
				close(lobby);
				expect(stored).to.equal(7);
			});
		});
	});

	describe("the game can edit a profile before its final save", () => {
		it("onReleasing runs on shutdown once, may update, and one that throws or yields holds up nothing", () => {
			for (const order of ORDERS) {
				play((lobby) => {
					fill(lobby, 3);
					let calls = 0;
					for (const { player, profile } of lobby.ready) {
						profile.onReleasing(() => {
							calls += 1;
							profile.update((data) => ({ coins: data.coins + 1000 }));
							if (player.UserId === 1) error("spec: a handler that throws");
							if (player.UserId === 2) coroutine.yield();
						});
					}
					expect(close(lobby, order) < 2).to.equal(true);
					expect(calls).to.equal(3);
					for (let user = 1; user <= 3; user++) {
						expect(lobby.coins(`Player_${user}`)).to.equal(1100 + user);
					}
				});
			}
		});
	});
};
