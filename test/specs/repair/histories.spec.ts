import { SeededRandom } from "../../../kit/cloud/random";
import { must, textOf } from "../assertions";
import { History, Tally } from "./history";

const STEPS = 30;

function play(seeds: number, hasFlood: boolean): Tally {
	const tally = { replacements: 0, evicted: 0, appliedOffline: 0 };
	for (const seed of $range(1, seeds)) {
		const history = new History(new SeededRandom(seed), tally);
		const [isOk, problem] = pcall(() => history.play(STEPS, hasFlood));
		must(isOk, `seed ${seed}: ${problem}, after ${history.steps.join(", ")}`);
	}
	return tally;
}

export = () => {
	describe("rule 9.14: no gift or purchase is paid twice, and only a rollback or a wipe drops one", () => {
		for (const [seeds, mark] of [
			[300, ""],
			[4000, " [long]"],
		] as const) {
			it(`in ${seeds} random histories of sends, joins, trades, wipes, restores, undos and overwrites${mark}`, () => {
				const tally = play(seeds, false);
				const { replacements, evicted, appliedOffline } = tally;
				must(evicted === 0 && appliedOffline < replacements / 50, `too many exemptions: ${textOf(tally)}`);
				must(appliedOffline > 0, "no overwrite erases a message that was applied offline any more");
			});
		}

		it("in random histories with 200 of the game's ids, except for a message whose id they evict [long]", () => {
			const tally = play(300, true);
			must(tally.evicted < tally.replacements / 100, `too many exemptions: ${textOf(tally)}`);
			must(tally.evicted > 0, "no evicted message is paid twice any more");
		});
	});
};
