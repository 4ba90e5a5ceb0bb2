import { editing, Result, trade, transaction } from "../../../src";
import { expectText, failureOf, same, textOf, thrownBy } from "../assertions";
import { Game, KEY, playWith, recordWith, STORE, USER } from "../game";

interface Armory {
	readonly coins: number;
	readonly weapons: Record<string, { readonly level: number }>;
}

const STICK = { stick: { level: 1 } };
const driver = { defaults: { coins: 0, weapons: {} }, starter: { weapons: STICK } };
const disarm = ({ coins }: { readonly coins: number }): Armory => ({ coins, weapons: {} });

export = () => {
	describe("the driver's starter data", () => {
		it("is given only once, so an item that a player gives away does not return at the next load", () => {
			playWith<Armory>({ driver }, (lobby) => {
				const friend = lobby.load("friend");
				for (let visit = 1; visit <= 3; visit++) {
					const own = lobby.load();
					const gift = () =>
						transaction([own, friend], (ctx) => {
							if (ctx.get(own).weapons.stick === undefined) return false;
							ctx.set(own, disarm(ctx.get(own)));
							ctx.set(friend, { ...ctx.get(friend), coins: ctx.get(friend).coins + 1 });
						});
					lobby.run(gift).unwrap();
					lobby.release(own).unwrap();
				}
				same(friend.data.coins, 1, "the sticks given");
				same(lobby.server.warnings.join(), "", "the warnings");
			});
		});

		it("is added to a record that a message or flush creates, but not to an existing or imported one", () => {
			const importLegacy = (coins: unknown) => ({ coins }) as Armory;
			playWith<Armory>({ driver: { ...driver, importLegacy }, attach: false }, (lobby, world) => {
				const gift = lobby.driver.message<number>("gift", (data, coins) => ({ ...data, coins }));
				lobby.run(() => gift.send(USER, 5)).unwrap();
				const guild = lobby.run(() => lobby.driver.lockless("guild")).unwrap();
				lobby.run(() => guild.queue(gift, 5));
				lobby.save(guild).unwrap();
				for (const key of [KEY, "guild"])
					same(textOf(lobby.record(key)!.Data), textOf({ coins: 5, weapons: STICK }), key);
				world.store(STORE).set("old", recordWith({ coins: 5 }));
				world.store(STORE).set("imported", 5);
				for (const key of ["old", "imported"]) same(textOf(lobby.load(key).data.weapons), "{}", key);
			});
		});

		it("makes the constructor throw if it is unstorable or fails the check", () => {
			playWith<Armory>({ driver }, (_, world) => {
				thrownBy(
					() => new Game(world, { driver: { starter: { coins: 0 / 0 } } }),
					'"starter"',
					"starter.coins",
				);
				const check = (data: unknown) => (data as Armory).coins >= 0;
				thrownBy(() => new Game(world, { driver: { check, starter: { coins: -1 } } }), '"starter"', "check");
			});
		});
	});

	describe("a field that the defaults would restore cannot be removed through", () => {
		const ways: Record<string, (driver: Game<Armory>["driver"], key: string) => Result<unknown>> = {
			update: (own, key) => own.load(key).unwrap().update(disarm),
			edit: (own, key) =>
				own
					.load(key)
					.unwrap()
					.edit((data) => {
						delete data.weapons.stick;
					}),
			lockless: (own, key) => {
				const guild = own.lockless(key).unwrap();
				const remove = own.message<number>(
					"disarm",
					editing((data) => {
						delete data.weapons.stick;
					}),
				);
				guild.queue(remove, 0);
				return guild.save();
			},
			message: (own, key) =>
				own
					.message<number>(
						key,
						editing((data) => {
							delete data.weapons.stick;
						}),
					)
					.send(key, 0),
			transaction: (own, key) => own.transaction([own.load(key).unwrap()], ([data]) => [disarm(data)]),
			trade: (own, key) =>
				trade(own.load(key).unwrap(), own.load(`${key}2`).unwrap(), (mine, yours) => [disarm(mine), yours]),
		};
		for (const [name, remove] of pairs(ways)) {
			it(name, () => {
				playWith<Armory>({ driver: { defaults: { coins: 0, weapons: STICK } }, attach: false }, (lobby) => {
					lobby.world.store(STORE).set("a", recordWith({ coins: 0, weapons: STICK }));
					const result = lobby.run(() => remove(lobby.driver, "a"));
					lobby.world.wait(60);
					// The send succeeds, and its message waits.
					const told = name === "message" ? lobby.server.warnings.join() : failureOf(result).message;
					expectText(told, "data.weapons.stick,", '"starter"');
					lobby.run(() => lobby.driver.saveAll()).unwrap();
					same(textOf((lobby.record("a")!.Data as Armory).weapons), textOf(STICK), "the stored weapons");
				});
			});
		}
	});
};
