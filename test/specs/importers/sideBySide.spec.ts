import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { Host } from "../../../scenarios/cases/host";
import { expectText, failureOf, textOf } from "../assertions";
import { Game, KEY, STORE } from "../game";
import { causeOf, OldGame, oldGames, sessionOf, storedOf } from "./oldGames";

/** A user who earned 5 coins on a server of the old game and left it. */
function playedOnOld(world: World, old: Host): void {
	const arrival = old.join(7);
	sessionOf(arrival).earn(5);
	old.server.leave(arrival.player);
	world.waitUntil(() => old.stored(7)?.holder === undefined);
	if (old.stored(7)!.coins !== 5) error("the old game has not saved", 2);
}

/** Plays with one old server. */
function scene(oldGame: OldGame, body: (world: World, old: Host) => void): void {
	simulate({ seed: 3, maxSeconds: 20000 }, (world) => body(world, oldGame.open(world)));
}

/** What Baton and the game keep of a record; the rest is the other library's and the store's. */
function ofBaton(lobby: Game): string {
	const { Data, Lock, Pending, Meta } = storedOf(lobby, 7);
	return textOf([Data, Lock ?? {}, Pending ?? {}, Meta]);
}

/** The user's server crashes once it has saved 5 coins. The virtual second at which it does. */
function crashAfterSave(world: World, old: Host): number {
	const session = sessionOf(old.join(7));
	session.earn(5);
	session.save();
	old.server.crash();
	return world.now();
}

