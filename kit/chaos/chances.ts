import { SeededRandom } from "../cloud/random";

/** An action with its relative probability. */
export type Chance = readonly [weight: number, happen: () => void];

/** Runs one of `chances`, chosen at random by weight. */
export function pickOne(random: SeededRandom, chances: ReadonlyArray<Chance>): void {
	let roll = random.fraction() * chances.reduce((sum, [weight]) => sum + weight, 0);
	for (const [weight, happen] of chances) {
		roll -= weight;
		if (roll < 0) return happen();
	}
}
