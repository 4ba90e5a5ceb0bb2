import { baton } from "../../../bench/baton";
import { dropIns, peers, profileService } from "../../../bench/peers";
import { HOP_GOALS, ON_ROBLOX, replay, STEPS } from "../../../bench/replay";
import { must, near } from "../assertions";
import { boot } from "../host";

export = () => {
	for (const library of [peers(boot)[0], profileService(boot)]) {
		it(`the unmodified ${library.name} takes as long on the emulator as on Roblox, within 15 % [full]`, () => {
			const times = replay(library, 2);
			for (const step of STEPS) {
				const real = ON_ROBLOX[library.name][step];
				near(times[step], real, real * 0.15, step);
			}
		});
	}

	for (const library of [baton, ...dropIns(boot)]) {
		const goal = HOP_GOALS[library.name];
		it(`${library.name} changes servers within ${goal} s, and waits behind a full request queue as the originals do [full]`, () => {
			const { hopKept, hopReleased, throttled } = replay(library, 2);
			must(
				math.max(hopKept, hopReleased) <= goal,
				`${hopReleased} s if the holder releases, ${hopKept} s if it is asked`,
			);
			near(throttled, ON_ROBLOX.ProfileStore.throttled, 1, "the load behind the queue");
		});
	}
};
