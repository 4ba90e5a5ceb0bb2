import { DeepReadonly } from "../../../src/data/deepReadonly";

/** The data of a player or of the guild. */
export interface Purse {
	coins: number;
	/** Each pet is in one purse. */
	pets: Array<number>;
	/** The ids of the wages that it has received, one coin each. They are negative. */
	wages: Array<number>;
	/** The ids of the acts that have changed it, so that a check can name one that is only half stored. */
	acts: Array<number>;
}

/** What one act does to one purse. */
export interface Move {
	readonly act: number;
	readonly coins: number;
	readonly gains?: number;
	readonly loses?: number;
}

export const NEW_PURSE: Purse = { coins: 100, pets: [], wages: [], acts: [] };
export const PURSES = "Purses";
export const GUILD = "Guild_1";
export const PLAYERS = [1, 2, 3, 4];
/** A user who receives parcels, but does not play. */
export const ABSENT = 5;
/** A message that only the last server defines, so that it fills an inbox until then. */
export const JUNK = "junk";

/** Returns the ids of the edits and commits that a purse has. */
export function idsOf({ acts, wages }: DeepReadonly<Purse>): ReadonlyArray<number> {
	return [...acts, ...wages];
}

/** Applies a move without checks, like game code that has already checked `profile.data`. */
export function apply(data: Purse, { act, coins, gains, loses }: Move): void {
	data.coins += coins;
	if (loses !== undefined && data.pets.includes(loses)) data.pets.remove(data.pets.indexOf(loses));
	if (gains !== undefined) data.pets.push(gains);
	data.acts.push(act);
}
