import {
	boundReceipts,
	DataDriver,
	editing,
	escrow,
	Migration,
	Profile,
	Result,
	receipts,
	stock,
	trade,
	transaction,
} from "../../../src";
import { create } from "../../../src/dropIn/profileStore";
import { expectText, failureOf, same, textOf, thrownBy } from "../assertions";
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
	/** Buys this product, and expects the grant, unless `isGranted` is false. */
	readonly buy: (product: (data: Data) => Data, isGranted?: boolean) => unknown;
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
			const buy: Scene["buy"] = (product, isGranted = true) => {
				if (buyer === undefined) {
					buyer = new Game<Data>(lobby.world, {
						on: lobby.server,
						driver: { name: "B", defaults: defaults() },
					});
					buyer.attach().join();
				}
				const answer = receipts<Data>(buyer.driver, { [PRODUCT]: product as never })(receiptOf(`P${nth}`));
				same(answer === Enum.ProductPurchaseDecision.PurchaseGranted, isGranted, "the grant");
				if (!isGranted) same(textOf(buyer.ready[0].profile.data), textOf(defaults()), "the buyer's data");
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

/** Runs `body` twice, and asserts that it changes neither player. Returns all warnings. */
function unchangedBy(body: Parameters<typeof warningsOf>[0]): ReadonlyArray<string> {
	return warningsOf((scene, nth) => {
		body(scene, nth);
		for (const { key, data } of [scene.ann, scene.bob])
			same(textOf(data), textOf(defaults()), `the data of ${key}`);
	});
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
	/** Declares a spec of a call that returns an error with these `parts`. */
	const rejects = (title: string, parts: Array<string>, body: (scene: Scene, nth: number) => Result<unknown>) =>
		it(title, () => {
			unchangedBy((scene, nth) => expectText(failureOf(body(scene, nth)).message, HERE, ...parts));
		});
	/** Declares a spec of a call that throws an error with these `parts`. */
	const throws = (title: string, parts: Array<string>, body: Parameters<typeof warningsOf>[0]) =>
		it(title, () => {
			unchangedBy((scene, nth) => thrownBy(() => body(scene, nth), HERE, ...parts));
		});
	/** Declares a spec of a function that is kept for a later try, with a warning that has these `parts`. */
	const defers = (title: string, parts: Array<string>, body: Parameters<typeof warningsOf>[0]) =>
		it(title, () => expectText(unchangedBy(body).join(), HERE, ...parts));

	describe("a product's handler that tries to decline by its return value", () => {
		const { NotProcessedYet } = Enum.ProductPurchaseDecision;
		check("a product's handler causes a warning if it returns a string", ["is granted"], ({ buy }) =>
			buy(editing<Data>(() => "inventory full")),
		);
		defers(
			"a product's handler that returns NotProcessedYet after a change is declined",
			["[purchase_deferred]"],
			({ buy }) =>
				buy(
					editing<Data>((data) => {
						data.coins += 1;
						return NotProcessedYet;
					}),
					false,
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

	describe("a field that the defaults would restore", () => {
		const REMOVED = ["removes data.pets", "Keep every field"];
		rejects("a default field cannot be removed by update", REMOVED, ({ ann }) => ann.update(withoutPets));
		rejects(
			"a default field cannot be removed by an edit, at any depth",
			["removes data.house.garden.trees", "starter"],
			({ ann }) => ann.edit((data) => (data.house.garden = {} as never)),
		);
		rejects("a default field cannot be removed by set", ["removes data.house.garden"], ({ ann }) =>
			ann.set("house", { rooms: 2 }),
		);
		rejects("a default field cannot be removed by a trade", REMOVED, ({ ann, bob }) =>
			trade<Data>(ann, bob, (a, b) => [a, withoutPets(b)]),
		);
		rejects("a default field cannot be removed by ctx.set", REMOVED, ({ ann }) =>
			transaction([ann], (ctx) => ctx.set(ann, withoutPets(ann.data))),
		);
		rejects("a default field cannot be removed by driver.transaction", REMOVED, ({ driver, ann }) =>
			driver.transaction([ann], ([a]) => [withoutPets(a)]),
		);
		defers("a default field cannot be removed by a message", REMOVED, ({ send }) => send(withoutPets));
		defers("a default field cannot be removed by a product", REMOVED, ({ buy }) =>
			buy((data) => withoutPets({ ...data, coins: data.coins + 1 }), false),
		);
		rejects("a default field cannot be removed by a queued message", ["removes data.coins"], ({ bank }, nth) => {
			const key = bank.lockless("G").unwrap();
			const remove = bank.message<undefined>(
				`remove${nth}`,
				editing((data) => (data.coins = undefined!)),
			);
			key.queue(remove, undefined);
			return key.save();
		});
		for (const isFetched of [true, false]) {
			rejects(
				`a default field cannot be removed by a lockless set, ${isFetched ? "after" : "before"} a fetch`,
				["data.house.garden"],
				({ driver }) => {
					const key = driver.lockless("G").unwrap();
					if (isFetched) key.fetch();
					const edited = key.set("house", { rooms: 2 });
					return edited.success ? key.save() : edited;
				},
			);
		}
		defers(
			"a default field cannot be removed by an escrow",
			REMOVED,
			({ driver, ann }, nth) =>
				nth === 1 &&
				stock(driver, "s", { count: 1, take: () => 1, give: (data) => (data.pets = undefined!) }).run(ann),
		);

		it("may be removed below the top level by a migration, with a warning", () => {
			const migrate = (data: unknown) => ({ ...defaults(), coins: (data as { gold: number }).gold, house: {} });
			const heard = migrated({ gold: 70, house: { rooms: 4 } }, [{ name: "gold", migrate }]);
			same(heard.size(), 1, heard.join("\n"));
			expectText(heard[0], HERE, '"gold"', "erased data.house.rooms");
		});

		it("may be removed by a migration without a warning if a later one adds it again", () => {
			const rename = (from: string, to: string): Migration => ({
				name: to,
				migrate: (data) => ({ ...(data as object), [to]: rawget(data, from), [from]: undefined }),
			});
			same(migrated({ coins: 5 }, [rename("coins", "gold"), rename("gold", "coins")]).join(), "", "warnings");
		});
	});

	describe("an assignment to the data field throws", () => {
		const assign = (profile: object, field: string) =>
			((profile as Record<string, unknown>)[field] = { ...defaults(), coins: 1 });
		throws("an assignment to profile.data throws", ["profile.data cannot be assigned", "edit"], ({ ann }) =>
			assign(ann, "data"),
		);
		throws("an assignment to profile.Data throws", ["profile.Data cannot be assigned"], ({ ann }) =>
			assign(ann, "Data"),
		);
		throws(
			"an assignment to the data of a lockless profile throws",
			["profile.data cannot be assigned"],
			({ bank }) => assign(bank.lockless("G").unwrap(), "data"),
		);
	});

	describe("a function that returns nothing where its intent is unclear", () => {
		const COMMITS = ["returned nothing", "Return false", "[edit_rejected]"];
		check("returning nothing cancels a trade that changes nothing, with a warning", COMMITS, ({ ann, bob }) =>
			same(trade<Data>(ann, bob, editing(nothing)).unwrap(), false, "the answer"),
		);
		check("returning nothing cancels a trade that changes one side, with a warning", COMMITS, ({ ann, bob }) => {
			const pay = (a: Data): void => {
				a.coins -= 10;
			};
			same(
				`${trade<Data>(ann, bob, editing(pay)).unwrap()} ${ann.data.coins}`,
				"false 100",
				"the answer and the coins",
			);
		});

		it("cancels a transaction that changes nothing, without a warning", () => {
			const heard = unchangedBy(({ driver, ann }) => {
				same(transaction([ann], nothing).unwrap(), false, "the answer");
				same(
					driver
						.transaction(
							[ann],
							editing((all) => nothing(all)),
						)
						.unwrap(),
					false,
					"the driver's answer",
				);
			});
			same(heard.join("\n"), "", "the warnings");
		});

		check("returning nothing grants a product that changes nothing, with a warning", ["is granted"], ({ buy }) =>
			buy(editing(nothing)),
		);

		it("finishes a give that changes nothing, without a warning", () => {
			const heard = unchangedBy(({ driver, ann }, nth) => {
				const sale = stock(driver, `s${nth}`, { count: 1, take: () => 1, give: nothing });
				same(sale.run(ann).unwrap().status, "committed", "the status");
			});
			same(heard.join("\n"), "", "the warnings");
		});

		for (const step of ["take", "decide"]) {
			const forgetful = (data: { coins: number }): undefined => {
				data.coins += 1;
			};
			check(
				`returning nothing declines in a ${step} that has changed the data, with a warning`,
				[`"${step}"`, "declines"],
				({ driver, bank, ann }, nth) => {
					if (nth > 1) return;
					const made = escrow(driver, bank, "e", {
						take: () => 1,
						decide: () => 1,
						refund: nothing,
						[step]: forgetful,
					});
					for (const _ of $range(1, 2)) made.run(ann, "G");
				},
			);
		}
	});

	describe("a commit whose function changes only one profile and returns a string throws", () => {
		const COMMITS = ["returned a string", "Return false"];
		const pay = (data: { coins: number }) => {
			data.coins -= 10;
			return "the bag is full";
		};
		throws("a string after a one-sided change throws in a trade", COMMITS, ({ ann, bob }) =>
			trade<Data>(ann, bob, editing(pay as (data: Data) => defined)),
		);
		throws("a string after a one-sided change throws in a transaction", COMMITS, ({ ann, bob }) =>
			transaction([ann, bob], (ctx) => {
				ctx.edit(ann, pay);
				return "the bag is full" as never;
			}),
		);
		throws("a string after a one-sided change throws in driver.transaction", COMMITS, ({ driver, ann, bob }) =>
			driver.transaction(
				[ann, bob],
				editing<Array<Data>>(([a]) => pay(a)),
			),
		);

		it("in TradeAsync", () => {
			warningsOf(({ lobby }, nth) => {
				const { store, a, b } = dropInOf(lobby, nth);
				thrownBy(() => store.TradeAsync([a, b], () => pay(a.Data) as defined), HERE, ...COMMITS);
				same(a.Data.coins, 0, "the coins");
			});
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
					return true;
				}),
			),
		);
		quiet("a transaction", ({ ann }, { b }) => transaction([ann], () => nothing((b.Data.coins += 1))));
		quiet("TradeAsync", (_, { store, a, b }) => store.TradeAsync([a], () => nothing((b.Data.coins += 1))));
	});

	describe("a function that both changes its draft and returns different data fails", () => {
		const IGNORED = ["returned new data", "Write to the draft"];
		const withPet = (data: Data): Data => ({ ...data, pets: [...data.pets, "Rex"] });
		const sell = (payer: Data, getter = payer): Data => {
			payer.coins -= 10;
			return withPet(getter);
		};
		throws("changing the draft and returning other data fails in an edit", IGNORED, ({ ann }) =>
			ann.edit((data) => sell(data)),
		);
		defers("changing the draft and returning other data fails in a product", IGNORED, ({ buy }) =>
			buy(
				editing((data) => sell(data)),
				false,
			),
		);
		throws("changing the draft and returning other data fails in ctx.edit", IGNORED, ({ ann }) =>
			transaction([ann], (ctx) => ctx.edit(ann, (data) => sell(data))),
		);
		throws("changing the draft and returning other data fails in a trade", ["returned a table"], ({ ann, bob }) =>
			trade<Data>(
				ann,
				bob,
				editing((a, b) => [a, sell(a, b)] as defined),
			),
		);
	});

	check(
		"a product that returns its data unchanged causes a warning that shows how to write a donation",
		["is granted", "Return false", "donation", "or true"],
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
		throws("the error suggests leaving out editing() if it is passed to edit", ["leave out editing()"], ({ ann }) =>
			ann.edit(editing<Data>((data) => (data.coins += 1))),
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
