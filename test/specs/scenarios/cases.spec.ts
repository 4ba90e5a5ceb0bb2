import { latencyProfiles } from "../../../kit/cloud/latency";
import { cases } from "../../../scenarios/cases/index";

/** Lines that a reader needs to follow the coins, in their order. */
const TOLD = new Map([
	[
		"close-during-trade",
		[
			"at the start: Player_1 has 100, Player_2 has 100, Player_3 has 0 (200 coins in all)",
			"Player_2 gives all 110 coins to Player_3",
			"has committed the trade, and kept the gift",
			"at the end: Player_1 has 90, Player_2 has 0, Player_3 has 110 (200 coins in all)",
		],
	],
	[
		"gift-by-mail",
		[
			"at the start: Player_7 has 25 coins, and Player_8 has never played",
			"Player_7 pays 10 coins for a gift, and has 15 left",
			'the gift is stored: send returns "applied"',
			"crash",
			"at the end: Player_7 has 15, Player_8 has 10 (25 coins in all)",
		],
	],
]);

// Every scenario keeps its promise in both latency profiles.
export = () => {
	for (const scenario of cases) {
		describe(`${scenario.group} ${scenario.id}`, () => {
			for (const profile of ["fast", "live"] as const) {
				it(`ends with the expected outcome within its time limits, at ${profile} latencies`, () => {
					expect(latencyProfiles[profile]).to.be.ok();
					const { measured, timeline } = scenario.run(profile, 1);
					const {
						outcome,
						minSeconds = 0,
						maxSeconds: max = math.huge,
						fastMaxSeconds = max,
					} = scenario.promised;
					const maxSeconds = profile === "fast" ? fastMaxSeconds : max;
					const { waitSeconds, lostSeconds = 0 } = measured;
					const isInTime = waitSeconds >= minSeconds && waitSeconds <= maxSeconds;
					const isKept = lostSeconds <= (scenario.promised.maxLostSeconds ?? math.huge);
					if (measured.outcome === outcome && isInTime && isKept) return;
					const lines = timeline.map(({ at, text }) => `${string.format("%.2f", at)} ${text}`).join("\n");
					const what = `${measured.outcome} after ${waitSeconds} s, ${lostSeconds} s of progress lost`;
					error(`${what}, promised ${outcome}\n${lines}`);
				});
			}

			const told = TOLD.get(scenario.id);
			if (told === undefined) return;
			it("shows each player's coins before and after in its timeline", () => {
				const texts = scenario.run("near", 1).timeline.map(({ text }) => text);
				expect(texts.filter((text) => told.includes(text)).join("\n")).to.equal(told.join("\n"));
			});
		});
	}
};
