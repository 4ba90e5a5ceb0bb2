import { LOCK_SCENARIOS } from "./scenarios";
import { PROFILES } from "./servers";

export = () => {
	for (const profile of PROFILES) {
		describe(`lock scenarios, with ${profile} latency`, () => {
			for (const { number, title, run } of LOCK_SCENARIOS) {
				it(`scenario ${number}: ${title}`, () => run({ profile }));
			}
		});
	}
};
