import { FieldOf, LocklessProfile, NumberFieldOf, Profile, trade } from "../../../src";
import { expectText, failureOf, holds, must, same, textOf, thrownBy } from "../assertions";
import { Game, playWith, SETTLE_SECONDS } from "../game";

interface Data {
	readonly coins: number;
	readonly title: string;
	readonly music: boolean;
	readonly pets: ReadonlyArray<{ readonly level: number }>;
	readonly note?: string;
}

const defaults: Data = { coins: 10, title: "", music: true, pets: [{ level: 1 }] };

/** A profile as a Luau game may call it. */
interface Untyped {
	increment(field: unknown, amount?: unknown): ReturnType<Profile<Data>["save"]>;
	set(field: unknown, value?: unknown): ReturnType<Profile<Data>["save"]>;
}

function withBoth(body: (profile: Untyped & { readonly data?: Data }, lobby: Game<Data>) => void): void {
	for (const isLockless of [false, true]) {
		playWith<Data>({ driver: { defaults } }, (lobby) => {
			const profile = isLockless ? lobby.run(() => lobby.driver.lockless("Bank")).unwrap() : lobby.join().profile;
			if ("fetch" in profile) lobby.run(() => profile.fetch()).unwrap();
			lobby.run(() => body(profile as never, lobby));
		});
	}
}

type Equal<A, B> = [A, B] extends [B, A] ? true : false;

// These have to compile. A field without a default is not offered.
true satisfies Equal<FieldOf<Data>, "coins" | "title" | "music" | "pets">;
true satisfies Equal<NumberFieldOf<Data>, "coins">;
true satisfies Equal<NumberFieldOf<Record<string, number>>, string>;

