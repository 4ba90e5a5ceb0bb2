import { DeepReadonly } from "../../../src/data/deepReadonly";

/** The data of a player or of the guild. */
export interface Purse {
	coins: number;
	/** Each pet is in one purse. */
	pets: Array<number>;
	/** One for each coin that the paying loop has added, numbered below 0. */
	wages: Array<number>;
	/** The numbers of the acts that have changed it, so that the judge can name the one that tore. */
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
/** Gets parcels, and does not play. */
export const ABSENT = 5;
/** A message that only the last server knows, so that it fills an inbox until then. */
export const JUNK = "junk";

/** The edits and commits that a purse has. */
export function idsOf({ acts, wages }: DeepReadonly<Purse>): ReadonlyArray<number> {
	return [...acts, ...wages];
}

/** Checks nothing, like the code of a game that has looked at `profile.data` before. */
export function apply(data: Purse, { act, coins, gains, loses }: Move): void {
	data.coins += coins;
	if (loses !== undefined && data.pets.includes(loses)) data.pets.remove(data.pets.indexOf(loses));
	if (gains !== undefined) data.pets.push(gains);
	data.acts.push(act);
}
