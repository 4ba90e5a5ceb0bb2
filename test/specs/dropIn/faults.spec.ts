import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { Scanner } from "../../../src/dropIn/scans/scanner";
import { StoreProfile } from "../../../src/dropIn/storeTypes";
import { DataDriver } from "../../../src/driver/dataDriver";
import { holds, must, same } from "../assertions";
import { Lobby } from "./lobby";
import { canonical, Data, template } from "./programs";

function play(body: (lobby: Lobby, world: World) => void): void {
	simulate({ profile: "live" }, (world) => body(new Lobby(world), world));
}

function send({ server, store }: Lobby, coins: number): void {
	server.run(() => store.MessageAsync("a", { coins }));
}

function takeGifts({ server }: Lobby, profile: StoreProfile<Data>, max = math.huge): StoreProfile<Data> {
	server.run(() =>
		profile.MessageHandler<{ coins: number }>(({ coins }, processed) => {
			if (coins > max) return;
			profile.Data.coins += coins;
			processed();
		}),
	);
	return profile;
}

/** The player leaves and comes back while the data store is down. */
function rejoin(lobby: Lobby, profile: StoreProfile<Data>): StoreProfile<Data> {
	const { world } = lobby.server;
	const outage = world.faults.add({ service: "DataStore", effect: "failBefore" });
	lobby.server.run(() => profile.EndSession());
	world.wait(20);
	world.after(10, () => outage.remove());
	return lobby.start();
}

