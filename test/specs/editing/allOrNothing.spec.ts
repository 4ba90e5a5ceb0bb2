import { BatonError, DataDriver, editing, escrow, Profile, Result, trade, transaction } from "../../../src";
import { DriverOptions } from "../../../src/driver/options";
import { expectText, failureOf, must, same, thrownBy } from "../assertions";
import { Change, COMMITS, Data, defaults, DELIVERIES, forEachWay, petsOf, Scene, withScene } from "./scene";

const OPTION = { allOrNothing: true };
const NAN = 0 / 0;
const LARGE_PETS = [{ name: "x".rep(2000) }];

function plotsOf({ lobby }: Scene, options: Partial<DriverOptions<Data>>): DataDriver<Data> {
	return new DataDriver({ name: "Plots", defaults, platform: lobby.server.platform, ...options });
}

/** Ways to run a function on Ann's draft, with the type of their error if that is not the rejected edit's own. */
const CALLS: Record<string, [(scene: Scene, change: Change) => Result<unknown>, string?]> = {
	"an edit": [({ ann }, change) => ann.edit(change)],
	"a nested edit": [({ ann }, change) => ann.edit(() => ann.edit(change))],
	"an edit inside another profile's": [({ ann, cat }, change) => cat.edit(() => ann.edit(change))],
	"a trade": [({ ann, cat }, change) => trade<Data>(ann, cat, editing(change)), "aborted"],
	"a transaction": [({ ann }, change) => transaction([ann], (ctx) => ctx.edit(ann, change as Callback)), "aborted"],
	take: [(scene, change) => scene.sell((data) => change(data) ?? 1)],
};

/** Each of these prepares a scene, and returns a helper whose edit is rejected. */
const HELPERS: Record<string, (scene: Scene) => () => Result<unknown>> = {
	"a price of NaN": (scene) => () => scene.ann.increment("coins", NAN),
	"a misspelled field": (scene) => () => scene.ann.increment("Coins" as "coins", 1),
	"cut UTF-8": (scene) => () => scene.ann.edit((data) => data.pets.push({ name: "é".sub(1, 1) })),
	"a debt that check rejects": (scene) => () => scene.bob.increment("coins", -500),
	"a profile at maxBytes": (scene) => () => scene.bob.set("pets", LARGE_PETS),
	"a released profile of a driver without the option": (scene) => {
		const plot = plotsOf(scene, {}).load("Plot").unwrap();
		plot.release().unwrap();
		return () => plot.increment("coins", 1);
	},
	"a lockless key": (scene) => {
		const guild = scene.guild();
		return () => guild.increment("coins", -500);
	},
};

