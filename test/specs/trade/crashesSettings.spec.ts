import { crash, FATES, loseAnswer, outage, together } from "./crashes";
import { FOLLOWS, Setting, SIDES, sibling } from "./traders";
import { WRITES } from "./writes";

const HOUR = 3600;

const SETTINGS: ReadonlyArray<readonly [title: string, setting: Setting]> = [
	["with the latencies of live servers", { profile: "live", seed: 2 }],
	["the traders' clock an hour ahead, the others' an hour behind", { skew: HOUR, seed: 2 }],
	["the traders' clock an hour behind, the others' an hour ahead", { skew: -HOUR, seed: 2 }],
];

// The crashes of a trade where time goes otherwise (I16): each write and each way to be interrupted, in fewer ways to
// go on.
export = () => {
	const [AB, BA, APART, TWICE] = FOLLOWS;
	for (const [title, setting] of SETTINGS) {
		describe(`a trade stays atomic under a fault at any write, ${title}`, () => {
			for (const write of WRITES) {
				for (const follow of [BA, APART]) {
					it(`the server crashes right before ${write.title}; then loading ${follow.title}`, () =>
						crash(write, "crashBefore", write.before, follow, setting));
				}
				for (const follow of [AB, TWICE]) {
					it(`the server crashes right after ${write.title}; then loading ${follow.title}`, () =>
						crash(write, "crashAfter", write.after, follow, setting));
				}
				it(`the response to ${write.title} is lost; then loading ${AB.title}`, () =>
					loseAnswer(write, AB, setting));
				for (const effect of ["failBefore", "loseAnswer", "landLate"] as const) {
					it(`${write.title} times out (${effect}); then loading ${AB.title}`, () =>
						outage(write, effect, AB, setting));
				}
			}
			for (const [nth, writes] of [
				[1, "prepares"],
				[2, "settles"],
			] as const) {
				for (const side of SIDES) {
					for (const fate of ["landed", "lost"] as const) {
						for (const other of FATES) {
							it(`the server crashes with both ${writes} in flight, ${side}'s ${fate}, the other's ${other}`, () =>
								together(nth, { A: fate, B: fate, [sibling(side)]: other }, APART, setting));
						}
					}
				}
			}
		});
	}
};
