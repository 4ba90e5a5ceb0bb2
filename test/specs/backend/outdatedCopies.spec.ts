import { escrow, transaction } from "../../../src";
import { same } from "../assertions";
import { Game, KEY, lockedRecord, playWith, recordOf, STORE } from "../game";

export = () => {
	it("an escrow commits with two updates if decide rejects an outdated cached value but accepts the stored one", () =>
		playWith({ profile: "near" }, (lobby, world) => {
			const banks = lobby.run(() => lobby.newDriver({ name: "Banks" }));
			const withdrawal = lobby.run(() =>
				escrow(lobby.driver, banks, "withdrawal", {
					take: () => true,
					give: () => {},
					decide: (bank) => {
						if (bank.coins < 5) return false;
						bank.coins -= 5;
						return true;
					},
				}),
			);
			const { profile } = lobby.join();
			world.store("Banks").set("Bank", recordOf(0));
			lobby.run(() => banks.peek("Bank")).unwrap();
			world.store("Banks").set("Bank", recordOf(5));
			same(lobby.run(() => withdrawal.run(profile, "Bank", true)).unwrap().status, "committed", "the outcome");
			same(
				lobby.updates({ store: "Banks", key: "Bank" }).size(),
				2,
				"the updates: on the copy, and on the record",
			);
		}));

	it("a transaction commits and warns with message_held if its message's write conflicts and is then throttled", () =>
		playWith({ profile: "near", attach: false }, (lobby, world) => {
			const { driver } = lobby;
			const gift = lobby.run(() =>
				driver.message<number>("gift", ({ coins }, more) => ({ coins: coins + more })),
			);
			lobby.attach();
			const { profile } = lobby.join();
			world.store(STORE).set("Player_8", recordOf(0));
			world.wait(1);
			lobby.run(() => driver.peek(8)).unwrap();
			world.store(STORE).set("Player_8", recordOf(1));
			const message = "KeyThrottled: Request was throttled for this key";
			lobby.fault({ key: "Player_8", effect: "throttle", durableOnly: true, message });
			const sent = lobby.start(() =>
				transaction([profile], (ctx) => {
					ctx.set(profile, { coins: -5 });
					ctx.send(gift, 8, 5);
				}),
			);
			world.wait(0.02);
			lobby.earn(profile, 1).unwrap();
			world.waitUntil(() => sent.answer !== undefined);
			same(sent.answer!.unwrap(), "committed", "the transaction");
			same(lobby.warned("[message_held]"), 1, "the warnings");
		}));

	it("a load whose response is lost does not warn about a lock that only an outdated cached record had", () =>
		playWith({ profile: "near" }, (lobby, world) => {
			world.store(STORE).set(KEY, lockedRecord(3));
			world.wait(600);
			lobby.join(8);
			lobby.run(() => lobby.driver.peek(KEY)).unwrap();
			world.store(STORE).set(KEY, recordOf(4));
			lobby.fault({ key: KEY, effect: "loseAnswer", durableOnly: true, count: 1 });
			same(lobby.join().profile.data.coins, 4, "the coins");
			same(lobby.server.warnings.join(), "", "the warnings");
		}));

	it("restoreAt returns the data that it stored, despite a lost response and an outdated cached record", () =>
		playWith({ profile: "near", attach: false }, (lobby, world) => {
			const other = new Game(world);
			const [, gift] = [lobby, other].map((host) =>
				host.run(() => host.driver.message<number>("gift", ({ coins }, more) => ({ coins: coins + more }))),
			);
			world.store(STORE).set(KEY, recordOf(0));
			const before = world.cloudTime() + 1;
			// Roblox keeps one version an hour.
			world.wait(3600);
			other.release(other.load()).unwrap();
			lobby.run(() => lobby.driver.peek(KEY)).unwrap();
			other.run(() => gift.send(KEY, 5)).unwrap();
			lobby.fault({ key: KEY, effect: "loseAnswer", durableOnly: true, count: 1 });
			const { coins } = lobby.run(() => lobby.driver.restoreAt(KEY, before)).unwrap();
			same(`${coins} ${lobby.coins()}`, "5 5", "the coins, as returned and as stored");
		}));
};
