import { httpBackend } from "../../../src";
import { World } from "../../../kit/cloud/world";
import { must, near, same } from "../assertions";
import { Game, KEY, lockedRecord, play, playWith, recordOf, SETTLE_SECONDS, STORE } from "../game";

/** Makes all DataStore calls fail for `seconds`. */
function fail(world: World, seconds: number): void {
	const outage = world.faults.add({ service: "DataStore", effect: "failBefore" });
	world.after(seconds, () => outage.remove());
}

export = () => {
	describe("rule 2.4: a join while DataStores fail", () => {
		for (const seconds of [20, 60, 119]) {
			it(`gets in within 3 s of the end of an outage of ${seconds} s`, () =>
				play((lobby, world) => {
					world.store(STORE).set(KEY, recordOf(5));
					fail(world, seconds);
					const arrival = lobby.arrive(undefined, 200);
					same(arrival.profile?.data.coins, 5, "the coins");
					near(arrival.seconds, seconds + 1.5, 1.5, "the wait");
					same(lobby.server.kicks.size(), 0, "the kicks");
				}));
		}

		it("is kicked after two minutes", () =>
			play((lobby, world) => {
				fail(world, 1000);
				const { cause, seconds } = lobby.arrive(undefined, 200);
				same(cause?.type, "roblox", "the error");
				near(seconds, 120, 1, "the wait");
			}));

		it("outlasts 100 s in which every request hangs", () =>
			play((lobby, world) => {
				lobby.fault({ key: KEY, effect: "hang", until: world.now() + 100 });
				same(lobby.arrive(undefined, 200).profile?.active, true, "whether the profile is open");
			}));

		it("gets the unsaved changes of its previous server afterwards", () =>
			play((first, world) => {
				const second = new Game(world).attach();
				const { player, profile } = first.join();
				world.wait(SETTLE_SECONDS);
				fail(world, 90);
				first.set(profile, 5).unwrap();
				first.server.leave(player);
				same(second.arrive().profile?.data.coins, 5, "the coins");
			}));

		it("waits only 15 s more for a lock that is held afterwards", () =>
			play((lobby, world) => {
				world.store(STORE).set(KEY, lockedRecord(5));
				fail(world, 30);
				const { cause, seconds } = lobby.arrive();
				same(cause?.type, "profile_locked", "the error");
				near(seconds, 44, 2, "the wait");
			}));

		it("ends when its player leaves, and takes no lock afterwards", () =>
			play((lobby, world) => {
				fail(world, 60);
				const coming = lobby.coming();
				world.wait(40);
				lobby.server.leave(coming.player);
				same(coming.wait(1).cause?.type, "player_left", "the error");
				world.wait(100);
				same(lobby.lock(), undefined, "the lock");
			}));

		for (const lockWaitSeconds of [3, 15, 200]) {
			it(`is kicked after a lockWaitSeconds of ${lockWaitSeconds} that the game has set`, () =>
				playWith({ driver: { lockWaitSeconds } }, (lobby, world) => {
					fail(world, 1000);
					near(lobby.arrive(undefined, 400).seconds, lockWaitSeconds, 1, "the wait");
				}));
		}
	});

	it("driver.load fails after 15 s of failing DataStores", () =>
		play((lobby, world) => {
			fail(world, 1000);
			const since = world.now();
			must(!lobby.tryLoad().success, "the load has succeeded");
			near(world.now() - since, 15, 1, "the wait");
		}));

	it("a join over HTTP is kicked after 15 s of failures, to spare the server's request limit", () => {
		const backend = httpBackend({ url: "https://records.test" });
		playWith({ driver: { backend } }, (lobby, world) => {
			world.services.web.serve("https://records.test", () => ({ status: 503 }));
			const { cause, seconds } = lobby.arrive();
			same(cause?.type, "roblox", "the error");
			near(seconds, 15, 2, "the wait");
		});
	});
};
