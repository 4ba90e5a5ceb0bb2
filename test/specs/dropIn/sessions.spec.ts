import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { create as createService } from "../../../src/dropIn/profileService";
import { StoreProfile } from "../../../src/dropIn/storeTypes";
import { DataDriver } from "../../../src/driver/dataDriver";
import { fromProfileStore } from "../../../src/importers/fromProfileStore";
import { expectText, must, same } from "../assertions";
import { Lobby } from "./lobby";
import { canonical, Data, ODD, template } from "./programs";

function play(body: (lobby: Lobby, world: World) => void, seed = 1): void {
	simulate({ seed, profile: "live" }, (world) => body(new Lobby(world), world));
}

function takeGifts(profile: StoreProfile<Data>): void {
	profile.MessageHandler<{ coins: number }>(({ coins }, processed) => {
		profile.Data.coins += coins;
		processed();
	});
}

export = () => {
	describe("a drop-in's load after a crash", () => {
		it("rule T1.3: recovers nested changes, user ids and metadata from 4 s before the crash, within 14 s", () =>
			play((lobby, world) => {
				const profile = lobby.start();
				const { pets } = profile.Data;
				pets.push({ level: 1 });
				profile.AddUserId(1);
				lobby.save(profile);
				pets[0].level = 2;
				profile.AddUserId(2);
				profile.RobloxMetaData = { rank: 3 };
				const back = lobby.crash().start();
				must(world.now() - lobby.server.endedAt! <= 14, "in within 14 s");
				same(
					canonical([back.Data, back.UserIds, back.RobloxMetaData]),
					canonical([profile.Data, [1, 2], { rank: 3 }]),
					"profile",
				);
				same(lobby.server.warnings.join(), "", "warnings");
			}));

		it("finds a transfer neither duplicated nor lost if its receiver had just left", () => {
			for (const seed of $range(1, 10)) {
				play((lobby, world) => {
					const [giver, friend] = [lobby.start("a"), lobby.start("b")];
					world.wait(5 + seed / 3);
					giver.Data.coins -= 1;
					friend.Data.coins += 1;
					lobby.server.run(() => friend.EndSession());
					world.wait(seed / 8);
					lobby.server.crash();
					const fresh = new Lobby(world);
					same(fresh.start("a").Data.coins + fresh.start("b").Data.coins, 0, `coins of seed ${seed}`);
				}, seed);
			}
		});

		it("finds both halves of a transfer or neither if its receiver's OnLastSave was yielding", () => {
			for (const tenths of $range(1, 30)) {
				play((lobby, world) => {
					const [giver, friend] = [lobby.start("a"), lobby.start("b")];
					lobby.server.run(() => friend.OnLastSave.Connect(() => lobby.server.task.wait(1)));
					world.wait(5 + tenths / 10);
					giver.Data.coins -= 1;
					friend.Data.coins += 1;
					lobby.server.run(() => friend.EndSession());
					world.wait(0.19);
					lobby.server.crash();
					const fresh = new Lobby(world);
					same(fresh.start("a").Data.coins + fresh.start("b").Data.coins, 0, `coins at moment ${tenths}`);
				});
			}
		});

		it("ends up with each message applied exactly once", () => {
			for (const seconds of $range(0, 6)) {
				play((lobby, world) => {
					takeGifts(lobby.start());
					const other = new Lobby(world);
					other.server.run(() => other.store.MessageAsync("a", { coins: 5 }));
					world.wait(seconds);
					lobby.server.crash();
					const back = other.start();
					other.server.run(() => takeGifts(back));
					same(back.Data.coins, 5, `coins after ${seconds} s`);
				});
			}
		});

		it("recovers ProfileService's meta tags together with the data", () =>
			play((_, world) => {
				const [first, second] = [world.startServer(), world.startServer()];
				const load = (server = first) =>
					server.run(() =>
						createService(server.platform)
							.GetProfileStore({ Name: "P", Scope: "s" }, template())
							.LoadProfileAsync("a")!,
					);
				const profile = load();
				profile.Data.coins = 5;
				profile.SetMetaTag("purchase", "p1");
				world.wait(4);
				same(profile.MetaData.MetaTagsLatest.get("purchase"), undefined, "a tail confirms nothing");
				first.crash();
				const back = load(second);
				same(`${back.Data.coins} ${back.GetMetaTag("purchase")}`, "5 p1", "the purchase");
			}));

		for (const fires of [0, 1]) {
			it(`recovers a change only together with what OnSave adds to it, with ON_SAVE_BEFORE_SCAN ${fires}`, () =>
				play((lobby) => {
					lobby.library.SetConstant("ON_SAVE_BEFORE_SCAN", fires);
					const profile = lobby.start();
					profile.Data.coins = 1;
					profile.OnSave.Connect(() => (profile.Data.pets = [{ level: 1 }]));
					const { coins, pets } = lobby.crash().start().Data;
					same(`${coins} ${pets.size()}`, `${fires} ${fires}`, "coins and pets");
					same(lobby.server.warnings.size(), 1 - fires, "warnings");
				}));
		}
	});

	describe("unusual values in a drop-in's Data", () => {
		it("come out of saves, crash recovery and loads exactly as a plain DataStore would store them", () =>
			play((lobby, world) => {
				const profile = lobby.start();
				profile.Data.odd = ODD.mapFiltered((make) => make() as defined | undefined);
				lobby.save(profile);
				(profile.Data.odd as Array<number>).unshift(0 / 0);
				world.store("Plain").set("a", profile.Data);
				const wanted = canonical(world.store("Plain").get("a"));
				const fresh = lobby.crash();
				const back = fresh.start();
				same(canonical(back.Data), wanted, "loaded");
				same(canonical(fresh.save(back)), wanted, "stored");
			}));

		it("an unstorable value is saved as its last valid value, and reported to OnError once [long]", () =>
			play((lobby) => {
				const profile = lobby.start();
				profile.Data.odd = "good";
				lobby.save(profile);
				for (const bad of [print, profile.Data, new Instance("Folder")]) {
					profile.Data.odd = bad;
					profile.Data.pets.push({ level: 1 });
					lobby.save(profile);
					same(canonical(lobby.save(profile)), canonical({ ...profile.Data, odd: "good" }), "stored");
				}
				same(lobby.errors.size(), 3, "errors");
				expectText(lobby.errors[0], "Data.odd", "function");
				profile.Data.odd = [1, print, 3];
				profile.RobloxMetaData = { text: "x".rep(400) };
				same(canonical(lobby.save(profile).odd), canonical([1, false, 3]), "the list");
				profile.Data.odd = "x".rep(4_200_000);
				lobby.server.run(() => profile.Save());
				lobby.server.world.wait(5);
				same(canonical(profile.LastSavedData.odd), canonical([1, false, 3]), "after too much");
				profile.Data.odd = 1;
				same(lobby.save(profile).odd, 1, "mended");
			}));

		it("an array keeps the elements after a hole through a handoff, a message and a crash", () =>
			play((lobby, world) => {
				lobby.start().Data.odd = ["a", undefined, "c"];
				const other = new Lobby(world);
				other.start();
				lobby.server.run(() => lobby.store.MessageAsync("a", {}));
				same(canonical(other.crash().start().Data.odd), canonical(["a", undefined, "c"]), "the list");
			}));

		it("Data itself can be an array", () =>
			play((lobby) => {
				const profile = lobby.start();
				profile.AddUserId(1);
				profile.Data = [1, 2] as never;
				same(canonical([lobby.save(profile), lobby.stored().UserIds]), canonical([[1, 2], [1]]), "stored");
			}));
	});

	describe("StartSessionAsync", () => {
		it("gets the unsaved data of a running holder within 4 s", () =>
			play((lobby, world) => {
				const other = new Lobby(world);
				lobby.start().Data.coins = 50;
				world.wait(5);
				const since = world.now();
				same(other.start().Data.coins, 50, "coins");
				must(world.now() - since <= 4, `took ${world.now() - since} s`);
			}));

		it("returns the profile to the later of two concurrent calls, and nil to the earlier", () =>
			play((lobby) => {
				let first: unknown = "waiting";
				const second = lobby.server.run(() => {
					lobby.server.task.spawn(() => (first = lobby.store.StartSessionAsync("a")));
					return lobby.store.StartSessionAsync("a");
				});
				must(first === undefined && second.IsActive(), "only the second has a profile");
			}));

		it("with Steal takes the lock within 4 s, and the old session ends without saving", () =>
			play((lobby, world) => {
				const profile = lobby.start();
				lobby.server.pause();
				const since = world.now();
				must(new Lobby(world).start("a", { Steal: true }).IsActive() && world.now() - since < 4, "stolen");
				lobby.server.resume();
				profile.Data.coins = 1;
				same(lobby.save(profile).coins, 0, "coins");
				same(profile.IsActive(), false, "active");
			}));

		it("returns nil after two minutes of an outage, and IsCriticalState is true until after the outage", () =>
			play((lobby, world) => {
				const outage = world.faults.add({ service: "DataStore", effect: "failBefore" });
				same(lobby.start(), undefined, "profile");
				must(world.now() >= 120 && world.now() < 150, `gave up after ${world.now()} s`);
				must(lobby.library.IsCriticalState, "critical");
				outage.remove();
				world.wait(241);
				must(!lobby.library.IsCriticalState && lobby.start().IsActive(), "over");
			}));

		it("waits for the previous session's failing release, and then loads its data", () =>
			play((lobby, world) => {
				lobby.server.run(() => lobby.store.MessageAsync("a", { coins: 5 }));
				const profile = lobby.start();
				lobby.server.run(() => takeGifts(profile));
				const outage = world.faults.add({ service: "DataStore", effect: "failBefore" });
				lobby.server.run(() => profile.EndSession());
				world.wait(20);
				world.after(40, () => outage.remove());
				const back = lobby.start();
				lobby.server.run(() => takeGifts(back));
				same(`${back.LastSavedData.coins} ${back.SessionLoadCount}`, "5 2", "saved coins and loads");
				same(lobby.save(back).coins, 5, "coins");
				same(lobby.stored().GlobalUpdates![1].size(), 0, "messages");
			}));

		it("preserves a stored value that is not a profile in the record's Overwritten field", () =>
			play((lobby, world) => {
				world.store("Players").set("a", 7);
				lobby.save(lobby.start());
				same(lobby.stored().Overwritten, 7, "kept");
			}));

		for (const [importLegacy] of [[undefined], [fromProfileStore((data) => data as Data)]]) {
			it(`opens a record of a driver ${importLegacy ? "with" : "without"} fromProfileStore`, () =>
				play((lobby, world) => {
					const server = world.startServer();
					const options = {
						name: "Players",
						defaults: { ...template(), coins: 7 },
						platform: server.platform,
					};
					server.run(() => new DataDriver({ ...options, importLegacy }).load("a").unwrap().release());
					must(
						lobby.server.run(() => lobby.store.MessageAsync("a", { coins: 5 })),
						"sent",
					);
					const profile = lobby.start();
					lobby.server.run(() => takeGifts(profile));
					same(lobby.save(profile).coins, 12, "coins");
				}));
		}
	});

	describe("a drop-in in Studio", () => {
		it("uses memory without API access", () =>
			play((_, world) => {
				const studio = new Lobby(world, { isStudio: true, apiAccess: false });
				same(studio.save(studio.start()).coins, 0, "coins");
				same(studio.library.DataStoreState, "NoAccess", "state");
				same(studio.stored(), undefined, "record");
				expectText(studio.server.warnings[0], "kept in memory");
			}));

		it("does not save within the first minute as a driver does, but within its own autosave period", () =>
			play((_, world) => {
				const studio = new Lobby(world, { isStudio: true });
				const [ann, bob] = [studio.start("a"), studio.start("b")];
				const coins = () => ["a", "b"].map((key) => (studio.stored(key).Data as Data).coins).join(" ");
				ann.Data.coins -= 60;
				bob.Data.coins += 60;
				world.wait(60);
				same(coins(), "0 0", "the coins before a lock is renewed");
				world.wait(245);
				same(coins(), "-60 60", "the coins after a period");
			}));

		it("loads within 10 s after the previous Studio session stopped without releasing", () =>
			play((_, world) => {
				const studio = new Lobby(world, { isStudio: true });
				studio.start();
				studio.server.crash();
				must(new Lobby(world, { isStudio: true }).start().IsActive() && world.now() < 10, "in");
			}));
	});
};
