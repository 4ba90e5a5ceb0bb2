import { SeededRandom } from "../cloud/random";

/**
 * A game's dimensions. They are small, because most bugs show in small games, which run fast and have short reports.
 */
export interface PartySize {
	readonly users: number;
	/** The number of server slots. */
	readonly places: number;
	readonly seconds: number;
	/** The maximum seconds between two steps. */
	readonly pace: number;
	/** The fault rate, from 0 (no faults) to 1 (no server lasts long). */
	readonly roughness: number;
}

export function drawSize(random: SeededRandom, mostUsers: number): PartySize {
	return {
		users: random.integer(math.min(2, mostUsers), mostUsers),
		places: random.integer(1, 3),
		seconds: random.between(15, 45),
		pace: random.between(0.2, 1.5),
		roughness: random.chance(0.35) ? 0 : random.fraction(),
	};
}
