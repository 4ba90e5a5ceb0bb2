import { runSeed } from "../../simulation/runSeed";

/** How many spec files share the seeds, so that workers can share them. */
const FILES = 8;
/** The number of fixed seeds that play all games. */
export const SEEDS = 80;
/** From this seed on games are rich (`test/simulation/runSeed.ts`): every second file plays those. */
const RICH = 1_000_000;
/** How many seeds of each file `npm test` plays. */
const SHORT = 1;

/**
 * Returns the specs for one file's share of the fixed seeds. Each plays the games of the search with one seed.
 */
export function games(file: number): () => void {
	return () => {
		describe("games with random faults", () => {
			const first = (file % 2 === 0 ? RICH : 0) + ((file - 1) * SEEDS) / FILES + 1;
			for (const seed of $range(first, first + SEEDS / FILES - 1)) {
				it(`keep every rule, seed ${seed}${seed < first + SHORT ? "" : " [long]"}`, () => {
					runSeed(seed);
				});
			}
		});
	};
}
