import { editing, Profile, trade, transaction } from "../../../src";
import { expectText, failureOf, same, thrownBy } from "../assertions";
import { playWith } from "../game";
import { COMMITS, Data, defaults, DELIVERIES, EDITS, forEachWay, petsOf, Ways, withScene } from "./scene";

const starter = { pets: [{ name: "cat" }, { name: "dragon" }] };
const PRODUCT: Ways = { product: (scene, change) => scene.buy(change) };

/** Helpers that replace the list of pets with a copy that also has an egg. */
const ADD_EGG: Array<(profile: Profile<Data>) => unknown> = [
	(profile) => profile.set("pets", [...profile.data.pets, { name: "egg" }]),
	(profile) => profile.update((data) => ({ ...data, pets: [...data.pets, { name: "egg" }] })),
	(profile) => profile.edit((data) => (data.pets = [...data.pets, { name: "egg" }])),
];

export = () => {
	describe("profile.update inside an edit of the same profile", () => {
		it("receives the draft's contents, and references to unchanged tables of the draft stay valid", () => {
			forEachWay({ ...EDITS, ...COMMITS, ...PRODUCT }, { starter }, (scene, run) => {
				run((data) => {
					const { pets } = data;
					data.coins += 1;
					pets.push({ name: "egg" });
					scene.ann.update((own) => ({ ...own, coins: own.coins + 500 })).unwrap();
					data.coins += 2;
					pets.shift();
				});
				scene.expectCoins("553, 50, 50");
				same(petsOf(scene.ann), "dragon, egg", "the pets");
				scene.expectWarnings();
			});
		});

		it("keeps references to a table that it moves valid, and copies a table that it inserts twice", () => {
			withScene({ starter }, ({ ann }) => {
				ann.edit((data) => {
					const [cat, dragon] = data.pets;
					ann.update((own) => ({ ...own, pets: [own.pets[1], own.pets[1], own.pets[0]] })).unwrap();
					cat.name = "lion";
					dragon.name = "hydra";
				}).unwrap();
				same(petsOf(ann), "dragon, hydra, lion", "the pets");
			});
		});

		it("gets the same items as profile.data showed after an earlier nested call", () => {
			for (const addEgg of ADD_EGG) {
				withScene({ starter }, ({ ann }) => {
					ann.edit(() => {
						addEgg(ann);
						const egg = ann.data.pets[2];
						ann.edit((data) => data.pets.shift());
						pcall(() =>
							ann.edit(() => [ann.edit((data) => (data.pets[1].name = "hen")), error("no luck")]),
						);
						ann.update((data) => ({ ...data, pets: data.pets.filter((pet) => pet !== egg) }));
					}).unwrap();
					same(petsOf(ann), "dragon", "the pets");
				});
			}
		});

		it("may write to buffers, remove fields, and return a table of the draft", () => {
			const initial: { bytes: buffer; list: Array<number>; extra?: number } = {
				bytes: buffer.create(1),
				list: [],
			};
			playWith<typeof initial>({ driver: { defaults: initial } }, (lobby) => {
				const { profile } = lobby.join();
				const edit = (data: typeof initial) => {
					data.extra = 1;
					profile.update(({ bytes }) => {
						buffer.writeu8(bytes, 0, 7);
						return { bytes, list: data.list };
					});
					data.list.push(1);
				};
				const { bytes, list, extra } = lobby.run(() => profile.edit(edit).unwrap());
				same(`${buffer.readu8(bytes, 0)} ${list.join()} ${extra}`, "7 1 nil", "the data");
			});
		});

		it("changes nothing if it fails, and fails the edit if it is rejected", () => {
			withScene({}, (scene) => {
				const { ann, bob } = scene;
				const cycle = new Array<object>();
				cycle.push(cycle);
				const update = (result: () => unknown) =>
					ann.update((_) => (bob.increment("coins", 1).success && result()) as Data);
				for (const result of [() => {}, () => false, () => ({ coins: 0 / 0 }), () => ({ cycle })]) {
					const edited = ann.edit((data) => {
						data.coins += 1;
						same(failureOf(update(result)).type, "invalid_data", "the error");
						scene.expectCoins("51, 50, 50");
					});
					same(failureOf(edited).type, "invalid_data", "the edit's error");
				}
				ann.edit((data) => {
					data.coins += 1;
					thrownBy(() => update(() => scene.wait()), "profile.update yielded");
					ann.increment("coins", 1).unwrap();
				}).unwrap();
				scene.expectCoins("52, 50, 50");
			});
		});

		it("may ignore its argument, but then throws if it would overwrite direct writes to the draft", () => {
			withScene({}, (scene) => {
				const { ann } = scene;
				const store = (coins: number) => ann.update(() => ({ ...defaults, coins })).unwrap();
				same(
					scene.buy(() => [store(100), store(550)]),
					true,
					"the grant",
				);
				store(551);
				thrownBy(() => ann.edit((data) => [data.xp++, store(0)]), "would overwrite");
				thrownBy(() => ann.edit((data) => [data.xp++, ann.increment("xp", 1), store(0)]), "would overwrite");
				const twoEdits = () =>
					transaction([ann], (ctx) => {
						ctx.edit(ann, (data) => data.xp++);
						ctx.edit(ann, () => store(0));
					});
				thrownBy(twoEdits, "would overwrite");
				scene.expectCoins("551, 50, 50");
				scene.expectWarnings();
			});
		});
	});

	describe("the error for a lost write", () => {
		it("is thrown for a write to a draft's table that a nested set, update or edit has replaced", () => {
			for (const addEgg of ADD_EGG) {
				forEachWay({ ...EDITS, ...COMMITS }, { starter }, (scene, run) => {
					thrownBy(() => run(({ pets }) => [addEgg(scene.ann), pets.pop()]), "had replaced", '"Player_7"');
					same(petsOf(scene.ann), "cat, dragon", "the pets");
				});
				withScene({ starter }, (scene) => {
					same(
						scene.buy(({ pets }) => [addEgg(scene.ann), pets.pop()]),
						false,
						"the grant",
					);
					expectText(scene.lobby.server.warnings[0], "had replaced", '"Player_7"');
					same(petsOf(scene.ann), "cat, dragon", "the pets");
				});
			}
		});

		it("is thrown if an update that ignores its argument reverts a nested increment, but not its own change", () => {
			withScene({}, (scene) => {
				const store = (coins: number) => scene.ann.update(() => ({ ...defaults, coins }));
				scene.ann.edit(() => [store(60), store(50)]).unwrap();
				thrownBy(
					() => scene.ann.edit(() => [scene.ann.increment("coins", -10), store(50)]),
					"restored the old data.coins",
				);
				scene.expectWarnings();
			});
		});

		it("is thrown for a write to a table nested inside a replaced one", () => {
			withScene({ starter }, (scene) => {
				thrownBy(
					() => scene.ann.edit(({ pets }) => [ADD_EGG[0](scene.ann), (pets[0].name = "lion")]),
					"had replaced",
				);
				same(petsOf(scene.ann), "cat, dragon", "the pets");
			});
		});

		it("is not thrown if the replaced table is only read, stored again, removed, or restored by a rollback", () => {
			withScene({ starter }, (scene) => {
				const { ann, bob, cat } = scene;
				ann.edit(({ pets }) => [ann.set("pets", pets), pets.push({ name: "egg" }), ann.set("pets", pets)]);
				ann.edit(({ pets: [pet] }) => [ann.edit((own) => own.pets.shift()), (pet.name = "sold")]);
				ann.edit(({ pets }) => {
					pcall(() => ann.edit(() => [ann.set("pets", []), error("no luck")]));
					pets.push({ name: "fox" });
				});
				const giveAll = editing<Data, Data, false>(({ pets }, taker) => {
					ann.set("pets", []);
					for (const pet of pets) pet.name = pet.name.upper();
					taker.pets.push(pets[0]);
					bob.edit((data) => data.pets.push(pets[1]));
					cat.edit((data) => data.pets.push(pets[2]));
				});
				trade(ann, bob, giveAll).unwrap();
				same([ann, bob, cat].map(petsOf).join("|"), "|cat, dragon, DRAGON, EGG|cat, dragon, FOX", "the pets");
				scene.expectWarnings();
			});
		});
	});

	describe("an update whose function ignores its argument", () => {
		it("warns once with update_overwrote if it repeatedly overwrites the result of a commit or message", () => {
			forEachWay({ ...COMMITS, ...DELIVERIES, ...PRODUCT }, {}, (scene, run) => {
				for (const coins of $range(51, 53)) {
					run((data) => (data.coins += 500));
					scene.ann.update(() => ({ ...defaults, coins })).unwrap();
					same(scene.lobby.warned("[update_overwrote]"), coins === 51 ? 0 : 1, "the warnings");
				}
				expectText(scene.lobby.server.warnings[0], "update.spec:", "data.coins");
			});
		});

		it("does not warn if it keeps a purchase's change, or overwrites only ordinary edits", () => {
			withScene({}, (scene) => {
				const store = (coins: number, xp: number) => scene.ann.update(() => ({ ...defaults, coins, xp }));
				store(50, 1);
				scene.buy((data) => (data.coins += 500));
				store(550, 2);
				scene.ann.increment("coins", 1);
				store(0, 0);
				scene.expectWarnings();
			});
		});
	});
};
