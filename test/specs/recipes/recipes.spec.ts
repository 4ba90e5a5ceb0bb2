import { Platform } from "../../../src/platform/platform";
import { simulate } from "../../../kit/cloud/simulate";
import { same } from "../assertions";
import { Coins, Game, playWith, SETTLE_SECONDS } from "../game";
import { Network } from "../replication/network";
import { bind, sourceOf, useReplica } from "./bindings";
import { Features, SHARES } from "./features";
import { VisitCounter, options, PlayerData } from "./flamework";
import { unmount } from "./libraries";
import { atomOf } from "./ownDataClient";
import { preview } from "./preview";

// The pages show these files: `test/node/docs/docs.test.ts` compares them.
export = () => {
	describe("recipe: a player's own data on the client", () => {
		it("the atom updates when the replica changes", () => {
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
		it("each binding follows its part of the replica until it is unmounted", () => {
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
					new VisitCounter(playerData).onInit();
					playerData.onStart();
					return playerData.driver.waitForProfile(player).unwrap();
				});
				world.wait(0.1);
				same(profile.data.coins, 10, "the coins");
				same(profile.data.visits, 1, "the visits");
			});
		});
	});

	describe("recipe: feature flags", () => {
		it("a percentage that one server sets applies on the others after their next refresh", () => {
			simulate({}, (world) => {
				const features = [1, 2].map(() => {
					const { server, driver } = new Game<typeof SHARES>(world, { driver: { defaults: SHARES } });
					return { server, all: server.run(() => new Features(driver)) };
				});
				const [here, there] = features;
				same(there.all.isOn("trading", 99), false, "a feature before the first read");
				there.server.run(() => there.all.refresh());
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
};
