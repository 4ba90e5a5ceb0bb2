import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { leaderboard, trade } from "../../../src";
import { Platform, Store } from "../../../src/platform/platform";
import { create } from "../../../src/dropIn/profileStore";
import { RawRecord } from "../../../src/shareWith/rawRecord";
import { same } from "../assertions";
import { Game, GameOptions, STORE } from "../game";

/** The platform, on which a write that names a negative user id throws. */
function refusingTestPlayers(platform: Platform): Platform {
	const { dataStores } = platform;
	const guarded = new Set<Store>();
	const { GetDataStore: open } = dataStores as unknown as { GetDataStore: (...args: Array<unknown>) => Store };
	rawset(dataStores, "GetDataStore", (...args: Array<defined>) => {
		const store = open(...args);
		if (guarded.has(store)) return store;
		guarded.add(store);
		const { UpdateAsync: update } = store as unknown as { UpdateAsync: Callback };
		rawset(store, "UpdateAsync", (_: unknown, key: string, transform: Parameters<Store["UpdateAsync"]>[1]) =>
			update(store, key, (...found: Parameters<typeof transform>) => {
				const [value, userIds, metadata] = transform(...found);
				if (userIds?.some((userId) => userId < 0) === true) error(`InvalidUserIds: ${key}`);
				return $tuple(value, userIds, metadata);
			}),
		);
		return store;
	});
	return platform;
}

function inStudio(driver: GameOptions["driver"], body: (lobby: Game, world: World) => void): void {
	simulate({}, (world) => {
		const on = world.startServer({ isStudio: true });
		refusingTestPlayers(on.platform);
		const lobby = new Game(world, { on, driver: { studio: "live", ...driver } });
		body(lobby, world);
		same(on.warnings.join(), "", "the warnings");
	});
}

export = () => {
	describe("Studio's test players, whose negative user ids Roblox may reject", () => {
		it("can join, trade, receive messages, appear on a leaderboard and leave", () => {
			inStudio({}, (lobby, world) => {
				const board = lobby.run(() => leaderboard(lobby.driver, "Coins", ({ coins }) => coins));
				const grant = lobby.driver.message("grant", (_, coins: number) => ({ coins }));
				lobby.attach();
				lobby.run(() => grant.send(-1, 9)).unwrap();
				const [ann, bob] = [lobby.join(-1), lobby.join(-2)];
				lobby
					.run(() => trade(ann.profile, bob.profile, (a) => [{ coins: a.coins - 4 }, { coins: 4 }]))
					.unwrap();
				for (const { player } of [ann, bob]) lobby.server.leave(player);
				world.wait(70);
				same(`${lobby.coins("Player_-1")} ${lobby.coins("Player_-2")}`, "5 4", "the coins");
				const top = lobby.run(() => board.top(2)).unwrap();
				same(top.map(({ userId }) => userId).join(" "), "-1 -2", "the board");
			});
		});

		it("can use a transaction on a lockless key, which is stored with only the real user's id", () => {
			inStudio({}, (lobby, world) => {
				const { profile } = lobby.attach().join(-1);
				const guild = lobby.driver.lockless("Guild", [-1, 7]).unwrap();
				lobby.run(() => guild.set("coins", 1)).unwrap();
				lobby.save(guild).unwrap();
				lobby
					.run(() => lobby.driver.transaction([profile, guild], () => [{ coins: 2 }, { coins: 3 }]))
					.unwrap();
				world.wait(10);
				same(lobby.run(() => lobby.driver.peek("Guild")).unwrap()!.coins, 3, "the guild's coins");
				same(world.store(STORE).info("Guild")!.userIds.join(), "7", "its user ids");
			});
		});

		it("are erased with their save slots", () => {
			inStudio({}, (lobby) => {
				lobby.release(lobby.load("Player_-1_slot2", { userIds: [-1] })).unwrap();
				lobby.run(() => lobby.driver.erase(-1)).unwrap();
				expect(lobby.record("Player_-1_slot2")).to.equal(undefined);
			});
		});

		it("are left out of a shareWith record's UserIds, which ProfileStore would send to Roblox", () => {
			inStudio({ shareWith: "ProfileStore" }, (lobby, world) => {
				lobby.release(lobby.attach().join(-1).profile).unwrap();
				same(world.store(STORE).get<RawRecord>("Player_-1")!.UserIds!.size(), 0, "the number of ids");
			});
		});

		it("are saved by the drop-in, even if the game adds a negative id directly to profile.UserIds", () => {
			simulate({}, (world) => {
				const server = world.startServer({ isStudio: true });
				server.run(() => {
					const store = create(refusingTestPlayers(server.platform)).New("Players", { coins: 0 });
					const profile = store.StartSessionAsync("a");
					profile.AddUserId(-1);
					profile.UserIds.push(-2, 7);
					profile.Data.coins = 5;
					profile.EndSession();
				});
				world.wait(10);
				same(world.store("Players").get<{ Data: { coins: number } }>("a")!.Data.coins, 5, "the coins");
				same(world.store("Players").info("a")!.userIds.join(), "7", "the user ids");
			});
		});
	});
};