export = () => {
	it("increment and set change one field immediately, copy no other table, and survive a crash", () => {
		playWith<Data>({ driver: { defaults } }, (lobby, world) => {
			const other = new Game<Data>(world, { driver: { defaults } }).attach();
			world.wait(SETTLE_SECONDS);
			const { profile } = lobby.join();
			const before = profile.data;
			let changes = 0;
			profile.onChanged.connect(() => changes++);
			lobby.run(() => {
				same(profile.increment("coins", 5).unwrap().coins, 15, "the answer");
				profile.increment("coins", -2);
				profile.set("title", "King");
				profile.set("music", false);
				profile.set("title", "King");
				profile.increment("coins", 0);
			});
			same(`${changes} ${before.coins} ${profile.data.pets === before.pets}`, "4 10 true", "the changes");
			world.wait(4);
			lobby.server.crash();
			const expected = { ...defaults, coins: 13, title: "King", music: false };
			same(textOf(other.joinUntilIn().profile.data), textOf(expected), "the data");
		});
	});

	it("a wrong field, type or number is refused with its path and a warning, and changes nothing", () => {
		withBoth((profile, lobby) => {
			const before = profile.data;
			const refusals = [
				[profile.increment("coinz", 1), "data.coinz", "is not a top-level field"],
				[profile.set("titel", "King"), "data.titel", "is not a top-level field"],
				[profile.increment("title", 1), "data.title", "is a string, so nothing can be added"],
				[profile.set("coins", "many"), "data.coins", "is a number, not string"],
				[profile.set("coins"), "data.coins", "has a default, so it cannot be nil"],
				[profile.increment("coins", 0 / 0), "data.coins", "NaN"],
				[profile.set("pets", [() => {}]), "data.pets", "function"],
			] as const;
			for (const [answer, path, words] of refusals) {
				const problem = failureOf(answer);
				same(`${problem.type} ${problem.path?.sub(1, path.size())}`, `invalid_data ${path}`, words);
				must(holds(problem.message, words), problem.message);
			}
			same(profile.data, before, "the data");
			same(lobby.warned("[edit_rejected]"), refusals.size(), "the warnings");
		});
	});

	it("increment returns frozen data, and rejects a sum that is not finite", () => {
		playWith<Data>({ driver: { defaults } }, (lobby) => {
			const { profile } = lobby.join();
			lobby.run(() => {
				must(table.isfrozen(profile.increment("coins", 1e308).unwrap()), "the data are writable");
				for (const amount of [1e308, 0 / 0])
					same(failureOf(profile.increment("coins", amount)).path, "data.coins", "the path");
			});
			same(profile.data.coins, 1e308, "the coins");
		});
	});

	it("a wrong argument throws at the caller, as does a call inside an update or a queued message", () => {
		withBoth((profile, { driver }) => {
			thrownBy(() => profile.increment("coins", "5"), "fields.spec", "needs a number");
			thrownBy(() => profile.increment("coins"), "fields.spec", "needs a number");
			thrownBy(() => profile.set(1, 1), "fields.spec", "needs the name of a top-level field");
			const { set } = profile as unknown as { set: (field: string, value: string) => void };
			thrownBy(() => set("title", "King"), "fields.spec", "with a colon");
			const nested = () => profile.set("title", "King") as never;
			const parts = ["fields.spec", "profile.set was called inside"];
			const typed = profile as unknown as Profile<Data> | LocklessProfile<Data>;
			if ("fetch" in typed) {
				typed.queue(driver.message<undefined>("nested", nested), undefined);
				expectText(failureOf(typed.save()).message, ...parts);
			} else thrownBy(() => typed.update(nested), ...parts);
		});
	});

	it("set copies its table, but reuses the profile's unchanged subtables", () => {
		withBoth((profile) => {
			const [first] = profile.data!.pets;
			const pets = [{ level: 1 }, { level: 2 }];
			profile.set("pets", pets).unwrap();
			pets[1].level = 9;
			same(textOf(profile.data!.pets), textOf([{ level: 1 }, { level: 2 }]), "the pets");
			same(profile.data!.pets[0], first, "the first pet");
		});
	});

	it("increment applies during a trade and obeys check, and set returns released after a release", () => {
		const check = (data: unknown): data is Data => (data as Data).coins >= 0;
		playWith<Data>({ driver: { defaults, check } }, (lobby, world) => {
			const [ann, bob] = [lobby.join(1).profile, lobby.join(2).profile];
			lobby.server.spawn(() =>
				trade(ann, bob, (a, b) => [
					{ ...a, coins: 0 },
					{ ...b, coins: 20 },
				]),
			);
			lobby.run(() => {
				same(failureOf(ann.increment("coins", -1)).type, "invalid_data", "the overdraft");
				same(bob.increment("coins", 1).unwrap().coins, 21, "the coins on top");
			});
			world.wait(5);
			lobby.run(() => bob.release()).unwrap();
			same(lobby.coins("Player_2"), 21, "the stored coins");
			same(failureOf(lobby.run(() => bob.set("title", "King"))).type, "released", "the answer");
		});
	});

	it("increments of a lockless key from several servers add up, even before a fetch", () => {
		playWith<Data>({ driver: { defaults } }, (lobby, world) => {
			for (const each of [lobby, new Game<Data>(world, { driver: { defaults } })]) {
				const bank = each.run(() => each.driver.lockless("Bank")).unwrap();
				each.run(() => {
					bank.increment("coins", 5).unwrap();
					must(!(bank as unknown as Untyped).increment("coinz", 5).success, "a slip was queued");
					must(!bank.increment("coins", 0 / 0).success, "NaN was queued");
				});
				each.server.spawn(() => bank.save());
			}
			world.wait(5);
			same(lobby.coins("Bank"), 20, "the bank");
		});
	});

	it("a field that defaults to false can be set to a string and back to false", () => {
		playWith<{ hat: string | false }>({ driver: { defaults: { hat: false } } }, (lobby) => {
			const { profile } = lobby.join();
			same(lobby.run(() => profile.set("hat", "Crown")).unwrap().hat, "Crown", "the hat");
			same(lobby.run(() => profile.set("hat", false)).unwrap().hat, false, "the hat");
		});
	});

	it("with empty defaults, any field is allowed: increment starts at 0, and setting nil removes it", () => {
		playWith<Record<string, number>>({ driver: { defaults: {} } }, (lobby) => {
			const { profile } = lobby.join();
			lobby.run(() => {
				profile.increment("a", 2).unwrap();
				profile.set("b", 3).unwrap();
				(profile as unknown as Untyped).set("b").unwrap();
			});
			same(textOf(profile.data), textOf({ a: 2 }), "the data");
		});
	});
};
