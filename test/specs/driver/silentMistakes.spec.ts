import {
	boundReceipts,
	DataDriver,
	editing,
	escrow,
	Migration,
	Profile,
	receipts,
	stock,
	trade,
	transaction,
} from "../../../src";
import { create } from "../../../src/dropIn/profileStore";
import { expectText, failureOf, same, thrownBy } from "../assertions";
import { Game, KEY, playWith, recordWith, STORE, USER } from "../game";
import { PRODUCT, receiptOf } from "../receipts/shop";

interface Data {
	coins: number;
	music: boolean;
	pets: Array<string>;
	house: { rooms: number; garden?: { trees: number } };
}

const defaults = (): Data => ({ coins: 100, music: true, pets: [], house: { rooms: 1, garden: { trees: 0 } } });
/** Each warning names a line of this file. */
const HERE = "silentMistakes.spec:";

interface Scene {
	readonly lobby: Game<Data>;
	readonly driver: DataDriver<Data>;
	readonly ann: Profile<Data>;
	readonly bob: Profile<Data>;
	readonly bank: DataDriver<{ coins: number }>;
	/** Sends Ann a message with this function. */
	readonly send: (apply: (data: Data, value: number) => Data) => void;
	readonly buy: (product: (data: Data) => Data) => unknown;
}

/** All warnings of a server on which `body` runs twice. */
function warningsOf(body: (scene: Scene, nth: number) => unknown): ReadonlyArray<string> {
	let warnings: ReadonlyArray<string> = [];
	playWith<Data>({ driver: { defaults: defaults() }, attach: false }, (lobby) => {
		const { driver } = lobby;
		const [ann, bob] = [lobby.load(), lobby.load("Player_8")];
		const bank = lobby.run(
			() => new DataDriver({ name: "Bank", defaults: { coins: 0 }, platform: lobby.server.platform }),
		);
		let buyer = undefined as Game<Data> | undefined;
		for (const nth of $range(1, 2)) {
			const send: Scene["send"] = (apply) => driver.message(`m${nth}`, apply as never).send(USER, 5);
			const buy: Scene["buy"] = (product) => {
				if (buyer === undefined) {
					buyer = new Game<Data>(lobby.world, {
						on: lobby.server,
						driver: { name: "B", defaults: defaults() },
					});
					buyer.attach().join();
				}
				const answer = receipts<Data>(buyer.driver, { [PRODUCT]: product as never })(receiptOf(`P${nth}`));
				same(answer, Enum.ProductPurchaseDecision.PurchaseGranted, "the answer");
			};
			lobby.run(() => body({ lobby, driver, ann, bob, bank, send, buy }, nth));
			lobby.world.wait(10);
		}
		warnings = lobby.server.warnings;
	});
	return warnings;
}

function slip(title: string, parts: Array<string>, body: Parameters<typeof warningsOf>[0]): void {
	const warnings = warningsOf(body);
	same(warnings.size(), 1, `${title}: the count of [${warnings.join("\n")}]`);
	expectText(warnings[0], HERE, ...parts);
}

const withoutPets = (data: object) => ({ ...data, pets: undefined }) as unknown as Data;
const nothing = (_data: unknown): void => {};

/** Two profiles of the drop-in on that server. */
function dropInOf({ server }: Game<Data>, nth: number) {
	const store = create(server.platform).New(`Tables${nth}`, { coins: 0 });
	return { store, a: store.StartSessionAsync("a"), b: store.StartSessionAsync("b") };
}

function migrated(stored: object, migrations: Array<Migration>): ReadonlyArray<string> {
	let warnings: ReadonlyArray<string> = [];
	playWith<Data>({ driver: { defaults: defaults(), migrations }, attach: false }, (lobby, world) => {
		for (const key of [KEY, "Player_8"]) {
			world.store(STORE).set(key, recordWith(stored));
			lobby.load(key);
		}
		warnings = lobby.server.warnings;
	});
	return warnings;
}

