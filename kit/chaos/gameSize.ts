import { SeededRandom } from "../cloud/random";

/**
 * A game's dimensions. They are small, because most bugs show in small games, which run fast and have short reports.
 */
export interface GameSize {
	readonly users: number;
	/** The number of server slots. */
	readonly places: number;
	readonly seconds: number;
	/** The maximum seconds between two steps. */
	readonly pace: number;
	/** The fault rate, from 0 (no faults) to 1 (no server lasts long). */
	readonly roughness: number;
	/** The relative probabilities of a step's kinds. */
	readonly weights: Readonly<Record<"join" | "leave" | "act" | "buy", number>>;
}

export function drawSize(random: SeededRandom, mostUsers: number): GameSize {
	return {
		users: random.integer(math.min(2, mostUsers), mostUsers),
		places: random.integer(1, 3),
		seconds: random.between(15, 45),
		pace: random.between(0.2, 1.5),
		roughness: random.chance(0.35) ? 0 : random.fraction(),
		weights: { join: 3, leave: 1, act: 14, buy: 3 },
	};
}

/**
 * Adapts a size to a game with exploiters. Forgeries need many actions that reach their last step, so the players share
 * fewer servers, act more often, and stay long enough for a countdown. Server faults are half as frequent.
 */
export function busier(size: GameSize): GameSize {
	const { places, pace, roughness } = size;
	return {
		...size,
		places: math.ceil(places / 2),
		pace: pace / 2,
		roughness: roughness / 5,
		weights: { join: 1, leave: 0.25, act: 42, buy: 3 },
	};
}
