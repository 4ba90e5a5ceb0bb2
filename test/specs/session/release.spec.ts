import { Profile } from "../../../src/session/profile";
import { World } from "../../../kit/cloud/world";
import { failureOf, holds, must, same } from "../assertions";
import { Coins, Game, KEY, play, playWith } from "../game";

/** Ways by which a profile is released. */
const WAYS = ["leave", "shutdown", "release", "close"] as const;

function finish(world: World, lobby: Game, player: Player, profile: Profile<Coins>, way: (typeof WAYS)[number]): void {
	if (way === "leave") lobby.server.leave(player);
	if (way === "release") lobby.release(profile);
	if (way === "close") lobby.run(() => lobby.driver.close());
	if (way === "shutdown") lobby.server.shutdown({ order: "closeFirst" });
	world.wait(1);
}

function warned(lobby: Game, part: string): number {
	return lobby.server.warnings.filter((text) => holds(text, part)).size();
}

export = () => {
	describe("profile.onReleasing lets the game edit before the final save", () => {
		for (const way of WAYS) {
			it(`handlers run once and in order on ${way}, and the final save includes their edits`, () => {
				play((lobby, world) => {
					const { player, profile } = lobby.join();
					const order = new Array<number>();
					lobby.run(() => {
						for (const nth of [1, 2]) {
							profile.onReleasing((given) => {
								order.push(nth);
								must(given.active, "the profile is not active in the hook");
								given.update((data) => ({ ...data, coins: data.coins * 10 + nth })).unwrap();
							});
						}
					});
					const since = world.now();
					finish(world, lobby, player, profile, way);
					same(order.join(), "1, 2", "the order");
					same(lobby.coins(), 12, "stored");
					same(lobby.writes({ key: KEY, since }), 1, "writes");
					must(lobby.lock() === undefined, "a lock was left");
					must(!profile.active, "the profile is active");
				});
			});

			it(`a handler that throws or yields on ${way} causes a warning, and the release continues`, () => {
				play((lobby, world) => {
					const { player, profile } = lobby.join();
					let wentOn = false;
					lobby.run(() => {
						profile.onReleasing(() => error("oops"));
						profile.onReleasing(() => {
							profile.update((data) => ({ ...data, coins: data.coins + 1 })).unwrap();
							lobby.server.platform.task.wait(0.1);
							wentOn = true;
						});
						profile.onReleasing(() =>
							profile.update((data) => ({ ...data, coins: data.coins + 1 })).unwrap(),
						);
					});
					finish(world, lobby, player, profile, way);
					same(lobby.coins(), 2, "stored");
					must(lobby.lock() === undefined, "a lock was left");
					must(!wentOn, "the hook went on after it yielded");
					same(warned(lobby, "oops"), 1, "reports of the error");
					same(warned(lobby, "yielded"), 1, "reports of the yield");
				});
			});
		}

		it("later handlers' edits are saved even if an earlier handler calls release or save", () => {
			playWith({ attach: false }, (lobby) => {
				const profile = lobby.load();
				lobby.run(() => {
					profile.onReleasing(() => profile.release());
					profile.onReleasing(() => profile.save());
					profile.onReleasing(() => profile.update((data) => ({ ...data, coins: 5 })).unwrap());
				});
				lobby.earn(profile, 1).unwrap();
				lobby.release(profile).unwrap();
				same(lobby.coins(), 5, "stored");
				must(lobby.lock() === undefined, "a lock was left");
			});
		});

		it("a disconnected handler does not run, and none runs after the lock is lost", () => {
			playWith({ attach: false }, (lobby, world) => {
				const thief = new Game(world);
				const profile = lobby.load();
				let ran = 0;
				lobby.run(() => {
					const off = profile.onReleasing(() => (ran += 1));
					profile.onReleasing(() => (ran += 10));
					off();
				});
				lobby.release(profile).unwrap();
				same(ran, 10, "hooks");
				const again = lobby.load();
				lobby.run(() => again.onReleasing(() => (ran += 100)));
				world.store("PlayerData").remove(KEY);
				thief.load();
				lobby.earn(again, 1).unwrap();
				lobby.save(again);
				same(failureOf(lobby.release(again)).type, "lock_lost", "the error");
				same(ran, 10, "hooks after the loss");
			});
		});

		it("handlers run only once for a release that is retried, and their edits are saved", () => {
			playWith({ attach: false }, (lobby, world) => {
				const profile = lobby.load();
				let ran = 0;
				lobby.run(() =>
					profile.onReleasing((given) => {
						ran += 1;
						given.update((data) => ({ ...data, coins: 7 })).unwrap();
					}),
				);
				const outage = lobby.fault({ effect: "failBefore" });
				same(failureOf(lobby.release(profile)).type, "roblox", "the first answer");
				const second = lobby.start(() => profile.release());
				world.wait(1);
				outage.remove();
				world.wait(31);
				must(second.answer?.success === true, "the second release failed");
				same(ran, 1, "hooks");
				same(lobby.coins(), 7, "stored");
			});
		});
	});

	describe("releasing a profile", () => {
		it("makes update and save return released immediately, and keeps the data readable", () => {
			playWith({ attach: false }, (lobby, world) => {
				const profile = lobby.load();
				lobby.earn(profile, 3).unwrap();
				const outage = lobby.fault({ effect: "failBefore" });
				const release = lobby.start(() => profile.release());
				for (const when of ["while it waits for its last save", "later"]) {
					same(failureOf(lobby.earn(profile, 1)).type, "released", `update ${when}`);
					same(failureOf(lobby.save(profile)).type, "released", `save ${when}`);
					must(!profile.active, `it is active ${when}`);
					same(profile.data.coins, 3, `coins ${when}`);
					outage.remove();
					world.wait(5);
				}
				must(release.answer?.success === true, "the release failed");
				same(lobby.coins(), 3, "stored");
			});
		});

		it("inside an update saves that update only if it returns success", () => {
			playWith({ attach: false }, (lobby, world) => {
				const profile = lobby.load();
				const updated = lobby.run(() =>
					profile.update((data) => {
						lobby.server.spawn(() => profile.release());
						return { ...data, coins: 9 };
					}),
				);
				world.wait(2);
				same(lobby.coins(), updated.success ? 9 : 0, "stored, as against the answer");
				must(lobby.lock() === undefined, "a lock was left");
			});
		});

		it("several times, concurrently or afterwards, writes once and fires onReleased once", () => {
			playWith({ attach: false }, (lobby, world) => {
				const profile = lobby.load();
				let released = 0;
				lobby.run(() => profile.onReleased.connect(() => (released += 1)));
				const since = world.now();
				const releases = [1, 2, 3].map(() => lobby.start(() => profile.release()));
				world.wait(1);
				for (const release of releases) must(release.answer?.success === true, "a release failed");
				lobby.release(profile).unwrap();
				same(lobby.writes({ key: KEY, since }), 1, "writes");
				same(released, 1, "onReleased");
			});
		});

		it("sets ReleasedToken, and keeps Turn and the key's user id", () => {
			play((lobby, world) => {
				const { player } = lobby.join();
				const token = lobby.lock()!.Token;
				lobby.server.leave(player);
				world.wait(1);
				same(lobby.record()!.Meta.ReleasedToken, token, "ReleasedToken");
				same(lobby.record()!.Meta.Turn, 1, "Turn");
				same(world.store("PlayerData").info(KEY)!.userIds[0], 7, "user id");
			});
		});

		it("returns unknown_outcome if the response is lost and another server has since locked the record", () => {
			playWith({ attach: false }, (lobby, world) => {
				const other = new Game(world);
				const profile = lobby.load();
				lobby.earn(profile, 1).unwrap();
				lobby.fault({ effect: "loseAnswer", count: 1 });
				const release = lobby.start(() => profile.release());
				world.wait(0.3);
				const theirs = other.load();
				same(theirs.data.coins, 1, "what the other server loads");
				world.wait(5);
				same(failureOf(release.answer!).type, "unknown_outcome", "the answer");
				must(theirs.active && lobby.coins() === 1, "the other session was touched");
			});
		});
	});

	describe("a session's DataStore requests", () => {
		it("a join, ten minutes of play and a leave take one write each, and idling only renews the lock [long]", () => {
			playWith({ profile: "live" }, (lobby, world) => {
				const { player, profile } = lobby.join();
				same(world.trace.count({ store: lobby.driver.name }), 1, "calls of the join");
				same(lobby.writes(), 1, "writes of the join");

				let since = world.now();
				lobby.server.spawn(() => {
					for (let i = 0; i < 600; i++) {
						profile.update((data) => ({ ...data, coins: data.coins + 1 })).unwrap();
						lobby.server.platform.task.wait(1);
					}
				});
				world.wait(600);
				// Tails 3.4: what is played is in MemoryStore, so that the record need not be written often.
				same(lobby.writes({ since }), 1, "writes of ten minutes of playing");

				world.wait(61);
				since = world.now();
				world.wait(600);
				const renewals = math.ceil(600 / 400);
				must(lobby.writes({ since }) <= renewals, "an idle minute writes more than the refresh");
				same(world.trace.count({ store: lobby.driver.name, since }), lobby.writes({ since }), "idle calls");

				since = world.now();
				lobby.server.leave(player);
				world.wait(300);
				same(world.trace.count({ store: lobby.driver.name, since }), 1, "calls of the leave");
				same(lobby.writes({ since }), 1, "writes of the leave");
				same(world.trace.removes(), 0, "removes");
			});
		});

		it("each join and leave without changes takes two writes in total", () => {
			play((lobby, world) => {
				for (let i = 0; i < 3; i++) {
					const since = world.now();
					const { player } = lobby.join();
					lobby.server.leave(player);
					world.wait(2);
					same(lobby.writes({ since }), 2, `writes of stay ${i + 1}`);
					same(world.trace.count({ store: lobby.driver.name, since }), 2, `calls of stay ${i + 1}`);
				}
			});
		});
	});
};
