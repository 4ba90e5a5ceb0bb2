import { transaction } from "../../../src";
import { same } from "../assertions";
import { Game, playWith, SETTLE_SECONDS } from "../game";
import { filler } from "../wal/plaza";

interface Data {
	coins: number;
	sign: string;
}

const driver = { defaults: { coins: 0, sign: "" } };

export = () => {
	for (const isSaving of [false, true]) {
		it(`rule E7: a large, less frequent log causes no commit_slow for a lockless transaction (pending save: ${isSaving}) [long]`, () => {
			playWith<Data>({ driver, profile: "live" }, (host, world) => {
				const [writer, giver, taker] = [1, 2, 3].map((user) => host.join(user).profile);
				const guild = host.run(() =>
					host
						.newDriver({ ...driver, name: "Guilds" })
						.lockless("Guild")
						.unwrap(),
				);
				world.wait(SETTLE_SECONDS);
				host.server.spawn(() => {
					for (let second = 0; ; second++) {
						if (second % 2 === 0) writer.set("sign", filler(490_000, second));
						giver.increment("coins", -1);
						taker.increment("coins", 1);
						host.server.task.wait(1);
					}
				});
				// The first log of this size is written within 3 s, and the next 10 s after it.
				world.wait(4);
				if (isSaving) host.start(() => giver.save());
				world.wait(0.5);
				const donation = host.start(() =>
					transaction([giver, guild], (ctx) => {
						for (const each of [giver, guild]) ctx.edit(each, (data) => (data.sign = "donated"));
					}),
				);
				world.wait(11);
				same(donation.answer?.success, true, "the transaction's success");
				world.wait(30);
				same(host.warned("[commit_slow]") + host.warned("[log_failing]"), 0, "the warnings");
				host.server.crash();
				const later = new Game<Data>(world, { driver }).attach();
				same(later.join(2).profile.data.coins + later.join(3).profile.data.coins, 0, "the sum of the coins");
			});
		});
	}
};
