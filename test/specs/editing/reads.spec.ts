import { editing, transaction } from "../../../src";
import { expectText, same, thrownBy } from "../assertions";
import { Change, COMMITS, defaults, DELIVERIES, EDITS, forEachWay, pay, petsOf, Ways, withScene } from "./scene";

const STRICT = { strict: true };
const OTHERS: Ways = { product: (scene, change) => scene.buy(change), take: (scene, change) => scene.sell(change) };

export = () => {
	describe("with strict, profile.data", () => {
		it("shows every kind of draft to a helper", () => {
			forEachWay({ ...EDITS, ...COMMITS, ...DELIVERIES, ...OTHERS }, STRICT, (scene, run) => {
				run((data) => {
					data.coins += 500;
					data.coins = scene.ann.data.coins + 50;
					return (data.coins = scene.ann.data.coins + 1);
				});
				scene.expectCoins("601, 50, 50");
				scene.expectWarnings();
			});
		});

		it("shows the draft to listeners, spawned threads and async functions", () => {
			withScene(STRICT, (scene) => {
				const { ann, bob, cat, lobby } = scene;
				const seen = new Array<number>();
				const read = () => seen.push(ann.data.coins);
				bob.onChanged.connect(() => [read(), cat.edit(read)]);
				ann.edit(async (data) => [data.coins--, read(), bob.increment("coins", 1)]).unwrap();
				ann.edit((data) => [data.coins--, lobby.server.task.spawn(read)]).unwrap();
				same(seen.join(), "49, 49, 49, 48", "the reads");
				scene.expectWarnings();
			});
		});

		it("shows a write late in a long loop [long]", () => {
			withScene({ ...STRICT, starter: { pets: table.create(1000, { name: "cat" }) } }, ({ ann }) => {
				ann.edit((data) => {
					for (const _ of $range(1, 70)) same(ann.data.coins, 50, "the coins");
					data.coins += 1;
					same(ann.data.coins, 51, "the coins");
				}).unwrap();
			});
		});

		it("is a frozen copy whose items keep their identity, and leaves the draft writable", () => {
			withScene(STRICT, ({ ann }) => {
				ann.edit((data) => {
					const pet = { name: "cat" };
					data.pets.push({ name: "egg" }, pet);
					const [egg, cat] = ann.data.pets;
					pet.name = "lion";
					same(`${cat.name} ${table.isfrozen(cat)}`, "cat true", "the copy");
					ann.update((own) => ({ ...own, pets: own.pets.filter((each) => each !== egg) }));
				}).unwrap();
				same(petsOf(ann), "lion", "the pets");
			});
		});

		it("shows a draft that is unstorable for a while, and drops the writes of a failed inner edit", () => {
			withScene(STRICT, (scene) => {
				const { ann, bob } = scene;
				ann.edit((data) => {
					data.coins = math.huge;
					same(ann.data.coins, math.huge, "the coins");
					data.coins = 1;
					pcall(() => bob.edit(() => error(data.coins++ + ann.data.coins)));
					scene.expectCoins("1, 50, 50");
				}).unwrap();
				scene.expectWarnings();
			});
		});

		it("shows a transaction's changes between its calls", () => {
			withScene(STRICT, (scene) => {
				const profile = scene.ann;
				const seen = new Array<number>();
				const read = () => seen.push(profile.data.coins);
				transaction([profile, scene.bob], (ctx) => {
					const steps = [
						() => ctx.edit(scene.bob, () => ctx.edit(profile, (data) => [data.coins++, read()])),
						() => ctx.edit(profile, (data) => data.coins++),
						() => ctx.set(profile, { ...profile.data, coins: profile.data.coins + 1 }),
						() => scene.cat.edit(() => ctx.set(profile, { ...defaults, coins: 60 })),
						() => pcall(() => ctx.edit(profile, (data) => error(data.coins++))),
					];
					steps.forEach((step) => [step(), read()]);
					return false;
				}).unwrap();
				read();
				same(seen.join(), "51, 51, 52, 53, 60, 60, 50", "the reads");
				scene.expectWarnings();
			});
		});

		it("keeps showing a lockless key's old data, and warns of a read after a change", () => {
			const ways: Ways = {
				edit: (scene, change) => scene.guild().edit(change),
				"driver.transaction": (scene, change) =>
					scene.lobby.driver.transaction(
						[scene.guild()],
						editing(([data]) => change(data)),
					),
			};
			forEachWay(ways, STRICT, (scene, run) => {
				const coins = () => scene.lobby.driver.lockless("Guild").unwrap().data!.coins;
				run((data) => (data.coins = coins() + 1));
				scene.expectWarnings();
				let seen: unknown;
				run((data) => [data.coins++, (seen ??= coins() - data.coins)]);
				same(seen, -1, "the difference");
				scene.expectWarnings("lockless_read");
			});
			withScene(STRICT, (scene) => {
				const guild = scene.guild();
				transaction([scene.ann, guild], (ctx) => {
					ctx.edit(guild, (data) => (data.coins = 0));
					ctx.edit(scene.ann, (data) => (data.coins += guild.data!.coins));
				}).unwrap();
				scene.expectCoins("100, 50, 50");
				scene.expectWarnings("lockless_read");
			});
		});

		it("shows the drafts of other drivers inside a strict commit", () => {
			withScene({}, (scene) => {
				const { ann, bob, lobby } = scene;
				const bank = lobby.newDriver({ name: "Bank", defaults, strict: true }).load("Bank").unwrap();
				transaction([ann, bank], (ctx) => {
					ctx.edit(ann, (data) => [
						data.coins++,
						bob.edit((own) => [own.coins--, scene.expectCoins("51, 49, 50")]),
					]);
				}).unwrap();
				scene.expectWarnings();
			});
		});

		it("does not let an update without parameters overwrite direct writes", () => {
			withScene(STRICT, ({ ann }) => {
				const change: Change = (data) => [data.xp++, ann.data, ann.update(() => defaults)];
				thrownBy(() => ann.edit(change), "would overwrite");
			});
		});
	});

	it("by default a read is stale, and its warning names the read and each edit", () => {
		forEachWay({ ...EDITS, ...OTHERS }, {}, (scene, run) => {
			const read = () => same(scene.ann.data.xp % 2, 0, "the stale read");
			const changes: Array<Change> = [
				(data) => [data.xp++, read(), data.xp++][0],
				(data) => [data.xp--, read(), data.xp--][0],
			];
			for (const change of changes) run(change);
			scene.expectWarnings("stale_read", "stale_read");
			changes.forEach((change, index) =>
				expectText(
					scene.lobby.server.warnings[index],
					`reads.spec:${debug.info(read, "l")[0] + 1} does not show`,
					`reads.spec:${debug.info(change, "l")[0]} (key`,
				),
			);
		});
	});

	it("an update without parameters may restore an old value if it has read the current one", () => {
		for (const strict of [false, true]) {
			withScene({ strict }, (scene) => {
				const { ann } = scene;
				const isGranted = scene.buy(() => {
					ann.increment("coins", 100);
					const spent = { ...ann.data, coins: ann.data.coins - 100, xp: 1 };
					ann.update(() => spent);
				});
				same(`${isGranted} ${ann.data.coins} ${ann.data.xp}`, "true 50 1", "the purchase");
				scene.expectWarnings();
			});
		}
	});

	it("an old copy is still a lost write after a listener's read, or if it restores the old table", () => {
		withScene({ ...STRICT, starter: { pets: [{ name: "dragon" }] } }, ({ ann, bob }) => {
			bob.onChanged.connect(() => ann.data.xp);
			const old = ann.data;
			for (const change of [() => pay(ann, bob, 50), () => [ann.set("pets", []), ann.data.xp]])
				thrownBy(() => ann.edit(() => [change(), ann.update(() => ({ ...old, xp: 1 }))]), "lost_write");
		});
	});
};
