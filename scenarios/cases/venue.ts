import { Server } from "../../kit/cloud/server";

/** The fields of a player's data that the playground shows. */
export interface Wallet {
	readonly coins: number;
	/** The virtual second at which the user last did something. */
	readonly played?: number;
	/** The serial of a limited item. */
	readonly sword?: number;
}

/** A player's session, on any library. */
export interface Seat {
	/** Returns the session's data, also after it has ended. Does not yield. */
	readonly data: () => Wallet;
	readonly active: () => boolean;
	/** Saves the data, and returns true if that worked. Call it on the session's server. Yields. */
	readonly save: () => boolean;
}

/** A server with a case's game on it, on any library. */
export interface Venue {
	readonly server: Server;
	/** Returns the player's session once it has loaded. Does not yield. */
	seatOf(player: Player): Seat | undefined;
	/** Starts another server of the same game. May yield. */
	another(): Venue;
	/** Reads the coins in the game's shared records, by their names. May yield, and throws if a read fails. */
	sharedCoins(): ReadonlyMap<string, number>;
}
