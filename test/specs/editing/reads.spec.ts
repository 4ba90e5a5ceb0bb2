import { editing, transaction } from "../../../src";
import { expectText, same, thrownBy } from "../assertions";
import { Change, COMMITS, defaults, DELIVERIES, EDITS, forEachWay, pay, petsOf, Ways, withScene } from "./scene";

const STRICT = { strict: true };
const OTHERS: Ways = { product: (scene, change) => scene.buy(change), take: (scene, change) => scene.sell(change) };

export = () => {
	describe("with strict, profile.data", () => {
		it("shows the draft's changes inside an edit, commit, message, product or escrow function", () => {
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

		it("still shows a draft's new write after 70 reads of a large profile in the same edit [long]", () => {
			withScene({ ...STRICT, starter: { pets: table.create(1000, { name: "cat" }) } }, ({ ann }) => {
				ann.edit((data) => {
					for (const _ of $range(1, 70)) same(ann.data.coins, 50, "the coins");
					data.coins += 1;
					same(ann.data.coins, 51, "the coins");
				}).unwrap();
			});
		});

		it("is a frozen copy of the draft whose items a nested update can match by identity", () => {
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

		it("shows a transaction's changes after each ctx.edit and ctx.set, and the old data after a cancel", () => {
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

		it("being read does not stop a nested update that ignores its argument from throwing if it overwrites the draft", () => {
			withScene(STRICT, ({ ann }) => {
				const change: Change = (data) => [data.xp++, ann.data, ann.update(() => defaults)];
				thrownBy(() => ann.edit(change), "would overwrite");
			});
		});
	});

	it("without strict, profile.data shows the old data inside an edit, and stale_read names the read's and the edit's lines", () => {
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

	it("a nested update that ignores its argument causes no warning if its result is built from the current profile.data", () => {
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

	it("with strict, a nested update that returns a copy from before the edit throws lost_write, even after a read of profile.data", () => {
		withScene({ ...STRICT, starter: { pets: [{ name: "dragon" }] } }, ({ ann, bob }) => {
			bob.onChanged.connect(() => ann.data.xp);
			const old = ann.data;
			for (const change of [() => pay(ann, bob, 50), () => [ann.set("pets", []), ann.data.xp]])
				thrownBy(() => ann.edit(() => [change(), ann.update(() => ({ ...old, xp: 1 }))]), "lost_write");
		});
	});
};
