import { FaultEffect } from "../../../kit/cloud/faults";
import { Server } from "../../../kit/cloud/server";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { create as createService } from "../../../src/dropIn/profileService";
import { StoreProfile } from "../../../src/dropIn/storeTypes";
import { DataDriver } from "../../../src/driver/dataDriver";
import { expectText, holds, must, same } from "../assertions";
import { Lobby } from "./lobby";
import { canonical, Data, template } from "./programs";

const CUT = "Zoé".sub(1, 3);
const REPAIRED = "Zo\u{FFFD}";

function play(body: (lobby: Lobby, world: World) => void, seeds = 1): void {
	for (let seed = 1; seed <= seeds; seed++)
		simulate({ seed, profile: "live" }, (world) => body(new Lobby(world), world));
}

const saved = (lobby: Lobby, key = "a") => lobby.stored(key).Data as Data;
const warned = ({ server }: Lobby, part: string) => server.warnings.filter((text) => holds(text, part));

function leave({ server }: Lobby, profile: StoreProfile<Data>): void {
	server.run(() => profile.EndSession());
	server.world.wait(5);
}

/** Seconds until the player is in. */
function timeJoin(lobby: Lobby): [seconds: number, coins: number] {
	const since = lobby.server.world.now();
	const { coins } = lobby.start().Data;
	return [lobby.server.world.now() - since, coins];
}

/** Seconds after which a server's copy of a key has expired. */
const PAST_CACHE = 5;

