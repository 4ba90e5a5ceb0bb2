import { LOCK_SCENARIOS } from "./scenarios";

const HOUR = 3600;

export = () => {
	describe("lock scenarios have the same results if wall clocks are wrong or jump", () => {
		for (const [name, skews, step] of [
			["holder +1 h, taker -1 h", [HOUR, -HOUR, 0], HOUR],
			["holder -1 h, taker +1 h", [-HOUR, HOUR, -HOUR], -HOUR],
		] as const) {
			for (const { number, title, run } of LOCK_SCENARIOS) {
				it(`${name}, scenario ${number} again: ${title}`, () => run({ skews, step }));
			}
		}
	});
};