// The records are those that the libraries from npm really write on the emulated cloud, with old and new servers side
// by side.
export = () => {
	for (const oldGame of oldGames()) {
		describe(`importing from ${oldGame.name} while its servers still run`, () => {
			it("a load imports an unlocked record in one request, and keeps its user ids", () => {
				scene(oldGame, (world, old) => {
					playedOnOld(world, old);
					const lobby = oldGame.moveTo(world);
					const since = world.now();
					const { profile } = lobby.join(7);
					expect(profile.data.coins).to.equal(5);
					const calls = world.trace.select({ service: "DataStore", store: STORE, key: KEY, since });
					expect(calls.size()).to.equal(1);
					expect(world.store(STORE).info(KEY)!.userIds[0]).to.equal(7);
					lobby.set(profile, 9).unwrap();
					lobby.release(profile).unwrap();
					expect(lobby.coins(KEY)).to.equal(9);
					expect(storedOf(lobby, 7).Lock).to.equal(undefined);
				});
			});

			it("loading an already imported player costs one request", () => {
				scene(oldGame, (world, old) => {
					playedOnOld(world, old);
					const first = oldGame.moveTo(world);
					const { player } = first.join(7);
					first.server.leave(player);
					first.waitUntilFree(KEY);
					const second = oldGame.moveTo(world);
					const since = world.now();
					expect(second.join(7).profile.data.coins).to.equal(5);
					expect(world.trace.select({ service: "DataStore", key: KEY, since }).size()).to.equal(1);
				});
			});

			it("a join returns profile_locked while an old server has the session, and that session continues", () => {
				scene(oldGame, (world, old) => {
					const session = sessionOf(old.join(7));
					session.earn(5);
					const lobby = oldGame.moveTo(world);
					const before = textOf(world.store(STORE).get(KEY));
					const cause = failureOf(lobby.wait(lobby.server.join(7)));
					expect(cause.type).to.equal("profile_locked");
					expectText(cause.message, oldGame.name, STORE, KEY, "untouched");
					expect(textOf(world.store(STORE).get(KEY))).to.equal(before);
					expect(session.active()).to.equal(true);
					session.save();
					expect(old.stored(7)!.coins).to.equal(5);
				});
			});

			it("driver.load returns profile_locked without waiting while an old server has the session", () => {
				scene(oldGame, (world, old) => {
					sessionOf(old.join(7));
					const lobby = oldGame.moveTo(world);
					const since = world.now();
					const cause = failureOf(lobby.tryLoad(KEY));
					expect(cause.type).to.equal("profile_locked");
					expect(world.now() - since < 5).to.equal(true);
				});
			});

			it("a join waits for the old server's slow final save, and gets its data", () => {
				scene(oldGame, (world, old) => {
					const arrival = old.join(7);
					sessionOf(arrival).earn(5);
					world.faults.add({
						service: "DataStore",
						store: STORE,
						key: KEY,
						server: old.server,
						durableOnly: true,
						count: 1,
						effect: "delay",
						seconds: 6,
					});
					const lobby = oldGame.moveTo(world);
					old.server.leave(arrival.player);
					const since = world.now();
					const { profile } = lobby.join(7);
					expect(profile.data.coins).to.equal(5);
					expect(world.now() - since > 5).to.equal(true);
				});
			});

			it("a crashed old server's lock is taken only after that library's own timeout, with a warning", () => {
				scene(oldGame, (world, old) => {
					const crashedAt = crashAfterSave(world, old);
					const lobby = oldGame.moveTo(world);
					world.wait(oldGame.deadAfterSeconds - 30);
					const early = lobby.server.join(7);
					expect(failureOf(lobby.wait(early)).type).to.equal("profile_locked");
					world.wait(crashedAt + oldGame.deadAfterSeconds + 5 - world.now());
					expect(lobby.join(7).profile.data.coins).to.equal(5);
					expectText(lobby.server.warnings.join("\n"), oldGame.name, KEY, "lost");
				});
			});

			it("a lockless flush takes over a crashed old server's lock after that library's timeout, and warns", () => {
				scene(oldGame, (world, old) => {
					const crashedAt = crashAfterSave(world, old);
					const lobby = oldGame.moveTo(world);
					const profile = lobby.run(() => lobby.driver.lockless(KEY)).unwrap();
					world.wait(oldGame.deadAfterSeconds - 30);
					lobby.run(() => profile.increment("coins", 1)).unwrap();
					expect(failureOf(lobby.save(profile)).type).to.equal("profile_locked");
					world.wait(crashedAt + oldGame.deadAfterSeconds + 65 - world.now());
					lobby.save(profile).unwrap();
					expect(lobby.coins(KEY)).to.equal(6);
					expectText(lobby.server.warnings.join("\n"), "[old_library_crashed]", oldGame.name, KEY, "lost");
				});
			});

			it("a newly started server takes over an expired old lock at its first join", () => {
				scene(oldGame, (world, old) => {
					sessionOf(old.join(7)).save();
					old.server.crash();
					world.wait(oldGame.deadAfterSeconds + 60);
					expect(oldGame.moveTo(world).join(7).profile.active).to.equal(true);
				});
			});

			for (const effect of ["conflict", "rerun", "loseCommit", "loseAnswer", "landLate", "duplicate"] as const) {
				it(`a record is imported once and loses nothing if the import's write has the fault ${effect}`, () => {
					scene(oldGame, (world, old) => {
						playedOnOld(world, old);
						const lobby = oldGame.moveTo(world);
						world.faults.add({
							service: "DataStore",
							store: STORE,
							key: KEY,
							durableOnly: true,
							count: 1,
							effect,
						});
						const { player, profile } = lobby.join(7);
						expect(profile.data.coins).to.equal(5);
						world.wait(10);
						lobby.set(profile, 6).unwrap();
						lobby.server.leave(player);
						lobby.waitUntilFree(KEY);
						expect(oldGame.moveTo(world).join(7).profile.data.coins).to.equal(6);
					});
				});
			}

			for (const effect of ["crashBefore", "crashAfter"] as const) {
				for (const nth of [1, 2, 3]) {
					it(`the next server loads the last stored data if the importing server crashes at write ${nth} (${effect})`, () => {
						scene(oldGame, (world, old) => {
							playedOnOld(world, old);
							const first = oldGame.moveTo(world);
							first.fault({ store: STORE, key: KEY, durableOnly: true, nth, effect });
							// Its second write is a save, its third the release.
							first.server.spawn(() => {
								const { player, profile } = first.join(7);
								first.set(profile, 6).unwrap();
								profile.save();
								first.server.leave(player);
							});
							world.waitUntil(() => !first.server.alive);
							world.wait(30);
							const second = oldGame.moveTo(world);
							const { profile } = second.join(7);
							const isSaved = nth === 3 || (nth === 2 && effect === "crashAfter");
							expect(profile.data.coins).to.equal(isSaved ? 6 : 5);
							// And what it left is no way in for the old game.
							expect(causeOf(old.join(7)) !== "").to.equal(true);
							expect(profile.active).to.equal(true);
						});
					});
				}
			}

			it("a frozen old server that resumes after the import cannot overwrite the record [long]", () => {
				scene(oldGame, (world, old) => {
					const session = sessionOf(old.join(7));
					session.earn(5);
					session.save();
					session.earn(100);
					old.server.pause();
					world.wait(oldGame.deadAfterSeconds + 10);
					const lobby = oldGame.moveTo(world);
					const { profile } = lobby.join(7);
					expect(profile.data.coins).to.equal(5);
					lobby.set(profile, 6).unwrap();
					lobby.save(profile).unwrap();
					const before = ofBaton(lobby);
					old.server.resume();
					const since = world.now();
					world.wait(2);
					expect(ofBaton(lobby)).to.equal(before);
					world.wait(700);
					const tries = world.trace.count({ op: "UpdateAsync", key: KEY, server: old.server, since });
					expect(tries > 0).to.equal(true);
					if (oldGame.name === "ProfileStore") expect(session.active()).to.equal(false);
					expect(profile.active).to.equal(true);
					expect(lobby.coins(KEY)).to.equal(6);
					lobby.set(profile, 8).unwrap();
					lobby.save(profile).unwrap();
				});
			});

			it("an old server's final save changes nothing if it arrives after the import [long]", () => {
				scene(oldGame, (world, old) => {
					const arrival = old.join(7);
					const session = sessionOf(arrival);
					session.earn(5);
					session.save();
					session.earn(100);
					world.faults.add({
						service: "DataStore",
						store: STORE,
						key: KEY,
						server: old.server,
						op: "UpdateAsync",
						count: 1,
						effect: "delay",
						stage: "arrive",
						seconds: oldGame.deadAfterSeconds + 60,
					});
					old.server.leave(arrival.player);
					world.wait(oldGame.deadAfterSeconds + 10);
					const lobby = oldGame.moveTo(world);
					const { profile } = lobby.join(7);
					expect(profile.data.coins).to.equal(5);
					// The session's own saves go on meanwhile.
					world.wait(100);
					expect(lobby.coins(KEY)).to.equal(5);
					lobby.set(profile, 6).unwrap();
					lobby.save(profile).unwrap();
					expect(lobby.coins(KEY)).to.equal(6);
				});
			});

			it("an old server fails to load an imported player, and leaves the data intact for the next Baton server", () => {
				scene(oldGame, (world, old) => {
					playedOnOld(world, old);
					const first = oldGame.moveTo(world);
					const { player, profile } = first.join(7);
					first.set(profile, 9).unwrap();
					first.server.leave(player);
					first.waitUntilFree(KEY);
					const before = ofBaton(first);
					const asked = world.now();
					const refused = old.join(7);
					causeOf(refused);
					expect(refused.at - asked < 1).to.equal(true);
					world.wait(60);
					expect(ofBaton(first)).to.equal(before);
					const second = oldGame.moveTo(world);
					const since = world.now();
					expect(second.join(7).profile.data.coins).to.equal(9);
					expect(world.now() - since < 3).to.equal(true);
				});
			});

			it("an old server cannot take over a Baton session, however long it waits [long]", () => {
				scene(oldGame, (world, old) => {
					playedOnOld(world, old);
					const lobby = oldGame.moveTo(world);
					const { profile } = lobby.join(7);
					for (const wait of [0, 60, 640]) {
						world.wait(wait);
						causeOf(old.join(7));
						lobby.set(profile, profile.data.coins + 1).unwrap();
						lobby.save(profile).unwrap();
					}
					expect(lobby.coins(KEY)).to.equal(8);
				});
			});

			it("an old server cannot take over a crashed Baton server's expired lock [long]", () => {
				scene(oldGame, (world, old) => {
					playedOnOld(world, old);
					const lobby = oldGame.moveTo(world);
					lobby.join(7);
					lobby.server.crash();
					world.wait(700);
					causeOf(old.join(7));
					expect(oldGame.moveTo(world).join(7).profile.data.coins).to.equal(5);
				});
			});

			it("an old server cannot load a new player whose record Baton created", () => {
				scene(oldGame, (world, old) => {
					const lobby = oldGame.moveTo(world);
					const { player, profile } = lobby.join(7);
					lobby.set(profile, 3).unwrap();
					lobby.server.leave(player);
					lobby.waitUntilFree(KEY);
					causeOf(old.join(7));
					expect(oldGame.moveTo(world).join(7).profile.data.coins).to.equal(3);
				});
			});

			it("an old server cannot load a Baton record that predates the importer, once a driver with it has loaded that record", () => {
				scene(oldGame, (world, old) => {
					const plain = new Game(world).attach();
					const { player, profile } = plain.join(7);
					plain.set(profile, 3).unwrap();
					plain.server.leave(player);
					plain.waitUntilFree(KEY);
					const lobby = oldGame.moveTo(world);
					lobby.server.leave(lobby.join(7).player);
					lobby.waitUntilFree(KEY);
					causeOf(old.join(7));
					expect(oldGame.moveTo(world).join(7).profile.data.coins).to.equal(3);
				});
			});

			it("if two Baton servers import a record at once, one loads it and the other gets profile_locked", () => {
				scene(oldGame, (world, old) => {
					playedOnOld(world, old);
					const servers = [oldGame.moveTo(world), oldGame.moveTo(world)];
					const outcomes = new Array<string>();
					for (const { server, driver } of servers) {
						server.spawn(() => {
							const loaded = driver.load(KEY);
							outcomes.push(loaded.success ? `${loaded.value.data.coins} coins` : loaded.error.type);
						});
					}
					world.waitUntil(() => outcomes.size() === 2);
					outcomes.sort();
					expect(outcomes.join()).to.equal("5 coins, profile_locked");
				});
			});

			it("if an old server and a Baton server load at once, exactly one gets a session", () => {
				for (const delay of [0, 0.02, 0.05, 0.1, 0.3]) {
					scene(oldGame, (world, old) => {
						playedOnOld(world, old);
						const lobby = oldGame.moveTo(world);
						let fromOld = "";
						world.after(delay, () =>
							old.server.spawn(() => {
								const arrival = old.join(7);
								fromOld = "session" in arrival ? "session" : arrival.cause;
							}),
						);
						const loaded = lobby.tryLoad(KEY);
						world.waitUntil(() => fromOld !== "", 120);
						expect(loaded.success).to.equal(fromOld !== "session");
					});
				}
			});

			it("peek and restoreAt read what the old game stored [long]", () => {
				scene(oldGame, (world, old) => {
					playedOnOld(world, old);
					world.wait(5);
					const beforeMove = math.floor(world.cloudTime());
					// Roblox keeps the last write of an hour.
					world.wait(3600);
					const lobby = oldGame.moveTo(world);
					expect(lobby.run(() => lobby.driver.peek(KEY)).unwrap()!.coins).to.equal(5);
					world.wait(5);
					const { player, profile } = lobby.join(7);
					lobby.set(profile, 1).unwrap();
					lobby.server.leave(player);
					lobby.waitUntilFree(KEY);
					world.wait(5);
					const restored = lobby.run(() => lobby.driver.restoreAt(KEY, beforeMove));
					expect(restored.unwrap().coins).to.equal(5);
				});
			});
		});
	}
};