export = () => {
	describe("rule S26: a late change to Data, made after a save or release has begun", () => {
		for (const ending of ["a leave", "a shutdown", "a hop"]) {
			for (const signal of ["OnLastSave", "OnSessionEnd"] as const) {
				it(`is stored at ${ending}, if a listener of ${signal} yields`, () =>
					play((lobby, world) => {
						const profile = lobby.start();
						profile[signal].Connect(() => {
							lobby.server.task.wait(0.05);
							profile.Data.coins = 5;
						});
						if (ending === "a leave") leave(lobby, profile);
						else if (ending === "a shutdown") lobby.server.shutdown();
						same(new Lobby(world).start().Data.coins, 5, "coins");
						same(
							lobby.server.warnings.filter((text) => !holds(text, "[late_field]")).join(),
							"",
							"warnings",
						);
					}, 3));
			}
		}

		it("a rejoin in the same instant as EndSession gets the latest data, even on a platform without frames", () => {
			simulate({ switches: { frames: false } }, (world) => {
				const lobby = new Lobby(world);
				const profile = lobby.start();
				profile.Data.coins = 5;
				lobby.server.spawn(() => profile.EndSession());
				same(lobby.start().Data.coins, 5, "coins");
			});
		});

		it("is stored if it comes 1.5 s after EndSession, before the slow request reaches the DataStore", () =>
			play((lobby, world) => {
				const profile = lobby.start();
				world.wait(PAST_CACHE);
				world.faults.add({ service: "DataStore", key: "a", effect: "delay", stage: "arrive", seconds: 2 });
				lobby.server.run(() => profile.EndSession());
				world.wait(1.5);
				profile.Data.coins = 5;
				world.wait(10);
				same(saved(lobby).coins, 5, "coins");
				same(lobby.stored().Lock, undefined, "the lock");
			}));

		for (const profile of ["near", "live"] as const) {
			it(`is stored without a second request if it comes within 60 ms (latency: ${profile})`, () => {
				simulate({ profile }, (world) => {
					const lobby = new Lobby(world);
					const open = lobby.start();
					const since = world.now();
					lobby.server.task.delay(0.06, () => (open.Data.coins = 1));
					same(lobby.save(open).coins, 1, "saved coins");
					lobby.server.task.delay(0.06, () => (open.Data.coins = 2));
					leave(lobby, open);
					same(saved(lobby).coins, 2, "released coins");
					same(world.trace.count({ store: "Players", key: "a", since }), 2, "calls");
				});
			});
		}

		/** The store is slow, and the game changes `Data` while the release is on its way. Yields until that write is applied. */
		function changeDuringRelease(lobby: Lobby, effect?: FaultEffect): void {
			const { world } = lobby.server;
			const profile = lobby.start();
			world.wait(PAST_CACHE);
			const fault = { service: "DataStore", key: "a", server: lobby.server, effect: "delay", count: 1 } as const;
			world.faults.add({ ...fault, stage: "arrive", seconds: 1 });
			if (effect !== undefined) world.faults.add({ ...fault, effect });
			profile.Data.coins = 50;
			lobby.server.run(() => profile.EndSession());
			world.wait(0.5);
			profile.Data.odd = "late";
			const calls = () => world.trace.select({ op: "UpdateAsync", key: "a", since: world.now() - 3 });
			world.waitUntil(() => calls()[0]?.appliedAt !== undefined, 5);
		}

		it("does not cause earlier changes to be lost to a SetAsync that runs before the late change is saved", () =>
			play((admin, world) => {
				// It keeps no tails, which the edit's view would have.
				const lobby = new Lobby(world, { isStudio: true });
				changeDuringRelease(lobby);
				world.faults.add({ service: "DataStore", key: "a", server: lobby.server, effect: "delay", seconds: 3 });
				admin.server.run(() => admin.store.GetAsync("a")!.SetAsync());
				world.wait(30);
				same(saved(lobby).coins, 50, "coins");
			}));

		it("is recovered from the log if the server crashes before the release has stored it", () =>
			play((lobby, world) => {
				changeDuringRelease(lobby);
				same(`${saved(lobby).coins} ${lobby.stored().Lock?.Presence}`, "50 true", "coins and presence");
				world.faults.add({ service: "DataStore", key: "a", server: lobby.server, effect: "failBefore" });
				const { Data: data } = lobby.crash().start();
				same(`${data.coins} ${data.odd}`, "50 late", "the data");
			}));

		for (const effect of ["loseCommit", "loseAnswer", "duplicate"] as const)
			it(`is stored, and the lock released, if the release's first write has the fault ${effect}`, () =>
				play((lobby, world) => {
					changeDuringRelease(lobby, effect);
					world.wait(10);
					same(`${saved(lobby).odd} ${lobby.stored().Lock}`, "late nil", "the change and the lock");
				}));

		it("is ignored once the release is written, so the game may then clear its tables", () =>
			play((lobby, world) => {
				const profile = lobby.start();
				profile.Data.coins = 5;
				world.faults.add({ service: "DataStore", key: "a", effect: "delay", stage: "respond", seconds: 4 });
				lobby.server.run(() => profile.EndSession());
				world.wait(1);
				table.clear(profile.Data);
				world.wait(20);
				same(saved(lobby).coins, 5, "coins");
				same(lobby.server.warnings.join(), "", "warnings");
			}));

		it("is recovered in full after a crash if OnSave rebuilds a list over several frames", () =>
			play((lobby, world) => {
				const profile = lobby.start();
				profile.OnSave.Connect(() => {
					profile.Data.pets = [];
					for (let level = 1; level <= 300; level++) {
						profile.Data.pets.push({ level });
						if (level % 100 === 0) lobby.server.task.wait();
					}
				});
				// With two players to save, the tails go first.
				lobby.start("b").Data.coins = 1;
				world.faults.add({ service: "DataStore", key: "a", op: "UpdateAsync", effect: "crashBefore" });
				lobby.server.spawn(() => profile.Save());
				world.wait(5);
				same(new Lobby(world).start().Data.pets.size(), 300, "pets");
			}));

		it("without such a change, a save and a release cost one request each", () =>
			play((lobby, world) => {
				const profile = lobby.start();
				let updates = 0;
				world.faults.add({ service: "DataStore", key: "a", effect: "delay", decides: () => ++updates < 0 });
				world.wait(PAST_CACHE);
				profile.Data.coins = 1;
				lobby.save(profile);
				world.wait(PAST_CACHE);
				profile.Data.coins = 2;
				leave(lobby, profile);
				same(updates, 2, "requests");
			}));

		it("is stored by a second write if the DataStore is slow, without cancelling the first", () =>
			play((lobby, world) => {
				const profile = lobby.start();
				world.wait(PAST_CACHE);
				world.faults.add({ service: "DataStore", key: "a", effect: "delay", seconds: 3 });
				profile.Data.coins = 1;
				lobby.server.task.delay(2, () => (profile.Data.coins = 2));
				let early = 0;
				lobby.server.task.delay(4.5, () => (early = saved(lobby).coins));
				lobby.save(profile);
				same(`${early} ${saved(lobby).coins}`, "1 2", "the stored coins");
			}));

		it("causes no further write once the retry of a timed-out save has stored it", () =>
			play((lobby, world) => {
				const profile = lobby.start();
				world.wait(PAST_CACHE);
				// It is given up after 5 s, and lands in the pause before the next try.
				world.faults.add({ service: "DataStore", key: "a", effect: "delay", seconds: 5.2, count: 1 });
				profile.Data.coins = 1;
				lobby.server.task.delay(1, () => (profile.Data.coins = 2));
				lobby.server.run(() => profile.Save());
				world.waitUntil(() => saved(lobby).coins === 1, 10);
				world.waitUntil(() => saved(lobby).coins === 2, 15);
				const since = world.now();
				world.wait(15);
				same(world.trace.count({ store: "Players", key: "a", since }), 0, "further calls");
			}));

		it("waiting for such changes does not delay a handoff during the holder's DataStore outage", () =>
			play((lobby, world) => {
				const profile = lobby.start();
				profile.Data.coins = 5;
				world.faults.add({ service: "DataStore", server: lobby.server, effect: "failBefore" });
				const [seconds, coins] = timeJoin(new Lobby(world));
				same(coins, 5, "coins");
				must(seconds < 10, `${seconds} s`);
			}));
	});

	describe("a drop-in's save that has failed for a minute", () => {
		/** Returns when a try has just failed, so that a whole pause lies ahead. */
		function failForAMinute(lobby: Lobby): StoreProfile<Data> {
			const { world } = lobby.server;
			const profile = lobby.start();
			const outage = world.faults.add({ service: "DataStore", key: "a", effect: "failBefore" });
			profile.Data.coins = 5;
			lobby.server.run(() => profile.Save());
			world.wait(60);
			const since = world.now();
			world.waitUntil(() => world.trace.count({ store: "Players", key: "a", since }) > 0, 60);
			world.wait(1);
			outage.remove();
			same(saved(lobby).coins, 0, "the coins after the outage");
			return profile;
		}

		it("is retried at least every 20 s, as in the original libraries", () =>
			play((lobby, world) => {
				failForAMinute(lobby);
				world.wait(21);
				same(saved(lobby).coins, 5, "the stored coins");
			}));

		it("is retried immediately when the game calls Save", () =>
			play((lobby, world) => {
				const profile = failForAMinute(lobby);
				profile.Data.coins = 6;
				lobby.server.run(() => profile.Save());
				world.wait(2);
				same(saved(lobby).coins, 6, "the stored coins");
			}));

		it("is retried immediately when a message arrives", () =>
			play((lobby, world) => {
				const [sender, profile] = [new Lobby(world), failForAMinute(lobby)];
				let heard = 0;
				lobby.server.run(() => profile.MessageHandler(() => (heard += 1)));
				sender.server.run(() => sender.store.MessageAsync("a", { coins: 100 }));
				world.wait(5);
				same(`${saved(lobby).coins} ${heard}`, "5 1", "the stored coins, and the messages");
			}));
	});

	describe("OnAfterSave", () => {
		it("fires for two overlapping saves only once the second one's change is stored [long]", () => {
			for (const pause of [0.02, 0.1, 0.2, 0.3, 0.4, 0.5, 0.7]) {
				play((lobby) => {
					const profile = lobby.start();
					let [before, after] = [0, 0];
					profile.OnAfterSave.Connect(() => after++);
					lobby.server.run(() => {
						for (const coins of [1, 2]) {
							profile.Data.coins = coins;
							profile.Save();
							before++;
							if (coins === 1) lobby.server.task.wait(pause);
						}
						profile.OnAfterSave.Wait();
					});
					same(saved(lobby).coins, 2, `coins after ${pause} s`);
					same(after, before, "signals");
				}, 3);
			}
		});

		it("is delayed by only about 5 s if a later save keeps failing", () =>
			play((lobby, world) => {
				const profile = lobby.start();
				let heard = 0;
				profile.OnAfterSave.Connect(() => heard++);
				world.faults.add({
					service: "DataStore",
					store: "Players",
					op: "UpdateAsync",
					nth: 2,
					effect: "failBefore",
				});
				lobby.server.run(() => {
					profile.Data.coins = 1;
					profile.Save();
					while (saved(lobby).coins !== 1) lobby.server.task.wait();
					profile.Data.coins = 2;
					profile.Save();
				});
				world.wait(4);
				same(heard, 0, "signals after 4 s");
				world.wait(3);
				same(heard, 1, "signals after 7 s");
			}));

		it("Wait() after a Save returns only once that save is stored, even if it fails for 20 s", () =>
			play((lobby, world) => {
				const profile = lobby.start();
				const where = { service: "DataStore", store: "Players", op: "UpdateAsync" } as const;
				world.faults.add({ ...where, nth: 2, effect: "failBefore", until: world.now() + 20 });
				lobby.server.run(() => {
					profile.Data.coins = 1;
					profile.Save();
					while (saved(lobby).coins !== 1) lobby.server.task.wait();
					profile.Data.coins = 2;
					profile.Save();
					profile.OnAfterSave.Wait();
				});
				same(saved(lobby).coins, 2, "the stored coins at the signal");
			}));

		it("fires within 10 s of Save while each DataStore request takes 8 s", () =>
			play((lobby, world) => {
				world.faults.add({ service: "DataStore", effect: "delay", seconds: 8 });
				const profile = lobby.start();
				world.wait(20);
				const since = world.now();
				lobby.server.run(() => {
					profile.Data.coins = 1;
					profile.Save();
					profile.OnAfterSave.Wait();
				});
				must(world.now() - since < 10, `${world.now() - since} s`);
			}));

		it("keeps firing while the game calls Save every 0.3 s", () =>
			play((lobby, world) => {
				const profile = lobby.start();
				let heard = 0;
				profile.OnAfterSave.Connect(() => heard++);
				lobby.server.spawn(() => {
					for (; ; lobby.server.task.wait(0.3)) profile.Save();
				});
				world.wait(8);
				must(heard > 10, `${heard} signals`);
			}));

		it("does not fire while Data is too large to save, and OnError fires instead [long]", () =>
			play((lobby, world) => {
				const profile = lobby.start();
				let heard = 0;
				profile.OnAfterSave.Connect(() => heard++);
				// Short strings are never withheld, so nothing of this can be saved.
				profile.Data.odd = table.create(12_000, "\x01".rep(60));
				world.wait(15);
				expectText(lobby.errors[0], "none of its changes are saved");
				lobby.errors.clear();
				profile.Data.coins = 5;
				lobby.server.run(() => profile.Save());
				world.wait(5);
				same(heard, 0, "signals");
				expectText(lobby.errors[0], '"a"', "was not saved");
			}));
	});

	describe("invalid values in a drop-in's Data", () => {
		it("invalid UTF-8 in keys and values is replaced by U+FFFD, and OnError names each player", () =>
			play((lobby) => {
				for (const key of ["a", "b"]) {
					const profile = lobby.start(key);
					const pets = new Map([["Rex", 1]]);
					profile.Data.odd = { pets, list: [{ name: "Rex" }, { name: "Tom" }] };
					lobby.save(profile);
					pets.set(CUT, 1).set(REPAIRED, 2).delete("Rex");
					profile.Data.odd = { pets, list: [{ name: CUT }] };
					const wanted = new Map([
						[REPAIRED, 2],
						[`${REPAIRED}\u{FFFD}`, 1],
					]);
					same(
						canonical(lobby.save(profile).odd),
						canonical({ pets: wanted, list: [{ name: REPAIRED }] }),
						key,
					);
					same(lobby.errors.filter((text) => holds(text, `"${key}"`)).size(), 2, `errors of ${key}`);
				}
				same(warned(lobby, "U+FFFD").size(), 2, "warnings");
			}));

		it("an unstorable field falls back to its own item's last value, not a neighbour's, after a list shifts", () =>
			play((lobby) => {
				const profile = lobby.start();
				const list: Array<{ name: unknown }> = [{ name: "Rex" }, { name: "Tom" }];
				profile.Data.odd = list;
				lobby.save(profile);
				list.shift();
				list[0].name = print;
				list.unshift({ name: print });
				for (const _ of [1, 2])
					same(canonical(lobby.save(profile).odd), canonical([{}, { name: "Tom" }]), "list");
			}));
	});

	describe("rule S27: a drop-in's load of a locked profile when heartbeats or messages are unavailable", () => {
		for (const studio of ["holder", "loader"]) {
			const pair = (world: World) =>
				[
					new Lobby(world, { isStudio: studio === "holder" }),
					new Lobby(world, { isStudio: studio === "loader" }),
				] as const;

			it(`asks the holder to release, and gets its unsaved data, with Studio as the ${studio}`, () =>
				play((_, world) => {
					const [holder, loader] = pair(world);
					holder.start().Data.coins = 5;
					const [seconds, coins] = timeJoin(loader);
					same(coins, 5, "coins");
					must(seconds <= 6.5, `${seconds} s`);
				}));
		}

		it("takes the lock of a crashed play test after about 45 s, and warns", () =>
			play((loader, world) => {
				const holder = new Lobby(world, { isStudio: true });
				holder.start();
				holder.server.crash();
				const [seconds] = timeJoin(loader);
				must(seconds >= 45 && seconds <= 49, `${seconds} s`);
				expectText(warned(loader, "took the lock")[0], "has not responded", "may be lost");
			}));

		it("takes the lock of a crashed play test after a minute with ProfileService's API", () =>
			play((_, world) => {
				const [holder, loader] = [true, false].map((isStudio) => world.startServer({ isStudio }));
				const load = (server: Server) =>
					server.run(() =>
						createService(server.platform).GetProfileStore("Old", template()).LoadProfileAsync("a")!,
					);
				load(holder);
				holder.crash();
				const since = world.now();
				must(load(loader).IsActive(), "the player is in");
				const seconds = world.now() - since;
				must(seconds >= 60 && seconds <= 64, `${seconds} s`);
			}));

		it("gets a crashed holder's data within 50 s during a MemoryStore outage [long]", () =>
			play((lobby, world) => {
				const [profile, other] = [lobby.start(), new Lobby(world)];
				world.faults.add({ service: "MemoryStore", effect: "failBefore" });
				profile.Data.coins = 5;
				world.wait(80);
				lobby.server.crash();
				const [seconds, coins] = timeJoin(other);
				same(coins, 5, "coins");
				must(seconds <= 50, `${seconds} s`);
			}));

		for (const later of [200, 300]) {
			it(`finishes within 48 s if it starts ${later} s after a crash during a MemoryStore outage [long]`, () =>
				play((lobby, world) => {
					lobby.start();
					world.faults.add({ service: "MemoryStore", effect: "failBefore" });
					world.wait(20);
					lobby.server.crash();
					world.wait(later);
					const [seconds] = timeJoin(new Lobby(world));
					must(seconds <= 48, `${seconds} s`);
				}));
		}

		it("finishes within 49 s during a MemoryStore outage if the lock expires near the end of the wait [long]", () => {
			for (const expiresIn of $range(34, 46, 2))
				play((lobby, world) => {
					lobby.start();
					world.faults.add({ service: "MemoryStore", effect: "failBefore" });
					world.wait(20);
					lobby.server.crash();
					const written = world.trace.select({ key: "a", op: "UpdateAsync" }).pop()!;
					world.wait(written.at + 240 - expiresIn - world.now());
					const [seconds] = timeJoin(new Lobby(world));
					must(seconds <= 49, `${seconds} s for a lock that expires in ${expiresIn} s`);
				});
		});

		it("recovers a crashed holder's logged changes if only its heartbeat cannot be read", () =>
			play((lobby, world) => {
				lobby.start().Data.coins = 5;
				const other = lobby.crash();
				world.faults.add({ service: "MemoryStore", store: "CKPresence", effect: "failBefore" });
				same(timeJoin(other)[1], 5, "coins");
			}));

		it("never takes the lock of an unreachable holder that still has a heartbeat [long]", () =>
			play((lobby, world) => {
				const profile = lobby.start();
				world.faults.add({ service: "Messaging", effect: "failBefore" });
				world.faults.add({ service: "MemoryStore", store: "CKRequests", effect: "failBefore" });
				const [other, since] = [new Lobby(world), world.now()];
				// Nor if a few reads of its heartbeat fail.
				world.faults.add({
					service: "MemoryStore",
					op: "GetAsync",
					effect: "failBefore",
					from: since + 50,
					until: since + 58,
				});
				other.start("a", { Cancel: () => world.now() > since + 100 });
				same(warned(other, "took the lock").size(), 0, "takeovers");
				must(profile.IsActive(), "the holder plays on");
			}));

		it("asks the holder to release through MemoryStore while MessagingService drops messages [long]", () =>
			play((lobby, world) => {
				const [profile, bystander] = [lobby.start(), lobby.start("b")];
				world.wait(20 * lobby.server.platform.random());
				profile.Data.coins = 5;
				world.faults.add({ service: "Messaging", op: "Deliver", effect: "drop" });
				const other = new Lobby(world);
				const [seconds, coins] = timeJoin(other);
				must(seconds <= 42, `${seconds} s`);
				same(`${coins} ${profile.IsActive()} ${bystander.IsActive()}`, "5 false true", "the outcome");
				same(warned(other, "took the lock").size(), 0, "takeovers");
			}, 5));

		it("unlike a drop-in, a driver does not take the lock of a Studio session after a timeout", () =>
			play((_, world) => {
				new Lobby(world, { isStudio: true }).start();
				const server = world.startServer();
				server.run(() => {
					const options = { name: "Players", defaults: template(), platform: server.platform };
					const key = (player: Player) => `Player_${player.UserId}`;
					const driver = new DataDriver({ ...options, shareWith: "ProfileStore", key, lockWaitSeconds: 70 });
					driver.attach();
					same(driver.load("a", { waitForLock: true }).success, false, "loaded");
				});
			}));
	});

	describe("rule S28: a drop-in's writes without a session", () => {
		function viewOf(lobby: Lobby): StoreProfile<Data> {
			return lobby.server.run(() => lobby.store.GetAsync("a")!);
		}

		for (const effect of ["failBefore", "delay", "landLate"] as const) {
			it(`a SetAsync that is held up by the fault ${effect} does not overwrite a later session's data`, () =>
				play((admin, world) => {
					leave(admin, admin.start());
					const view = viewOf(admin);
					view.Data.coins = 11;
					const until_ = world.now() + 30;
					world.faults.add({
						service: "DataStore",
						server: admin.server,
						effect,
						seconds: 30,
						until: until_,
					});
					admin.server.spawn(() => view.SetAsync());
					world.wait(2);
					const other = new Lobby(world);
					const profile = other.start();
					profile.Data.coins = 5000;
					leave(other, profile);
					world.wait(90);
					same(saved(admin).coins, 5000, "coins");
					same(admin.errors.size(), 1, "errors");
				}));
		}

		it("SetAsync reports an error instead of overwriting a session that starts while it is in flight", () => {
			simulate({ profile: "fast" }, (world) => {
				const [admin, other] = [new Lobby(world), new Lobby(world)];
				leave(admin, admin.start());
				const view = viewOf(admin);
				view.Data.coins = 11;
				const fault = { service: "DataStore", key: "a", server: admin.server, count: 1 } as const;
				world.faults.add({ ...fault, effect: "delay", stage: "arrive", seconds: 0.4 });
				admin.server.spawn(() => view.SetAsync());
				const profile = other.start();
				profile.Data.coins = 5000;
				world.wait(5);
				must(profile.IsActive(), "the player plays on");
				leave(other, profile);
				same(saved(admin).coins, 5000, "coins");
				expectText(admin.errors[0], "a session has begun since");
			});
		});

		it("SetAsync restores a copy that GetAsync read before the last session", () =>
			play((admin) => {
				leave(admin, admin.start());
				const backup = viewOf(admin);
				const profile = admin.start();
				profile.Data.coins = 5000;
				leave(admin, profile);
				admin.server.run(() => backup.SetAsync());
				same(saved(admin).coins, 0, "coins");
			}));

		it("GetAsync and SetAsync preserve a crashed server's logged transfer and processed message", () =>
			play((lobby) => {
				lobby.server.run(() => lobby.store.MessageAsync("a", { coins: 100 }));
				const [ann, bob] = [lobby.start("a"), lobby.start("b")];
				const take = (at: Lobby, profile: StoreProfile<Data>) =>
					at.server.run(() =>
						profile.MessageHandler<{ coins: number }>(({ coins }, processed) => {
							profile.Data.coins += coins;
							processed();
						}),
					);
				take(lobby, ann);
				ann.Data.coins -= 60;
				bob.Data.coins += 60;
				const admin = lobby.crash();
				const view = viewOf(admin);
				view.Data.odd = "flag";
				admin.server.run(() => view.SetAsync());
				const back = admin.start("a");
				take(admin, back);
				same(`${back.Data.coins} ${back.Data.odd} ${admin.start("b").Data.coins}`, "40 flag 60", "data");
			}));

		for (const isCleared of [false, true]) {
			it(`OverwriteAsync keeps global updates posted after ViewProfileAsync, ${isCleared ? "with" : "without"} ClearGlobalUpdates`, () =>
				play(({ server }) => {
					const store = server.run(() => createService(server.platform).GetProfileStore("Old", template()));
					const listed = () =>
						server.run(() => store.ViewProfileAsync("a")!.GlobalUpdates.GetActiveUpdates());
					server.run(() => {
						store.GlobalUpdateProfileAsync("a", (all) => {
							all.AddActiveUpdate({ Type: "1" });
							all.AddActiveUpdate({ Type: "2" });
						});
						const view = store.ViewProfileAsync("a")!;
						store.GlobalUpdateProfileAsync("a", (all) => {
							all.ChangeActiveUpdate(2, { Type: "20" });
							all.AddActiveUpdate({ Type: "3" });
						});
						if (isCleared) view.ClearGlobalUpdates();
						view.OverwriteAsync();
						store.GlobalUpdateProfileAsync("a", (all) => all.AddActiveUpdate({ Type: "4" }));
					});
					const updates = listed().map(([id, data]) => `${id}:${data.Type}`);
					same(updates.join(" "), `${isCleared ? "" : "1:1 "}2:20 3:3 4:4`, "the updates");
				}));
		}

		it("a second OverwriteAsync after ClearGlobalUpdates keeps a global update posted since the first", () =>
			play(({ server }) => {
				const store = server.run(() => createService(server.platform).GetProfileStore("Old", template()));
				const listed = server.run(() => {
					store.GlobalUpdateProfileAsync("a", (all) => all.AddActiveUpdate({ Type: "old" }));
					const view = store.ViewProfileAsync("a")!;
					view.ClearGlobalUpdates();
					view.OverwriteAsync();
					store.GlobalUpdateProfileAsync("a", (all) => all.AddActiveUpdate({ Type: "gift" }));
					view.OverwriteAsync();
					return store.ViewProfileAsync("a")!.GlobalUpdates.GetActiveUpdates();
				});
				same(listed.map(([, data]) => data.Type).join(), "gift", "the updates");
			}));

		it("MessageAsync stores its message once although the response is lost", () =>
			play((lobby, world) => {
				world.faults.add({ service: "DataStore", key: "a", effect: "loseAnswer", count: 1 });
				same(
					lobby.server.run(() => lobby.store.MessageAsync("a", { coins: 100 })),
					true,
					"sent",
				);
				same(lobby.stored().GlobalUpdates![1].size(), 1, "messages");
			}));
	});

	it("rule S29: a rejoin waits for the unconfirmed release, and then loads what another server saved meanwhile [long]", () =>
		play((lobby, world) => {
			const profile = lobby.start();
			profile.Data.coins = 100;
			const fault = { service: "DataStore", key: "a", server: lobby.server } as const;
			world.faults.add({ ...fault, effect: "loseAnswer", count: 1 });
			world.faults.add({ ...fault, effect: "failBefore", until: world.now() + 40 });
			leave(lobby, profile);
			const other = new Lobby(world);
			const there = other.start();
			there.Data.coins -= 100;
			leave(other, there);
			const back = lobby.start();
			same(back.Data.coins, 0, "coins");
			same(back.SessionLoadCount, 3, "SessionLoadCount");
		}));

	for (const keyThroughput of ["error", "wait"] as const) {
		for (const way of ["hops", "hops without MemoryStore", "rejoins"]) {
			it(`a 3.9 MB profile loads intact if its player ${way} right after a save (throttling: ${keyThroughput}) [long]`, () => {
				simulate({ profile: "live", switches: { keyThroughput } }, (world) => {
					const lobby = new Lobby(world);
					const profile = lobby.start();
					profile.Data.odd = "x".rep(3_900_000);
					const writes = () => world.trace.durableWrites({ store: "Players", key: "a" });
					world.waitUntil(() => writes() === 2, 10);
					profile.Data.coins = 5;
					if (way === "hops without MemoryStore")
						world.faults.add({ service: "MemoryStore", effect: "failBefore" });
					if (way === "rejoins") lobby.server.run(() => profile.EndSession());
					const since = world.now();
					const back = (way === "rejoins" ? lobby : new Lobby(world)).start() as
						StoreProfile<Data> | undefined;
					same(back?.Data.coins, 5, "coins");
					// A write that Roblox queues cannot be taken back, so the one that asks for the record may come first.
					const max = keyThroughput === "wait" && way !== "rejoins" ? 210 : 150;
					must(world.now() - since < max, `${world.now() - since} s`);
				});
			});
		}
	}

	for (const seed of [3, 4, 6])
		it(`a 3.9 MB profile is handed off without its old holder using up the key's read quota, seed ${seed} [long]`, () =>
			simulate({ seed, profile: "live", switches: { keyThroughput: "wait" } }, (world) => {
				const profile = new Lobby(world).start();
				profile.Data.odd = "x".rep(3_900_000);
				world.waitUntil(() => world.trace.durableWrites({ store: "Players", key: "a" }) === 2, 10);
				profile.Data.coins = 5;
				same((new Lobby(world).start() as StoreProfile<Data> | undefined)?.Data.coins, 5, "coins");
			}));

	describe("games that copy some state into Data only when a session ends", () => {
		function buyHouse(lobby: Lobby, key: string): StoreProfile<Data> {
			const profile = lobby.start(key);
			profile.OnLastSave.Connect(() => (profile.Data.odd = { house: true }));
			profile.Data.coins -= 60;
			lobby.server.world.wait(10);
			return profile;
		}

		it("Baton warns once, naming the field and SCAN_BETWEEN_SAVES", () =>
			play((lobby) => {
				for (const key of ["a", "b"]) leave(lobby, buyHouse(lobby, key));
				same(lobby.server.warnings.size(), 1, "warnings");
				expectText(lobby.server.warnings[0], "Data.odd", "SCAN_BETWEEN_SAVES");
			}));

		it("Baton does not warn about an ordinary change right before EndSession", () =>
			play((lobby, world) => {
				for (const key of ["a", "b"]) {
					const profile = lobby.start(key);
					world.wait(10);
					if (key === "a") profile.Data.coins = 1;
					leave(lobby, profile);
				}
				same(lobby.server.warnings.join(), "", "warnings");
			}));

		it("with SCAN_BETWEEN_SAVES off, a crash rolls all data back to the last save, and the next load takes under 14 s", () =>
			play((lobby) => {
				lobby.library.SetConstant("SCAN_BETWEEN_SAVES", 0);
				buyHouse(lobby, "a");
				const [seconds, coins] = timeJoin(lobby.crash());
				same(coins, 0, "coins");
				must(seconds < 14, `${seconds} s`);
			}));

		for (const sender of ["its own", "another"]) {
			it(`with SCAN_BETWEEN_SAVES off, a global update from ${sender} server does not save Data before the autosave`, () =>
				play(({ server }, world) => {
					const [store, other] = [server, world.startServer()].map((each) =>
						each.run(() => {
							const service = createService(each.platform);
							service.SetConstant("SCAN_BETWEEN_SAVES", 0);
							return service.GetProfileStore("Old", template());
						}),
					);
					const profile = server.run(() => store.LoadProfileAsync("a")!);
					const coins = () => world.store("Old").get<{ Data: Data }>("a")!.Data.coins;
					profile.Data.coins = -100;
					const [from, via] = sender === "another" ? [world.servers[1], other] : [server, store];
					world.wait(2);
					from.run(() => via.GlobalUpdateProfileAsync("a", (all) => all.AddActiveUpdate({ Type: "gift" })));
					world.wait(10);
					same(coins(), 0, "coins before the autosave");
					world.wait(20);
					same(
						`${coins()} ${profile.GlobalUpdates.GetActiveUpdates().size()}`,
						"-100 1",
						"coins and updates",
					);
				}));
		}
	});

	for (const late of [8, 11, 15]) {
		it(`Save finishes within the time of two requests if the DataStore suddenly takes ${late} s to respond`, () =>
			play((lobby, world) => {
				const profile = lobby.start();
				world.wait(10);
				world.faults.add({ service: "DataStore", store: "Players", effect: "delay", seconds: late });
				const since = world.now();
				profile.Data.coins = 1;
				lobby.save(profile);
				must(world.now() - since < 2 * (late + 1), `${world.now() - since} s`);
			}));

		it(`StartSessionAsync finishes within the time of one request if the DataStore suddenly takes ${late} s to respond`, () =>
			play((lobby, world) => {
				world.wait(10);
				world.faults.add({ service: "DataStore", store: "Players", effect: "delay", seconds: late });
				const [seconds] = timeJoin(lobby);
				must(seconds < late + 2, `${seconds} s`);
			}));
	}

	it("ProfileService's meta tags are saved within 30 s, even with an AUTO_SAVE_PERIOD of 300", () =>
		play(({ server }, world) => {
			const profile = server.run(() => {
				const service = createService(server.platform);
				service.SetConstant("AUTO_SAVE_PERIOD", 300);
				return service.GetProfileStore("Old", template()).LoadProfileAsync("a")!;
			});
			profile.SetMetaTag("ProfilePurchaseIds", ["P"]);
			world.wait(30);
			same(canonical(profile.MetaData.MetaTagsLatest.get("ProfilePurchaseIds")), canonical(["P"]), "the tag");
			const { Version } = profile.KeyInfo;
			world.wait(100);
			same(profile.KeyInfo.Version, Version, "the version, while no tag waits");
		}));

	it("a game can set its own fields, such as session or context, on drop-in profiles and stores", () =>
		play((lobby) => {
			const service = lobby.server.run(() =>
				createService(lobby.server.platform).GetProfileStore("Old", template()),
			);
			const [profile, old] = [lobby.start(), lobby.server.run(() => service.LoadProfileAsync("a")!)];
			for (const owner of [profile, old, lobby.store, service]) {
				for (const name of [
					"session",
					"context",
					"fields",
					"messages",
					"processed",
					"refresh",
					"onEnded",
					"afterSave",
				])
					(owner as unknown as Map<string, unknown>).set(name, {});
			}
			profile.Data.coins = 5;
			lobby.server.run(() => old.Release());
			leave(lobby, profile);
			same(lobby.start().Data.coins, 5, "coins");
			must(lobby.server.run(() => service.LoadProfileAsync("a")) !== undefined, "loaded again");
		}));

	it("a crash after a driver's save also recovers the drop-in change made in the same frame", () =>
		play((lobby, world) => {
			const open = ({ server }: Lobby) =>
				server.run(() => {
					const driver = new DataDriver({ name: "Pets", defaults: { pets: 0 }, platform: server.platform });
					driver.attach();
					return driver.load("a", { waitForLock: true, handoffSeconds: 30 }).unwrap();
				});
			const [profile, pets] = [lobby.start(), open(lobby)];
			world.wait(4);
			lobby.server.run(() => {
				profile.Data.coins -= 100;
				pets.edit((data) => (data.pets += 1));
				pets.save().unwrap();
			});
			lobby.server.crash();
			const fresh = new Lobby(world);
			same(`${fresh.start().Data.coins} ${open(fresh).data.pets}`, "-100 1", "coins and pets");
		}, 3));
};
