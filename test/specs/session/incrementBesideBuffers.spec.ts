import { same } from "../assertions";
import { playWith } from "../game";

export = () => {
	it("writing to a buffer in the result of increment changes neither the profile nor its record", () => {
		const defaults = { coins: 0, plot: { tiles: buffer.create(4) } };
		playWith<typeof defaults>({ driver: { defaults } }, (lobby) => {
			const { profile } = lobby.join();
			lobby.run(() => {
				for (const _ of $range(1, 2)) buffer.writeu8(profile.increment("coins", 1).unwrap().plot.tiles, 0, 9);
				profile.save().unwrap();
			});
			for (const { coins, plot } of [profile.data, lobby.record()!.Data as typeof defaults])
				same(`${coins} ${buffer.readu8(plot.tiles, 0)}`, "2 0", "the coins and the first tile");
		});
	});
};
