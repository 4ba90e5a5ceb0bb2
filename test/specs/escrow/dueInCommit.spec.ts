import { Profile, transaction } from "../../../src";
import { simulate } from "../../../kit/cloud/simulate";
import { BANK, Bazaar, Wallet } from "../../simulation/economy/bazaar";
import { must } from "../assertions";

export = () => {
	for (const seed of $range(1, 5))
		it(`rule E2: an escrow that times out in a server freeze during a transaction gives or refunds once, seed ${seed}`, () =>
			simulate({ seed, profile: "live" }, (world) => {
				const bazaar = new Bazaar(world);
				const { server, counters } = bazaar;
				const guest = bazaar.guest();
				const profile = guest.profile as Profile<Wallet>;
				const bank = server.run(() => counters.lockless(BANK)).unwrap();
				world.wait(20);
				server.spawn(() =>
					transaction([profile, bank], (ctx) => {
						ctx.edit(profile, (data) => (data.coins -= 1));
						ctx.edit(bank, (data) => (data.coins += 1));
					}),
				);
				world.wait(0.05 * seed);
				server.spawn(() => bazaar.deposit.run(profile, BANK, { tag: "d", coins: 5 }));
				world.wait(0.2);
				server.pause();
				world.wait(90);
				server.resume();
				world.wait(200);
				const steps = guest.data().log.d;
				must(steps === "tr" || steps === "tg", `the steps are ${steps}`);
			}));
};
