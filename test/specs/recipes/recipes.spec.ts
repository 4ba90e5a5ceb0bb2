import { Platform } from "../../../src/platform/platform";
import { simulate } from "../../../kit/cloud/simulate";
import { same } from "../assertions";
import { Coins, Game, playWith, SETTLE_SECONDS } from "../game";
import { Network } from "../replication/network";
import { alerts } from "./alerts";
import { bind, sourceOf, useReplica } from "./bindings";
import { Features, SHARES } from "./features";
import { StartingCoins, options, PlayerData } from "./flamework";
import { unmount } from "./libraries";
import { atomOf } from "./ownDataClient";
import { preview } from "./preview";

// The pages show these files: `tools/test/docs.test.ts` compares them.
export = () => {
	describe("recipe: a player's own data on the client", () => {
		it("follows the replica", () => {
			playWith({}, (lobby, world) => {
				const { player, profile } = lobby.join();
				const ownData = atomOf(new Network(lobby, ({ coins }) => ({ coins })).start(player));
				same(ownData(), undefined, "before the snapshot");
				world.wait(0.1);
				same(ownData()!.coins, 0, "the coins at first");
				lobby.earn(profile, 6).unwrap();
				world.wait(0.1);
				same(ownData()!.coins, 6, "the coins after an update");
			});
		});
	});

	describe("recipe: React, Vide and Fusion", () => {
		it("each follows its part of the replica until it is unmounted", () => {
			playWith({}, (lobby, world) => {
				const { player, profile } = lobby.join();
				const own = new Network(lobby, ({ coins }) => ({ coins })).start(player);
				const pick = ({ coins }: Coins): number => coins;
				const [scope, vide] = [new Array<() => void>(), sourceOf(own, pick)];
				const fusion = {
					now: -1,
					set(now: number) {
						this.now = now;
					},
				};
				bind(scope, fusion, own, pick);
				const shown = (): string => `${useReplica(own, pick)} ${vide()} ${fusion.now}`;
				same(shown(), "nil nil -1", "before the snapshot");
				lobby.earn(profile, 6).unwrap();
				world.wait(0.1);
				same(shown(), "6 6 6", "after an update");
				unmount();
				for (const task of scope) task();
				lobby.earn(profile, 1).unwrap();
				world.wait(0.1);
				same(shown(), "6 6 6", "afterwards");
			});
		});
	});

	describe("recipe: a loading screen", () => {
		it("shows the unsaved coins after a crash, long before the load, and nothing at an ordinary join", () => {
			playWith({ profile: "live" }, (lobby, world) => {
				const other = new Game(world).attach();
				world.wait(SETTLE_SECONDS);
				const shown = new Array<string>();
				const enter = (on: Game) => {
					const coming = on.coming();
					const show = ({ coins }: Coins) =>
						shown.push(`${coins} coins, loaded: ${coming.ended !== undefined}`);
					on.server.spawn(() => preview(on.driver, coming.player, show));
					return coming.wait().profile!;
				};
				const profile = enter(lobby);
				world.wait(10);
				lobby.earn(profile, 25).unwrap();
				world.wait(5);
				lobby.server.crash();
				enter(other);
				same(shown.join(), "25 coins, loaded: false", "what was shown");
			});
		});
	});

	describe("recipe: Flamework", () => {
		it("a service that connects in onInit gets every player", () => {
			simulate({}, (world) => {
				const server = world.startServer();
				(options as { platform?: Platform }).platform = server.platform;
				const player = server.join(1);
				const profile = server.run(() => {
					const playerData = new PlayerData();
					new StartingCoins(playerData).onInit();
					playerData.onStart();
					return playerData.driver.waitForProfile(player).unwrap();
				});
				world.wait(0.1);
				same(profile.data.coins, 10, "the coins");
			});
		});
	});

	describe("recipe: feature flags", () => {
		it("a share that one server sets counts on the others after their next look", () => {
			simulate({}, (world) => {
				const features = [1, 2].map(() => {
					const { server, driver } = new Game<typeof SHARES>(world, { driver: { defaults: SHARES } });
					return { server, all: server.run(() => new Features(driver)) };
				});
				const [here, there] = features;
				same(there.all.isOn("trading", 99), true, "a feature that is on");
				same(there.all.isOn("newShop", 0), false, "one that is off");
				here.server.run(() => here.all.set("newShop", 10));
				there.server.run(() => there.all.refresh());
				same(there.all.isOn("newShop", 209), true, "for a player among the ten percent");
				same(there.all.isOn("newShop", 210), false, "for another one");
				same(there.all.isOn("trading", 99), true, "what was not set");
			});
		});
	});

	describe("recipe: monitoring with alerts", () => {
		it("tells once in five minutes when something happens too often", () => {
			let now = 0;
			const heard = new Array<string>();
			const hear = alerts(
				(text) => heard.push(text),
				() => now,
			);
			const lose = (times: number): void => {
				for (let count = 0; count < times; count++) hear("lock.lost", 1, { store: "PlayerData" });
			};
			lose(2);
			now = 301;
			lose(2);
			same(heard.size(), 0, "with two at a time");
			lose(5);
			same(heard.join("|"), "lock.lost in store PlayerData: 3 times within five minutes", "with more");
			now = 700;
			lose(3);
			hear("save.seconds", 1, { store: "PlayerData" });
			same(heard.size(), 2, "five minutes later");
		});

		/** The alerts of a server on which `body` runs. */
		const alertsOf = (body: (lobby: Game) => void): string => {
			const heard = new Array<string>();
			const onMetric = alerts(
				(text) => heard.push(text.split(" ")[0]),
				() => 0,
			);
			playWith({ driver: { onMetric } }, body);
			return heard.join(", ");
		};
		const USERS = [1, 2, 3, 4, 5, 6];

		it("alerts during a MemoryStore outage", () => {
			const heard = alertsOf((lobby) => {
				const { profile } = lobby.join();
				lobby.world.faults.add({ service: "MemoryStore", effect: "failBefore" });
				lobby.earn(profile, 1).unwrap();
				lobby.world.wait(30);
			});
			same(heard, "tails.uncovered", "the alerts");
		});

		it("alerts when joins fail", () => {
			const heard = alertsOf((lobby) => {
				lobby.fault({ effect: "failBefore" });
				for (const user of USERS) lobby.arrive(user);
			});
			same(heard, "join.failed", "the alerts");
		});

		it("stays silent when players recover from a crash, or leave while they wait", () => {
			const heard = alertsOf((lobby) => {
				const crashed = new Game(lobby.world).attach();
				for (const user of USERS) crashed.earn(crashed.join(user).profile, 1).unwrap();
				lobby.world.wait(SETTLE_SECONDS);
				crashed.server.crash();
				const impatient = USERS.map((user) => lobby.coming(user).player);
				lobby.world.wait(1);
				for (const player of impatient) lobby.server.leave(player);
				for (const join of USERS.map((user) => lobby.coming(user)))
					same(join.wait().profile?.data.coins, 1, "the recovered coins");
			});
			same(heard, "", "the alerts");
		});

		it("a server whose saves fail is told of", () => {
			const heard = alertsOf((lobby) => {
				const profile = lobby.run(() => lobby.driver.load("k")).unwrap();
				lobby.fault({ op: "UpdateAsync", effect: "failBefore" });
				lobby.run(() => profile.update(() => ({ coins: 1 }))).unwrap();
				lobby.run(() => profile.save());
			});
			same(heard, "save.failing", "the alerts");
		});
	});
};
