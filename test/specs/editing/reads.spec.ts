import { editing, transaction } from "../../../src";
import { same, thrownBy } from "../assertions";
import { Change, COMMITS, defaults, DELIVERIES, EDITS, forEachWay, pay, petsOf, Ways, withScene } from "./scene";

const OTHERS: Ways = { product: (scene, change) => scene.buy(change), take: (scene, change) => scene.sell(change) };

export = () => {
	describe("profile.data", () => {
		it("shows the draft's changes inside an edit, commit, message, product or escrow function", () => {
			forEachWay({ ...EDITS, ...COMMITS, ...DELIVERIES, ...OTHERS }, {}, (scene, run) => {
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
			withScene({}, (scene) => {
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
			withScene({ starter: { pets: table.create(1000, { name: "cat" }) } }, ({ ann }) => {
				ann.edit((data) => {
					for (const _ of $range(1, 70)) same(ann.data.coins, 50, "the coins");
					data.coins += 1;
					same(ann.data.coins, 51, "the coins");
				}).unwrap();
			});
		});

		it("is a frozen copy of the draft whose items a nested update can match by identity", () => {
			withScene({}, ({ ann }) => {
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
			withScene({}, (scene) => {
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
			withScene({}, (scene) => {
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

		it("shows the draft of a lockless key, in every handle", () => {
			const ways: Ways = {
				queue: (scene, change) =>
					scene
						.guild()
						.queue(scene.lobby.driver.message<undefined>("add", editing(change as () => void)), undefined),
				"driver.transaction": (scene, change) =>
					scene.lobby.driver
						.transaction(
							[scene.guild()],
							editing(([data]) => change(data)),
						)
						.unwrap(),
			};
			forEachWay(ways, {}, (scene, run) => {
				const coins = () => scene.lobby.driver.lockless("Guild").unwrap().data!.coins;
				run((data) => {
					data.coins = coins() + 1;
					data.coins = coins() + 1;
				});
				same(coins(), 52, "the coins");
				same(scene.guild().data!.coins, 52, "the coins after a rerun");
				scene.expectWarnings();
			});
			withScene({}, (scene) => {
				const guild = scene.guild();
				transaction([scene.ann, guild], (ctx) => {
					ctx.edit(guild, (data) => (data.coins = 7));
					ctx.edit(scene.ann, (data) => (data.coins += guild.data!.coins));
				}).unwrap();
				scene.expectCoins("57, 50, 50");
				scene.expectWarnings();
			});
		});

		it("shows the drafts of other drivers inside a commit", () => {
			withScene({}, (scene) => {
				const { ann, bob, lobby } = scene;
				const bank = lobby.newDriver({ name: "Bank", defaults }).load("Bank").unwrap();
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
			withScene({}, ({ ann }) => {
				const change: Change = (data) => [data.xp++, ann.data, ann.update(() => defaults)];
				thrownBy(() => ann.edit(change), "would overwrite");
			});
		});
	});

	it("a nested update that ignores its argument causes no warning if its result is built from the current profile.data", () => {
		withScene({}, (scene) => {
			const { ann } = scene;
			const isGranted = scene.buy(() => {
				ann.increment("coins", 100);
				const spent = { ...ann.data, coins: ann.data.coins - 100, xp: 1 };
				ann.update(() => spent);
			});
			same(`${isGranted} ${ann.data.coins} ${ann.data.xp}`, "true 50 1", "the purchase");
			scene.expectWarnings();
		});
	});

	it("a nested update that returns a copy from before the edit throws, even after a read of profile.data", () => {
		withScene({ starter: { pets: [{ name: "dragon" }] } }, ({ ann, bob }) => {
			bob.onChanged.connect(() => ann.data.xp);
			const old = ann.data;
			for (const change of [() => pay(ann, bob, 50), () => [ann.set("pets", []), ann.data.xp]])
				thrownBy(
					() => ann.edit(() => [change(), ann.update(() => ({ ...old, xp: 1 }))]),
					"restored the old data",
				);
		});
	});
};