export = () => {
	for (const [way, [call, wrapper]] of pairs(CALLS))
		it(`rule E28: with allOrNothing, ${way} changes nothing if a nested edit is rejected, and returns that cause`, () => {
			for (const [name, prepare] of pairs(HELPERS))
				withScene({ ...OPTION, maxBytes: 1000 }, (scene) => {
					const helper = prepare(scene);
					for (const returned of [{}, { value: false }]) {
						let cause!: BatonError;
						const failure = failureOf(
							call(scene, (data) => {
								data.pets.push({ name: "cat" });
								scene.bob.increment("coins", 5);
								cause = failureOf(helper());
								return returned.value;
							}),
						);
						same(failure.type, wrapper ?? cause.type, `the error for ${name}`);
						same(wrapper !== undefined ? failure.cause : failure, cause, `the cause for ${name}`);
						same(petsOf(scene.ann), "", `the pets after ${name}`);
						scene.expectCoins("50, 50, 50");
					}
					same(scene.lobby.warned("fails too, because of allOrNothing"), 1, `the warnings for ${name}`);
					must(call(scene, (data) => (data.xp = 1)).success, "the next call has failed");
				});
		});

	it("with allOrNothing, a rejected nested edit also fails an update, a lockless edit and an escrow's decide", () =>
		withScene(OPTION, (scene) => {
			const { ann, bob, lobby } = scene;
			const guild = scene.guild();
			const change = (data: Data): Data => {
				data.coins += 500;
				bob.increment("coins", -500);
				return data;
			};
			same(failureOf(ann.update((data) => change({ ...data } as Data))).key, bob.key, "the update's cause");
			same(failureOf(guild.edit(change)).key, bob.key, "the lockless edit's cause");
			const sale = escrow(lobby.driver, lobby.driver, "sale", {
				take: (data) => (data.coins -= 1),
				decide: (data) => change(data).coins,
				give: () => true,
				refund: (data) => (data.coins += 1),
			});
			expectText(failureOf(sale.run(ann, "Guild", undefined)).message, bob.key);
			same(guild.fetch().unwrap().coins, 50, "the guild's coins");
			scene.expectCoins("50, 50, 50");
		}));

	it("with allOrNothing, a purchase is not granted if its nested edit is rejected, but may exceed maxBytes", () =>
		withScene({ ...OPTION, maxBytes: 1000 }, (scene) => {
			must(!scene.buy(() => scene.ann.increment("Coins" as "coins", 100)), "the product was granted");
			scene.expectWarnings("edit_rejected", "purchase_deferred");
			same(scene.lobby.warned("Coins"), 2, "the warnings that name the field");
			must(
				scene.buy(() => scene.bob.set("pets", LARGE_PETS)),
				"the large product was declined",
			);
			same(scene.bob.data.pets.size(), 1, "the pets");
		}));

	it("without allOrNothing, a commit succeeds despite a rejected nested edit, and the warning suggests the option", () => {
		for (const strict of [true, false])
			forEachWay(COMMITS, { strict }, (scene, run) => {
				run((data) => {
					scene.ann.increment("xp", NAN);
					data.coins += 1;
				});
				scene.bob.increment("coins", NAN);
				scene.expectCoins("51, 50, 50");
				same(scene.lobby.warned("set the driver option allOrNothing"), 1, "the warnings");
			});
	});

	it("allOrNothing applies if the outer edit's driver has it, or the driver of any profile passed to a commit", () =>
		withScene({}, (scene) => {
			const { ann, bob } = scene;
			const plot = plotsOf(scene, OPTION).load("Plot").unwrap();
			const withRejected = (other: Profile<Data>) => (data: Data) => {
				data.coins += 1;
				plot.increment("xp", 1);
				other.increment("coins", NAN);
			};
			ann.edit(withRejected(plot)).unwrap();
			transaction([ann], (ctx) => ctx.edit(ann, withRejected(plot))).unwrap();
			failureOf(transaction([ann, plot], (ctx) => ctx.edit(plot, withRejected(bob))));
			failureOf(plot.edit(() => ann.edit(withRejected(bob))));
			scene.expectCoins("52, 50, 50");
			same(`${plot.data.coins} ${plot.data.xp}`, "50 2", "the plot");
		}));

	it("with allOrNothing, a rejection inside an onChanged listener fails the listener's edit, not the one that fired it", () =>
		withScene({ ...OPTION, maxBytes: 1000 }, (scene) => {
			const { ann, bob, cat } = scene;
			const guild = scene.guild();
			guild.onChanged.connect(() =>
				ann.edit((data) => {
					data.xp += 1;
					bob.set("pets", LARGE_PETS);
				}),
			);
			const donate = (data: Data): true => {
				data.coins -= 1;
				guild.increment("coins", 1);
				return true;
			};
			ann.edit(donate).unwrap();
			trade<Data>(ann, cat, editing(donate)).unwrap();
			failureOf(ann.edit((data) => donate(data) && bob.increment("coins", NAN)));
			same(`${ann.data.coins} ${guild.data!.coins} ${ann.data.xp}`, "48 52 0", "the coins and the xp");
		}));

	it("with allOrNothing, a rejected nested edit does not fail a message or an escrow's give", () =>
		forEachWay(DELIVERIES, OPTION, (scene, run) => {
			run((data) => {
				data.coins += 1;
				scene.bob.edit((other) => {
					other.coins += 1;
					scene.cat.increment("coins", NAN);
				});
			});
			scene.expectCoins("51, 51, 50");
			same(scene.lobby.warned("function around it"), 0, "the warnings that name the option");
		}));

	it("with allOrNothing, a transfer in onReleasing is atomic whichever profile is released first", () => {
		for (const isPlotFirst of [true, false])
			withScene(OPTION, (scene) => {
				const { ann, lobby } = scene;
				const plots = plotsOf(scene, OPTION);
				const plot = plots.load("Plot").unwrap();
				ann.onReleasing(() =>
					ann.edit((data) => {
						data.coins += plot.data.coins;
						plot.set("coins", 0);
					}),
				);
				for (const each of isPlotFirst ? [plot, ann] : [ann, plot]) each.release().unwrap();
				const stored = `${lobby.driver.peek(ann.key).unwrap()!.coins} ${plots.peek("Plot").unwrap()!.coins}`;
				same(stored, isPlotFirst ? "50 50" : "100 0", "the stored coins");
			});
	});

	it("allOrNothing implies strict, and the constructor throws if it is combined with strict: false", () =>
		withScene(OPTION, (scene) => {
			thrownBy(() => scene.ann.edit((data) => --data.coins < 0), "which allOrNothing rejects");
			thrownBy(() => plotsOf(scene, { ...OPTION, strict: false }), 'remove "strict"');
		}));

	describe("a lockless edit that changes another profile", () => {
		const withdrawal = (to: Profile<Data>) => (data: Data) => {
			data.coins -= 10;
			to.increment("coins", 10);
		};

		it("warns with edit_repeated once a flush reruns it and changes that profile again", () => {
			for (const strict of [true, false])
				withScene({ strict }, (scene) => {
					const guild = scene.guild();
					guild.edit(withdrawal(scene.ann)).unwrap();
					scene.expectWarnings();
					guild.save().unwrap();
					scene.expectWarnings("edit_repeated");
					same(scene.lobby.warned("in a transaction"), 1, "the warnings with the fix");
				});
		});

		it("also warns if it pays another lockless key, or spawns a send", () => {
			for (const way of ["fetched", "unread", "send"])
				withScene({}, (scene) => {
					const [guild, other] = [scene.guild(), scene.lobby.driver.lockless("Other").unwrap()];
					if (way === "fetched") other.fetch().unwrap();
					guild.edit(() => {
						if (way === "send") scene.lobby.server.task.spawn(() => scene.gift.send(scene.bob.key, 10));
						else other.increment("coins", 10);
					});
					guild.save().unwrap();
					scene.expectWarnings("edit_repeated");
				});
		});

		it("does not warn of idempotent changes", () =>
			withScene({}, (scene) => {
				const [guild, other] = [scene.guild(), scene.lobby.driver.lockless("Other").unwrap()];
				guild.edit(() => {
					other.set("xp", 7);
					scene.ann.update((data) => ({ ...data, xp: 7 }));
					scene.lobby.server.task.spawn(() => scene.gift.send(scene.bob.key, 10, { id: "prize" }));
				});
				for (const each of [guild, other]) each.fetch().unwrap();
				guild.save().unwrap();
				scene.wait();
				scene.expectCoins("50, 60, 50");
				scene.expectWarnings();
			}));

		it("does not warn if no rerun changes that profile a second time", () =>
			withScene({}, (scene) => {
				const guild = scene.lobby.driver.lockless("Guild").unwrap();
				const count = (data: object) => ({ ...(data as Data), xp: scene.bob.increment("xp", 1).unwrap().xp });
				guild.update(count);
				guild.update(count);
				guild.save().unwrap();
				guild.fetch().unwrap();
				guild.edit((data) => scene.ann.set("xp", ++data.xp));
				guild.save().unwrap();
				same(scene.ann.data.xp, 3, "the serial number");
				scene.expectWarnings();
			}));

		it("throws with allOrNothing if the key is fetched, and otherwise warns", () =>
			withScene(OPTION, (scene) => {
				const guild = scene.guild();
				thrownBy(() => guild.edit(withdrawal(scene.ann)), "[edit_repeated]");
				same(guild.fetch().unwrap().coins, 50, "the guild's coins");
				scene.expectCoins("50, 50, 50");
				const unread = scene.lobby.driver.lockless("Unread").unwrap();
				unread.edit(withdrawal(scene.ann)).unwrap();
				unread.fetch().unwrap();
				unread.save().unwrap();
				scene.expectWarnings("edit_repeated");
			}));
	});
};
