import { runSeed } from "../../simulation/runSeed";
import { SEEDS } from "./games";

/** The seeds that `cheater` plays in all. Only about one house in ten has to survive a freeze, so it needs more. */
const CHEATER_SEEDS = 200;

export = () => {
	// The files of `games` play the others.
	for (const seed of $range(SEEDS + 1, CHEATER_SEEDS)) {
		it(`a cheater's game keeps every rule, seed ${seed} [long]`, () => {
			runSeed(seed, "cheater");
		});
	}
};
