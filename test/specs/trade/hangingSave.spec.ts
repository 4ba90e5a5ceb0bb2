import { must } from "../assertions";
import { KEY_A, open } from "./market";

/** How long a write may hang before whoever waits overtakes it, and a trade on top. */
const PATIENCE = 8;

export = () => {
	describe("a save of a trader hangs when the trade begins", () => {
		for (const lands of [false, true]) {
			it(`the trade commits within 8 s; ${lands ? "the save has landed" : "the save never lands"}`, () => {
				open((market, world) => {
					market.fault({ op: "UpdateAsync", key: KEY_A, count: 1, effect: "hang", lands });
					market.earn(market.a, 5).unwrap();
					market.start(() => market.a.save());
					world.wait(0.1);
					market.earn(market.a, 1).unwrap();
					const since = world.now();
					market.pay().unwrap();
					const seconds = world.now() - since;
					must(seconds < PATIENCE, `the trade took ${seconds} s`);
					expect(market.stored()).to.equal("96/110");
					expect(market.live()).to.equal("96/110");
				});
			});
		}
	});
};
