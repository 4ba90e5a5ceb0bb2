import { World } from "../../../kit/cloud/world";
import { failureOf } from "../assertions";
import { CACHE_SECONDS, Game, KEY, play, playWith, STORE } from "../game";

/** The record is free, holds `coins`, and nobody was kicked. */
function settled(lobby: Game, coins: number): void {
	lobby.waitUntilFree(KEY);
	if (lobby.coins(KEY) !== coins) error(`stored are ${lobby.coins(KEY)} coins, not ${coins}`, 2);
	if (lobby.server.kicks.size() > 0) error(`kicked: ${lobby.server.kicks[0].message}`, 2);
}

function failing(world: World): { remove(): void } {
	return world.faults.add({ service: "DataStore", op: "UpdateAsync", key: KEY, effect: "failBefore" });
}

export = () => {
	it("if a rejoin cancels a release, that release and an immediate manual load return already_loaded", () => {
		play((lobby, world) => {
			const { player, profile } = lobby.join();
			const fault = failing(world);
			lobby.server.leave(player);
			const other = lobby.start(() => {
				const released = profile.release();
				return [released, lobby.driver.load(KEY)] as const;
			});
			world.wait(1);
			fault.remove();
			expect(lobby.arrive(undefined, 20).profile).to.equal(profile);
			expect(profile.active).to.equal(true);
			const [released, loaded] = other.answer!;
			expect(failureOf(released).type).to.equal("already_loaded");
			expect(failureOf(loaded).type).to.equal("already_loaded");
		});
	});

	describe("rule 2.6: a session belongs to a Player instance", () => {
		it("a rejoin just before the old instance's PlayerRemoving gets what its handler saves", () => {
			play((lobby, world) => {
				const old = lobby.join(7);
				const { PlayerRemoving } = lobby.server.platform.players;
				lobby.run(() => PlayerRemoving.Connect((player) => lobby.driver.profileOf(player)?.set("coins", 5)));
				const coming = lobby.coming(7);
				world.wait(1);
				lobby.server.leave(old.player);
				expect(coming.wait().profile?.data.coins).to.equal(5);
			});
		});

		it("a rejoin that waits for the old instance's PlayerRemoving gets its profile after a freeze", () => {
			play((lobby, world) => {
				const old = lobby.join(7);
				const coming = lobby.coming(7);
				world.wait(1);
				lobby.server.pause();
				lobby.server.leave(old.player);
				world.wait(40);
				lobby.server.resume();
				expect(coming.wait().profile).to.be.ok();
			});
		});

		it("a rejoin long before the old instance's PlayerRemoving releases its profile, and loads all its data", () => {
			play((lobby, world) => {
				const old = lobby.join(7);
				lobby.set(old.profile, 5);
				const player = lobby.server.join(7);
				const profile = lobby.profile(player);
				expect(old.profile.active).to.equal(false);
				expect(profile.data.coins).to.equal(5);
				expect(profile.player).to.equal(player);
				expect(lobby.profile(player)).to.equal(profile);
				const waited = lobby.wait(old.player);
				expect(waited.success ? "ready" : waited.error.type).to.equal("released");
				lobby.server.leave(old.player);
				world.wait(5);
				expect(profile.active).to.equal(true);
				expect(lobby.driver.profileOf(player)).to.equal(profile);
				expect(lobby.driver.profileOf(old.player)).to.equal(undefined);
				lobby.set(profile, 6);
				lobby.server.leave(player);
				settled(lobby, 6);
				expect(world.trace.durableWrites({ key: KEY })).to.equal(4);
			});
		});

		it("the newest instance gets the profile if it is awaited before an older one's PlayerAdded", () => {
			playWith({ switches: { deferredSignals: true } }, (lobby, world) => {
				const old = lobby.server.join(7);
				const player = lobby.server.join(7);
				lobby.server.spawn(() => lobby.driver.waitForProfile(player));
				world.wait(5);
				const profile = lobby.driver.profileOf(player)!;
				lobby.set(profile, 5);
				expect(lobby.ready.size()).to.equal(1);
				expect(lobby.wait(old).success).to.equal(false);
				lobby.server.leave(old);
				world.wait(5);
				expect(lobby.driver.profileOf(player)).to.equal(profile);
				lobby.server.leave(player);
				settled(lobby, 5);
			});
		});

		it("the newest instance gets the profile if both are awaited before either PlayerAdded", () => {
			playWith({ switches: { deferredSignals: true } }, (lobby, world) => {
				const old = lobby.server.join(7);
				const player = lobby.server.join(7);
				lobby.server.spawn(() => lobby.driver.waitForProfile(player));
				lobby.server.spawn(() => lobby.driver.waitForProfile(old));
				world.wait(5);
				expect(lobby.driver.profileOf(old)).to.equal(undefined);
				lobby.set(lobby.driver.profileOf(player)!, 5);
				lobby.server.leave(old);
				lobby.server.leave(player);
				settled(lobby, 5);
			});
		});

		it("an older instance's late PlayerAdded starts no load, even if the newest one's load has failed", () => {
			const options = { switches: { deferredSignals: true }, driver: { key: () => "" } };
			playWith(options, (lobby, world) => {
				lobby.server.join(7);
				const player = lobby.server.join(7);
				lobby.server.spawn(() => lobby.driver.waitForProfile(player));
				world.wait(5);
				expect(lobby.failed.size()).to.equal(1);
				expect(lobby.failed[0].player).to.equal(player);
			});
		});

		it("waitForProfile returns released if a manual load has resumed the player's profile", () => {
			play((lobby, world) => {
				const { player, profile } = lobby.join(7);
				lobby.set(profile, 5);
				const outage = failing(world);
				lobby.server.spawn(() => profile.release());
				world.wait(1);
				outage.remove();
				expect(lobby.load(KEY)).to.equal(profile);
				const waited = lobby.wait(player);
				expect(waited.success ? "ready" : waited.error.type).to.equal("released");
				expect(lobby.driver.profileOf(player)).to.equal(undefined);
			});
		});

		it("with three instances of one user, the profile is released only when the newest leaves", () => {
			play((lobby, world) => {
				const first = lobby.join(7);
				const second = lobby.join(7);
				const third = lobby.join(7);
				lobby.set(third.profile, 9);
				lobby.server.leave(second.player);
				lobby.server.leave(first.player);
				world.wait(3);
				expect(third.profile.active).to.equal(true);
				lobby.server.leave(third.player);
				settled(lobby, 9);
			});
		});

		it("a rejoin during the final save waits for it and loads its data, with no extra write", () => {
			play((lobby, world) => {
				const old = lobby.join(7);
				lobby.set(old.profile, 5);
				const slow = lobby.fault({ op: "UpdateAsync", effect: "delay", seconds: 2 });
				lobby.server.leave(old.player);
				world.wait(0.5);
				slow.remove();
				const { profile, player } = lobby.join(7);
				expect(profile === old.profile).to.equal(false);
				expect(profile.data.coins).to.equal(5);
				lobby.server.leave(player);
				settled(lobby, 5);
				expect(world.trace.durableWrites({ key: KEY })).to.equal(4);
			});
		});

		it("rule 4.1: a rejoin skips the retry delay of a failed final save, and gets the latest data", () => {
			play((lobby, world) => {
				const old = lobby.join(7);
				lobby.set(old.profile, 5);
				const outage = failing(world);
				lobby.server.leave(old.player);
				// Tries at 0, 1, 3, 7 and 15 s; from then on every 30 s.
				world.wait(20);
				outage.remove();
				expect(lobby.coins(KEY)).to.equal(0);
				const since = world.now();
				const { profile } = lobby.join(7);
				expect(world.now() - since < 2).to.equal(true);
				expect(profile.data.coins).to.equal(5);
			});
		});

		it("a rejoin after a failed final save keeps the unsaved data, which is saved after the outage", () => {
			play((lobby, world) => {
				const old = lobby.join(7);
				lobby.set(old.profile, 5);
				world.wait(CACHE_SECONDS);
				const outage = failing(world);
				lobby.server.leave(old.player);
				world.wait(2);
				const since = world.now();
				const { profile } = lobby.join(7);
				expect(world.now() - since < 0.3).to.equal(true);
				expect(profile).to.equal(old.profile);
				expect(profile.active).to.equal(true);
				expect(profile.data.coins).to.equal(5);
				outage.remove();
				world.wait(35);
				expect(lobby.coins(KEY)).to.equal(5);
				expect(lobby.server.kicks.size()).to.equal(0);
			});
		});
	});

	describe("each join has its own load, even for the same user", () => {
		for (const oldLeaves of ["before", "after", "never"] as const) {
			it(`a rejoin during the old instance's load gets the profile (old PlayerRemoving: ${oldLeaves})`, () => {
				play((lobby, world) => {
					const slow = lobby.fault({ effect: "delay", seconds: 3 });
					const old = lobby.server.join(7);
					let oldAnswer: string | undefined;
					lobby.server.spawn(() => {
						const waited = lobby.driver.waitForProfile(old);
						oldAnswer = waited.success ? "ready" : waited.error.type;
					});
					world.wait(1);
					slow.remove();
					if (oldLeaves === "before") lobby.server.leave(old);
					const player = lobby.server.join(7);
					if (oldLeaves === "after") lobby.server.leave(old);
					const profile = lobby.profile(player);
					expect(oldAnswer).to.equal("player_left");
					expect(lobby.ready.size()).to.equal(1);
					expect(lobby.ready[0].player).to.equal(player);
					expect(profile.player).to.equal(player);
					lobby.set(profile, 5);
					world.wait(3);
					if (oldLeaves === "never") lobby.server.leave(old);
					world.wait(3);
					expect(profile.active).to.equal(true);
					lobby.server.leave(player);
					settled(lobby, 5);
				});
			});
		}

		it("a join succeeds after five joins and leaves during one slow load, and no lock is left behind", () => {
			play((lobby, world) => {
				const slow = lobby.fault({ effect: "delay", seconds: 2 });
				for (let round = 0; round < 5; round++) {
					const player = lobby.server.join(7);
					world.wait(0.3);
					lobby.server.leave(player);
					world.wait(0.1);
				}
				slow.remove();
				const { player, profile } = lobby.join(7);
				lobby.set(profile, 5);
				lobby.server.leave(player);
				settled(lobby, 5);
				expect(lobby.ready.size()).to.equal(1);
			});
		});

		for (const secondLeaves of ["before", "after"] as const) {
			it(`rules 2.6, 4.2: a third instance gets the profile during the second's adoption (which leaves ${secondLeaves})`, () => {
				play((lobby, world) => {
					const old = lobby.join(7);
					lobby.set(old.profile, 5);
					const outage = failing(world);
					lobby.server.leave(old.player);
					world.wait(2);
					outage.remove();
					const slow = lobby.fault({ op: "UpdateAsync", effect: "delay", seconds: 2 });
					const second = lobby.server.join(7);
					world.wait(0.5);
					slow.remove();
					if (secondLeaves === "before") lobby.server.leave(second);
					const player = lobby.server.join(7);
					if (secondLeaves === "after") lobby.server.leave(second);
					const profile = lobby.profile(player);
					expect(profile.data.coins).to.equal(5);
					world.wait(10);
					expect(profile.active).to.equal(true);
					expect(lobby.driver.profileOf(player)).to.equal(profile);
					lobby.set(profile, 6).unwrap();
					lobby.server.leave(player);
					settled(lobby, 6);
				});
			});
		}

		it("a rejoin does not wait for the retry delay of the old instance's load", () => {
			play((lobby, world) => {
				world.store(STORE).set(KEY, {
					Data: { coins: 3 },
					Lock: { JobId: "elsewhere", Token: "t", Turn: 1, Seq: 0, Time: 0 },
					Meta: { Turn: 1, Migrations: [] },
				});
				const old = lobby.server.join(7);
				world.wait(4);
				world.store(STORE).set(KEY, { Data: { coins: 3 }, Meta: { Turn: 1, Migrations: [] } });
				lobby.server.leave(old);
				const since = world.now();
				const { profile } = lobby.join(7);
				expect(profile.data.coins).to.equal(3);
				expect(world.now() - since < 0.5).to.equal(true);
			});
		});
	});
};