export = () => {
	it("a first load that is cancelled in an outage leaves the template, not empty data", () =>
		play((lobby, world) => {
			const since = world.now();
			world.faults.add({ service: "DataStore", key: "a", effect: "failBefore", until: since + 8 });
			same(lobby.start("a", { Cancel: () => world.now() > since + 2 }), undefined, "the profile");
			world.wait(40);
			same(canonical(lobby.start().Data), canonical(template()), "the data");
		}));

	it("a session that loses its lock warns with session_lost only if Data has changed, even without a scan", () => {
		for (const coins of [7, 0]) {
			play((lobby, world) => {
				lobby.server.run(() => lobby.library.SetConstant("SCAN_BETWEEN_SAVES", 0));
				lobby.server.run(() => lobby.library.SetConstant("AUTO_SAVE_PERIOD", 3000));
				const profile = lobby.start();
				profile.Data.coins += coins;
				world.faults.add({ service: "Messaging", op: "Deliver", effect: "drop" });
				new Lobby(world).start("a", { Steal: true });
				world.waitUntil(() => !profile.IsActive(), 600);
				const warnings = lobby.server.warnings.filter((text) => holds(text, "[session_lost]"));
				same(warnings.size(), coins > 0 ? 1 : 0, `the warnings for ${coins} coins`);
			});
		}
	});

	it("a load whose write hangs takes 20 s longer", () =>
		play((lobby, world) => {
			const since = world.now();
			world.faults.add({ service: "DataStore", key: "a", effect: "hang", count: 1 });
			same(lobby.start().IsActive(), true, "whether it is active");
			expect(world.now() - since).to.be.near(21, 1);
		}));

	describe("while each write takes 15 s", () => {
		const slow = { service: "DataStore", op: "UpdateAsync", key: "a", effect: "delay", seconds: 15 } as const;

		it("a save is sent once", () =>
			play((lobby, world) => {
				const profile = lobby.start();
				const since = world.now();
				world.faults.add(slow);
				profile.Data.coins = 1;
				lobby.save(profile);
				same(world.trace.calls.filter(({ key, at }) => key === "a" && at > since).size(), 1, "calls");
			}));

		it("a Save queued behind another save finishes within 36 s", () =>
			play((lobby, world) => {
				const profile = lobby.start();
				world.faults.add(slow);
				lobby.server.run(() => profile.Save());
				world.wait(1);
				const since = world.now();
				profile.Data.coins = 1;
				same(lobby.save(profile).coins, 1, "coins");
				must(world.now() - since < 36, `it took ${world.now() - since} s`);
			}));
	});

	it("a Save during a trade fires OnAfterSave only once its own change is stored, not for the trade's write", () =>
		simulate({ profile: "fast" }, (world) => {
			const lobby = new Lobby(world);
			const [ann, bob] = [lobby.start("a"), lobby.start("b")];
			const slow = { service: "DataStore", op: "UpdateAsync", key: "a", effect: "delay" } as const;
			world.wait(5);
			// The trade and the receipt come while an earlier save is on its way.
			world.faults.add({ ...slow, seconds: 0.5, until: world.now() + 0.2 });
			world.faults.add({ ...slow, seconds: 8, from: world.now() + 0.2 });
			ann.Data.coins = 2;
			lobby.server.run(() => ann.Save());
			world.wait(0.2);
			lobby.server.spawn(() => lobby.store.TradeAsync([ann, bob], () => (bob.Data.coins = 1)));
			world.wait(0.1);
			ann.Data.coins = 7;
			lobby.save(ann);
			same((lobby.stored().Data as Data).coins, 7, "stored coins");
		}));

	describe("a MessageAsync message is applied exactly once", () => {
		it("if its write is slow", () =>
			play((lobby, world) => {
				world.faults.add({ service: "DataStore", key: "a", effect: "delay", seconds: 40, count: 1 });
				send(lobby, 5);
				world.wait(60);
				same(takeGifts(lobby, lobby.start()).Data.coins, 5, "coins");
			}));

		it("if the player rejoins during an outage and processes a second message", () =>
			play((lobby) => {
				send(lobby, 1);
				send(lobby, 10);
				const back = takeGifts(lobby, rejoin(lobby, takeGifts(lobby, lobby.start(), 1)));
				lobby.save(back);
				same(lobby.save(back).coins, 11, "coins");
			}));

		it("if Data gains an oversized string after the handler has run [long]", () =>
			play((lobby, world) => {
				send(lobby, 5);
				takeGifts(lobby, lobby.start()).Data.odd = "x".rep(4_200_000);
				const other = new Lobby(world);
				same(takeGifts(other, other.start()).Data.coins, 5, "coins");
			}));

		it("if Data becomes too large to save at all after the handler has run [long]", () =>
			play((lobby, world) => {
				send(lobby, 5);
				takeGifts(lobby, lobby.start()).Data.odd = table.create(12_000, "\x01".rep(60));
				const other = new Lobby(world);
				same(takeGifts(other, other.start()).Data.coins, 5, "coins");
			}));
	});

	it("an ended profile fires OnAfterSave once, even if the player rejoins during an outage", () =>
		play((lobby, world) => {
			const profile = lobby.start();
			const saved = new Array<number>();
			profile.OnAfterSave.Connect(({ coins }) => saved.push(coins));
			profile.Data.coins = 5;
			rejoin(lobby, profile);
			world.wait(90);
			same(saved.join(), "5", "after it");
		}));

	for (const when of ["before", "during"]) {
		it(`stores a SetAsync that begins ${when} the shutdown`, () =>
			play((lobby, world) => {
				const { server, store } = lobby;
				send(lobby, 1);
				const view = server.run(() => store.GetAsync("a")!);
				view.Data.coins = 7;
				world.faults.add({ service: "DataStore", key: "a", effect: "delay", seconds: 8 });
				if (when === "before") server.run(() => server.task.spawn(() => view.SetAsync()));
				else lobby.start("b").OnLastSave.Connect(() => view.SetAsync());
				server.shutdown();
				world.wait(40);
				same((lobby.stored().Data as Data | undefined)?.coins, 7, "coins");
			}));
	}

	for (const ending of ["shutdown", "crash"] as const) {
		it(`a shareWith driver loads and saves a drop-in's array with a hole unchanged after a ${ending}`, () =>
			play((lobby, world) => {
				const profile = lobby.start();
				profile.AddUserId(1);
				profile.Data.odd = [1, undefined, 3];
				world.wait(4);
				if (ending === "crash") lobby.server.crash();
				else lobby.server.shutdown();
				const server = world.startServer();
				server.run(() => {
					const driver = new DataDriver({
						name: "Players",
						defaults: template(),
						platform: server.platform,
						shareWith: "ProfileStore",
						key: (player: Player) => `Player_${player.UserId}`,
					});
					driver.attach();
					const loaded = driver.load("a", { waitForLock: true, handoffSeconds: 15 }).unwrap();
					same(canonical(loaded.data), canonical(profile.Data), "loaded");
					loaded.edit((data) => (data.coins += 1)).unwrap();
					loaded.release().unwrap();
				});
				same(canonical(lobby.stored().Data), canonical({ ...profile.Data, coins: 1 }), "stored");
			}));
	}

	it("the next scan runs within 11 s after the server stalls for 2 s during a scan", () =>
		simulate({}, (world) => {
			const server = world.startServer();
			let stalled = 0;
			const scanner = new Scanner({ ...server.platform, clock: () => world.now() + stalled, warn: () => {} });
			server.run(() => {
				scanner.add({
					scan() {
						stalled = 2;
					},
					commit() {},
				});
				scanner.awaitPass(2);
			});
			must(world.now() < 11, `the next pass came after ${world.now()} s`);
		}));
};
