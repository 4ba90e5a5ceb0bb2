import { simulate } from "../../../kit/cloud/simulate";
import { DriverOptions, fromDataStore2, fromLapis, fromProfileStore } from "../../../src";
import { expectText, failureOf, holds, must, same, textOf, thrownBy } from "../assertions";
import { Coins, Game, KEY, playWith, STORE, USER } from "../game";
import { receiptOf, Shop } from "../receipts/shop";

const asIs = (data: unknown) => data as Coins;
const profileOf = (Data: object, MetaTags = {}) => ({ Data, MetaData: { MetaTags }, GlobalUpdates: [0, []] });

/** Plays a game that moves over from ProfileStore, unless `driver` says otherwise, with `old` stored. */
function moving(old: unknown, driver: Partial<DriverOptions<Coins>>, body: (shop: Shop) => void): void {
	simulate({}, (world) => {
		world.store(STORE).set(KEY, old);
		body(new Shop(world, { driver: { importLegacy: fromProfileStore(asIs), ...driver } }).attach());
	});
}

export = () => {
	describe("a purchase that the old game has granted is not granted again", () => {
		const options = { purchaseIds: (data: unknown) => (data as { bought?: Array<string> }).bought };
		const own = { coins: 100, bought: ["P1"] };
		const many = table.create(300, "").map((_, index) => `P${300 - index}`);
		for (const [where, old, importLegacy] of [
			["a meta tag", profileOf({ coins: 100 }, { ProfilePurchaseIds: ["P1"] }), fromProfileStore(asIs)],
			["a long PurchaseIdCache", profileOf({ coins: 100, PurchaseIdCache: many }), fromProfileStore(asIs)],
			["the game's own field", profileOf(own), fromProfileStore(asIs, options)],
			["Lapis", { data: own, migrationVersion: 0 }, fromLapis(asIs, options)],
			["DataStore2", own, fromDataStore2(STORE, asIs, options)],
		] as const) {
			it(`if its id was recorded in ${where}`, () => {
				moving(old, { importLegacy }, (shop) => {
					shop.join();
					same(`${shop.answer()} ${shop.coins()}`, "granted 100", "the old purchase");
					same(`${shop.answer(receiptOf("new"))} ${shop.coins()}`, "granted 200", "a new one");
				});
			});
		}

		it("the load fails if purchaseIds does not return a list of strings", () => {
			const importLegacy = fromProfileStore(asIs, options);
			moving(profileOf({ bought: { P1: true } }), { importLegacy }, (shop) => {
				expectText(failureOf(shop.tryLoad()).message, "a list of strings");
			});
		});
	});

	it("fromProfileStore passes the meta tags to convert, and keeps them in the record", () => {
		const importLegacy = fromProfileStore((_data, _messages, { metaTags }) => ({ coins: metaTags.n as number }));
		moving(profileOf({}, { n: 4 }), { importLegacy }, (shop) => {
			shop.release(shop.load()).unwrap();
			same(shop.coins(), 4, "coins");
			expectText(textOf(shop.record()), `MetaTags=${textOf({ n: 4 })}`);
		});
	});

	it("importLegacy receives the key's metadata in a load, send, flush or peek, and the metadata is kept", () => {
		const importLegacy = fromLapis((_data, _version, { metadata }) => metadata as Coins);
		playWith({ driver: { importLegacy }, attach: false }, (lobby, world) => {
			const { driver } = lobby;
			const keys = ["load", "send", "flush", "peek"];
			lobby.run(() => {
				const store = driver.platform.dataStores.GetDataStore(STORE);
				for (const key of keys)
					store.UpdateAsync(key, () => $tuple({ data: {}, migrationVersion: 0 }, [USER], { coins: 4 }));
				driver.load("load").unwrap().release().unwrap();
				driver
					.message<number>("nothing", (data) => data)
					.send("send", 0)
					.unwrap();
				const shared = driver.lockless("flush").unwrap();
				shared.queue(
					driver.message<boolean>("see", (data, seen) => ({ ...data, seen })),
					true,
				);
				shared.save().unwrap();
			});
			for (const key of keys) {
				same(lobby.run(() => driver.peek(key)).unwrap()?.coins, 4, key);
				same(textOf(world.store(STORE).info(key)!.metadata), textOf({ coins: 4 }), key);
			}
		});
	});

	it("an import adds missing defaults before it runs the check", () => {
		const defaults = { coins: 0, gems: 0 };
		moving(profileOf({ coins: 70 }), { defaults, check: (data) => "gems" in (data as object) }, (shop) => {
			same(textOf(shop.join().profile.data), textOf({ coins: 70, gems: 0 }), "the data");
		});
	});

	describe("migrateImports", () => {
		const migrations = [
			{ name: "double", migrate: (data: unknown) => ({ gold: (data as { gold: number }).gold * 2 }) },
			{ name: "rename", migrate: (data: unknown) => ({ coins: (data as { gold: number }).gold }) },
		];
		for (const { migrateImports, coins } of [
			{ migrateImports: true, coins: 140 },
			{ migrateImports: "rename", coins: 70 },
			{ migrateImports: false, coins: 0 },
		]) {
			it(`set to ${migrateImports} runs the migrations that it selects once, turning 70 imported gold into ${coins} coins`, () => {
				moving(profileOf({ gold: 70 }), { migrations, migrateImports }, (shop) => {
					shop.release(shop.load()).unwrap();
					same(shop.load().data.coins, coins, "coins");
					same(shop.server.warnings.join(), "", "the warnings");
				});
			});
		}

		it("is required by a driver that imports and migrates, in Studio and on a live server", () =>
			simulate({}, (world) => {
				const importLegacy = (value: unknown) => value as never;
				for (const isStudio of [true, false]) {
					const create = (driver: Partial<DriverOptions<Coins>>) =>
						new Game(world, { on: world.startServer({ isStudio }), driver });
					thrownBy(() => create({ importLegacy, migrations }), 'set "migrateImports"', "the first migration");
					create({ importLegacy, migrations, migrateImports: false });
					create({ importLegacy });
					create({ migrations });
				}
			}));

		it("leaves the old record unchanged if a migration throws, and rejects an unknown migration name", () => {
			moving(profileOf({}), { migrations, migrateImports: true }, (shop) => {
				expectText(failureOf(shop.tryLoad()).message, '"double" threw');
				same(textOf(shop.record()), textOf(profileOf({})), "the record");
				thrownBy(() => new Game(shop.world, { driver: { migrations, migrateImports: "typo" } }), '"typo"');
			});
		});

		it("runs no migration on an old record without data or messages, which gets the starter data", () => {
			moving({ GlobalUpdates: [1, []] }, { migrations, migrateImports: true, starter: { coins: 9 } }, (shop) => {
				same(shop.join().profile.data.coins, 9, "coins");
			});
		});
	});

	it("a damaged record of Baton is not imported as a new player", () => {
		moving({ Data: { coins: 70 }, Meta: { Turn: "1", Migrations: [] } }, { importLegacy: asIs }, (shop) => {
			expectText(failureOf(shop.tryLoad()).message, "Meta.Turn", "restoreAt");
		});
	});

	for (const [listed, hasFirst, outcome] of [
		[2, true, 70],
		[9, true, "roblox"],
		[9, false, 0],
	] as const) {
		it(`if DataStore2 lists ${listed} backups and ${hasFirst ? "only the first" : "none"} exists, the load ${outcome === "roblox" ? "fails" : `gets ${outcome} coins`}`, () => {
			playWith({ driver: { importLegacy: fromDataStore2("Main", asIs) } }, (lobby, world) => {
				for (let nth = 1; nth <= listed; nth++)
					world.dataStores.orderedValues("Main/7", "global").set(`${nth}`, nth);
				if (hasFirst) world.store("Main/7").set("1", { coins: 70 });
				const { profile, cause } = lobby.arrive();
				same(profile?.data.coins ?? cause?.type, outcome, "the outcome");
			});
		});
	}

	it("each load whose convert throws warns with the key, the error and advice to correct that function", () => {
		moving(profileOf({}), { importLegacy: fromProfileStore<Coins>(() => error("no hotbar")) }, (shop) => {
			shop.arrive();
			shop.tryLoad();
			same(shop.server.warnings.size(), 2, "warnings");
			for (const text of shop.server.warnings) {
				expectText(text, KEY, "invalid_record", "no hotbar", "Correct that function");
				must(!holds(text, "Give the driver") && !holds(text, "has the field"), text);
			}
			expectText(shop.server.kicks[0].message, "tell the developers");
		});
	});
};
