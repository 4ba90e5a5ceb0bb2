import { simulate } from "../../../kit/cloud/simulate";
import { fromDataStore2 } from "../../../src";
import { same } from "../assertions";
import { Coins, SETTLE_SECONDS, USER } from "../game";
import { Post } from "../message/post";

export = () => {
	it("the last release loads an imported and restored record, and applies a message once despite repeated notifications", () => {
		simulate({}, (world) => {
			world.store("Main").set(`${USER}`, { coins: 70 });
			const today = new Post(world, { driver: { importLegacy: fromDataStore2("Main", (old) => old as Coins) } });
			const earlier = new Post(world, { build: "released" });
			today.release(today.load()).unwrap();
			world.wait(SETTLE_SECONDS);
			today.run(() => today.driver.restoreAt(USER, world.cloudTime())).unwrap();
			const { profile } = earlier.join();
			today.send(5).unwrap();
			world.wait(2);
			same(profile.data.coins, 75, "the coins in play");
			world.wait(100);
			earlier.release(profile).unwrap();
			const { RestoreIds, ImportsMissing } = today.record()!.Meta;
			same(`${today.coins()} ${RestoreIds?.size()} ${ImportsMissing}`, "75 1 true", "the record");
		});
	});
};