export = () => {
	const check = (title: string, parts: Array<string>, body: Parameters<typeof warningsOf>[0]) =>
		it(title, () => slip(title, parts, body));

	describe("a product's handler that tries to decline by its return value", () => {
		const { NotProcessedYet } = Enum.ProductPurchaseDecision;
		check("a product's handler causes a warning if it returns a string", ["paid for nothing"], ({ buy }) =>
			buy(editing<Data>(() => "inventory full")),
		);
		check(
			"a product's handler causes a warning if it returns NotProcessedYet after a change",
			["NotProcessedYet", "data.coins"],
			({ buy }) =>
				buy(
					editing<Data>((data) => {
						data.coins += 1;
						return NotProcessedYet;
					}),
				),
		);

		it("causes no warning if it returns nothing and changes only another profile", () => {
			const heard = warningsOf(({ buy, bob }) => {
				buy(
					editing<Data>((_) => {
						bob.increment("coins", 5);
					}),
				);
			});
			same(heard.join("\n"), "", "the warnings");
		});
	});

	describe("Baton warns if a field that the defaults would restore is removed", () => {
		const ERASED = ["erased data.pets", "Keep all fields"];
		check("Baton warns if a default field is removed by update", ERASED, ({ ann }) => ann.update(withoutPets));
		check(
			"Baton warns if a default field is removed by an edit, at any depth",
			["erased data.house.garden.trees", "starter"],
			({ ann }) => ann.edit((data) => (data.house.garden = {} as never)),
		);
		check("Baton warns if a default field is removed by set", ["erased data.house.garden"], ({ ann }) =>
			ann.set("house", { rooms: 2 }),
		);
		check("Baton warns if a default field is removed by a trade", ERASED, ({ ann, bob }) =>
			trade<Data>(ann, bob, (a, b) => [a, withoutPets(b)]),
		);
		check("Baton warns if a default field is removed by ctx.set", ERASED, ({ ann }) =>
			transaction([ann], (ctx) => ctx.set(ann, withoutPets(ann.data))),
		);
		check("Baton warns if a default field is removed by driver.transaction", ERASED, ({ driver, ann }) =>
			driver.transaction([ann], ([a]) => [withoutPets(a)]),
		);
		check("Baton warns if a default field is removed by a message", ERASED, ({ send }) => send(withoutPets));
		check("Baton warns if a default field is removed by a product", ERASED, ({ buy }) =>
			buy((data) => withoutPets({ ...data, coins: data.coins + 1 })),
		);
		check(
			"Baton warns if a default field is removed by a lockless edit that waits for its flush",
			["erased data.coins"],
			({ bank }) => {
				const key = bank.lockless("G").unwrap();
				key.edit((data) => (data.coins = undefined!));
				key.save();
			},
		);
		for (const isFetched of [true, false]) {
			check(
				`Baton warns if a default field is removed by a lockless set, ${isFetched ? "after" : "before"} a fetch`,
				["data.house.garden"],
				({ driver }) => {
					const key = driver.lockless("G").unwrap();
					if (isFetched) key.fetch();
					key.set("house", { rooms: 2 });
					key.save();
				},
			);
		}
		check(
			"Baton warns if a default field is removed by an escrow",
			ERASED,
			({ driver, ann }, nth) =>
				nth === 1 &&
				stock(driver, "s", { count: 1, take: () => 1, give: (data) => (data.pets = undefined!) }).run(ann),
		);

		it("by a migration", () => {
			const migrate = (data: unknown) => ({ ...defaults(), coins: (data as { gold: number }).gold, house: {} });
			const heard = migrated({ gold: 70, house: { rooms: 4 } }, [{ name: "gold", migrate }]);
			same(heard.size(), 1, heard.join("\n"));
			expectText(heard[0], HERE, '"gold"', "erased data.house.rooms");
		});

		it("but not if a later migration adds the field again", () => {
			const rename = (from: string, to: string): Migration => ({
				name: to,
				migrate: (data) => ({ ...(data as object), [to]: rawget(data, from), [from]: undefined }),
			});
			same(migrated({ coins: 5 }, [rename("coins", "gold"), rename("gold", "coins")]).join(), "", "warnings");
		});
	});

	describe("Baton warns about an assignment to the data field", () => {
		const assign = (profile: object, field: string) => ((profile as Record<string, unknown>)[field] = defaults());
		check(
			"Baton warns of an assignment to the data field of a profile",
			["profile.data", "not saved", "edit"],
			({ ann }) => {
				const own = assign(ann, "data");
				same(ann.data, own, "what is read");
				ann.increment("coins", 1);
				expect(ann.data).never.to.equal(own);
			},
		);
		check(
			"Baton warns of an assignment to the data field spelled profile.Data",
			["profile.Data", "not saved"],
			({ ann }) => assign(ann, "Data"),
		);
		check("Baton warns of an assignment to the data field of a lockless profile", ["profile.data"], ({ bank }) =>
			assign(bank.lockless("G").unwrap(), "data"),
		);
	});

	describe("Baton warns if a function returns nothing where its intent is unclear", () => {
		const COMMITS = ["returned nothing", "Return false"];
		check("Baton warns of returning nothing in a trade that changes nothing", COMMITS, ({ ann, bob }) =>
			same(trade<Data>(ann, bob, editing(nothing)).unwrap(), "committed", "the answer"),
		);
		check("Baton warns of returning nothing in a trade that changes one side", COMMITS, ({ ann, bob }) =>
			trade<Data>(
				ann,
				bob,
				editing((a) => {
					a.coins -= 10;
				}),
			),
		);
		check("Baton warns of returning nothing in a transaction", COMMITS, ({ ann }) => transaction([ann], nothing));
		check("Baton warns of returning nothing in driver.transaction", COMMITS, ({ driver, ann }) =>
			driver.transaction([ann], editing(nothing) as never),
		);
		check("Baton warns of returning nothing in a product", ["is granted"], ({ buy }) => buy(editing(nothing)));
		check("Baton warns of returning nothing in a give that returns early", ['"give"'], ({ driver, ann }, nth) =>
			stock(driver, `s${nth}`, { count: 1, take: () => 1, give: nothing }).run(ann),
		);
		for (const step of ["take", "decide"]) {
			const forgetful = (data: { coins: number }): undefined => {
				data.coins += 1;
			};
			check(
				`Baton warns of returning nothing in a ${step} that has changed the data`,
				[`"${step}"`, "declines"],
				({ driver, bank, ann }, nth) =>
					escrow(driver, bank, `e${nth}`, {
						take: () => 1,
						decide: () => 1,
						refund: nothing,
						[step]: forgetful,
					}).run(ann, "G"),
			);
		}
	});

	describe("Baton warns if a commit's function changes only one profile and returns a string", () => {
		const COMMITS = ["returned a string", "1 of 2", "Return false"];
		const pay = (data: { coins: number }) => {
			data.coins -= 10;
			return "the bag is full";
		};
		check("Baton warns of returning a string after a one-sided change in a trade", COMMITS, ({ ann, bob }) =>
			same(trade<Data>(ann, bob, editing(pay)).unwrap(), "committed", "the answer"),
		);
		check("Baton warns of returning a string after a one-sided change in a transaction", COMMITS, ({ ann, bob }) =>
			transaction([ann, bob], (ctx) => {
				ctx.edit(ann, pay);
				return "the bag is full" as never;
			}),
		);
		check(
			"Baton warns of returning a string after a one-sided change in driver.transaction",
			COMMITS,
			({ driver, ann, bob }) =>
				driver.transaction(
					[ann, bob],
					editing<Array<Data>>(([a]) => pay(a)),
				),
		);
		check("Baton warns of returning a string after a one-sided change in TradeAsync", COMMITS, ({ lobby }, nth) => {
			const { store, a, b } = dropInOf(lobby, nth);
			store.TradeAsync([a, b], () => pay(a.Data));
		});
	});

	describe("a commit whose function changes a drop-in profile that it was not given causes no warning", () => {
		const quiet = (title: string, body: (scene: Scene, dropIn: ReturnType<typeof dropInOf>) => unknown) =>
			it(title, () => {
				const heard = warningsOf((scene, nth) => {
					const dropIn = dropInOf(scene.lobby, nth);
					body(scene, dropIn);
					same(dropIn.b.Data.coins, 1, "the other's coins");
				});
				same(heard.join("\n"), "", "the warnings");
			});
		quiet("a product with editing", ({ buy }, { b }) => buy(editing((_) => nothing((b.Data.coins += 1)))));
		quiet("a product without editing", ({ buy }, { b }) =>
			buy((data) => {
				b.Data.coins += 1;
				return data;
			}),
		);
		quiet("a trade", ({ ann, bob }, { b }) =>
			trade<Data>(
				ann,
				bob,
				editing((mine) => {
					mine.coins -= 1;
					b.Data.coins += 1;
				}),
			),
		);
		quiet("a transaction", ({ ann }, { b }) => transaction([ann], () => nothing((b.Data.coins += 1))));
		quiet("TradeAsync", (_, { store, a, b }) => store.TradeAsync([a], () => nothing((b.Data.coins += 1))));
	});

	describe("Baton warns if a function both changes its draft and returns different data", () => {
		const IGNORED = ["changed its draft", "returned other data"];
		const withPet = (data: Data): Data => ({ ...data, pets: [...data.pets, "Rex"] });
		const sell = (payer: Data, getter = payer): Data => {
			payer.coins -= 10;
			return withPet(getter);
		};
		check("Baton warns of changing the draft and returning other data in an edit", IGNORED, ({ ann }) =>
			ann.edit((data) => sell(data)),
		);
		check("Baton warns of changing the draft and returning other data in a product", IGNORED, ({ buy }) =>
			buy(editing((data) => sell(data))),
		);
		check("Baton warns of changing the draft and returning other data in ctx.edit", IGNORED, ({ ann }) =>
			transaction([ann], (ctx) => ctx.edit(ann, (data) => sell(data))),
		);
		check("Baton warns of changing the draft and returning other data in a trade", IGNORED, ({ ann, bob }) =>
			trade<Data>(
				ann,
				bob,
				editing((a, b) => [a, sell(a, b)]),
			),
		);
	});

	check(
		"a product that returns its data unchanged causes a warning that shows how to write a donation",
		["is granted", "throw", "donation", "editing(() => true)"],
		({ buy }) => buy((data) => data),
	);

	it("a product that returns true without a change, and a ctx.edit that sets the current value, cause no warning", () => {
		const heard = warningsOf(({ buy, driver, ann }) => {
			// These two have to compile.
			receipts(driver, { [PRODUCT]: editing(() => true) });
			boundReceipts(
				driver,
				editing(() => true),
			);
			buy(editing(() => true));
			transaction([ann], (ctx) => ctx.edit(ann, (data) => (data.music = true)));
			transaction([ann], (ctx) => ctx.edit(ann, (data) => (data.coins = 100)));
		});
		same(heard.join("\n"), "", "the warnings");
	});

	describe("errors and warnings suggest a fix", () => {
		check(
			"the warning suggests leaving out editing() if it is passed to edit",
			["leave out editing()"],
			({ ann }) => ann.edit(editing<Data>((data) => (data.coins += 1))),
		);

		it("table.remove for a hole in an array, and editing for a write to frozen data", () => {
			warningsOf(({ ann, bob }) => {
				const holed = ann.edit((data) => {
					data.pets = ["a", "b", "c"];
					data.pets[1] = undefined!;
				});
				expectText(failureOf(holed).message, "table.remove");
				const frozen = (a: unknown) => ((a as Data).coins = 1) as never;
				thrownBy(() => trade<Data>(ann, bob, frozen), "readonly table", "editing");
			});
		});
	});

	it("correct edits, messages, purchases, trades, transactions and escrows cause no warning", () => {
		const heard = warningsOf(({ driver, bank, ann, bob, send, buy }, nth) => {
			ann.edit((data) => {
				data.music = false;
			});
			ann.edit((data) => data.coins > 1000 && (data.coins -= 1000));
			(ann as unknown as Record<string, unknown>).note = nth;
			send(
				editing((data) => {
					data.music = !data.music;
				}),
			);
			driver
				.message<void>(
					`mute${nth}`,
					editing((data) => {
						data.music = false;
					}),
				)
				.send(USER);
			buy(editing((data) => (data.coins += 1)));
			buy(editing(() => {}));
			trade<Data>(
				ann,
				bob,
				editing((a, b) => {
					a.coins -= 1;
					b.coins += 1;
				}),
			);
			trade<Data>(
				ann,
				bob,
				editing(() => true),
			);
			transaction([ann, bob], (ctx) => ctx.edit(ann, (data) => (data.coins += ctx.get(bob).coins)));
			for (const answer of [(a: Data) => a, (a: Data, b: Data) => [a, { ...b }]]) {
				const pay = editing<Data, void, false>((a, b) => {
					a.coins -= 1;
					b.coins += 1;
					return answer(a, b);
				});
				trade<Data>(ann, bob, pay);
			}
			driver.message<number>(`same${nth}`, (data) => data).send(USER, 1);
			transaction([ann], () => true);
			driver.transaction([ann], (all) => all);
			escrow(driver, bank, `vote${nth}`, { take: () => 1, decide: (key) => ++key.coins, give: () => {} }).run(
				ann,
				"G",
			);
			escrow(driver, bank, `no${nth}`, {
				take: (data) => (data.coins -= 1) > 1e6,
				decide: () => 1,
				refund: nothing,
			}).run(ann, "G");
		});
		same(heard.join("\n"), "", "the warnings");
	});
};
