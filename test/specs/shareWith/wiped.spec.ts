import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { DriverOptions } from "../../../src/driver/options";
import { create } from "../../../src/dropIn/profileStore";
import { fromProfileStore } from "../../../src/importers/fromProfileStore";
import { Office } from "../admin/office";
import { same } from "../assertions";
import { Coins, Game, KEY, STORE, USER } from "../game";
import { LIBRARIES, logOf, mixed } from "./scene";

const wipe = (world: World): void => world.store(STORE).set(KEY, "PROFILE_WIPED");

const READERS: Record<string, Partial<DriverOptions<Coins>>> = {
	shareWith: { shareWith: "ProfileService" },
	fromProfileStore: { importLegacy: fromProfileStore((data) => data as Coins) },
};

export = () => {
	describe("a key that an early ProfileService has wiped", () => {
		for (const [name, options] of pairs(READERS)) {
			it(`is empty for a driver with ${name}, so its player starts afresh and gets messages`, () => {
				simulate({}, (world) => {
					wipe(world);
					const lobby = new Game(world, { driver: { ...options, starter: { coins: 10 } } });
					const gift = lobby.run(() => lobby.driver.message("gift", ({ coins }) => ({ coins: coins + 1 })));
					expect(lobby.run(() => lobby.driver.peek(USER)).unwrap()).to.equal(undefined);
					lobby.run(() => gift.send(USER, 1)).unwrap();
					same(lobby.attach().join().profile.data.coins, 11, "the coins");
				});
			});
		}

		for (const library of LIBRARIES) {
			it(`is empty for the ${library} drop-in, which reports no overwritten value`, () => {
				mixed(library, (scene) => {
					wipe(scene.world);
					const dropIn = scene.start("dropIn");
					same(logOf(scene.play(dropIn, "a")), "a", "the data");
					same(dropIn.server.warnings.join(), "", "the warnings");
					expect((scene.record() as { Overwritten?: unknown }).Overwritten).to.equal(undefined);
				});
			});
		}

		it("does not end a query of its versions early", () => {
			simulate({}, (world) => {
				world.store(STORE).set(KEY, { Data: { coins: 500 }, MetaData: {}, GlobalUpdates: [0, []] });
				world.wait(3600);
				wipe(world);
				const server = world.startServer();
				server.run(() => {
					const store = create(server.platform).New(STORE, { coins: 0 });
					const query = store.VersionQuery(KEY, Enum.SortDirection.Descending);
					same(query.NextAsync()?.Data.coins, 0, "the coins of the wiped version");
					same(query.NextAsync()?.Data.coins, 500, "the coins before the wipe");
				});
			});
		});

		it("is empty for the admin tools", () => {
			simulate({}, (world) => {
				wipe(world);
				const office = new Office(world);
				same(office.ask((desk) => desk.look(USER)).unwrap().kind, "nothing", "the kind");
				office.ask((desk) => desk.sendToHandler(USER, "grant", 5, undefined, true)).unwrap();
			});
		});

		it("still reaches a game's own importLegacy", () => {
			simulate({}, (world) => {
				wipe(world);
				const importLegacy = (value: unknown) => ({ coins: (value as string).size() });
				same(new Game(world, { driver: { importLegacy } }).attach().join().profile.data.coins, 13, "the coins");
			});
		});
	});
};
