import { escrow, transaction } from "../../../src";
import { same } from "../assertions";
import { playWith, recordOf, STORE } from "../game";

export = () => {
	it("an escrow takes an outdated copy that refuses for no lost race", () =>
		playWith({ profile: "near" }, (lobby, world) => {
			const banks = lobby.run(() => lobby.newDriver({ name: "Banks" }));
			const withdrawal = lobby.run(() =>
				escrow(lobby.driver, banks, "withdrawal", {
					take: () => true,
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

	it("a message whose write has lost a race, and is throttled then, waits with its sender", () =>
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
			same(lobby.warned("waits with its sender"), 1, "the warnings");
		}));
};
