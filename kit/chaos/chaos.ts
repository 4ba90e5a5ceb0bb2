import { Supplied } from "../api/host";

/**
 * What `npx baton-kit chaos` plays, and what has to be true in the end. A game has it in a module named `chaos`, which
 * may use the game's other modules:
 *
 * ```ts
 * import type { Chaos } from "@rbxts/baton-kit";
 * import { playerData } from "./data";
 *
 * const chaos: Chaos = {
 * 	actions: {
 * 		give: (player) => player.fire("Give", player.friend(), player.number(1, 50)),
 * 	},
 * 	rules: {
 * 		"no coin is made or lost": (calm) => {
 * 			let coins = 0;
 * 			for (const { data } of calm.all(playerData)) coins += data.coins;
 * 			return calm.same("coins", coins, calm.userIds.size() * 100);
 * 		},
 * 	},
 * };
 * export = chaos;
 * ```
 */
export interface Chaos {
	/**
	 * What players can do, by name. Each action runs on the server where its player is. Joining, leaving and going to
	 * another server need no action: players do that by themselves.
	 */
	readonly actions: Readonly<Record<string, (player: ChaosPlayer) => void>>;
	/**
	 * What must be true, by name. A rule runs on a server of the game after the faults have ended, each player has been in
	 * the game once more, and all have left. It returns what is wrong, or nothing; an error that it throws is wrong, too. It may yield.
	 */
	readonly rules: Readonly<Record<string, (calm: Calm) => string | boolean | undefined>>;
	/**
	 * A player's data as the game has them now, or nothing until they are loaded. With it, the tally counts waits, lost play
	 * and torn gifts. It is called ten times a second, and must neither yield nor change anything.
	 */
	readonly dataOf?: (player: Player) => object | undefined;
	/** The ids of developer products that players buy. */
	readonly products?: ReadonlyArray<number>;
	/** How many players take part at most. Default 5. */
	readonly players?: number;
	/** Parts of the messages of script errors that are no finding. */
	readonly expectedErrors?: ReadonlyArray<string>;
	/** A search fails if no server ever loads a player. `false` is for a game that keeps no data by player. */
	readonly loadsPlayers?: boolean;
	/**
	 * Answers of your own for what the kit does not emulate, as for `cloud.startServer`. With any of these three, each server
	 * loads this module before its scripts start.
	 */
	readonly services?: Supplied;
	readonly classes?: Supplied;
	readonly globals?: Readonly<Record<string, unknown>>;
}

/** A player, as an action gets it. What is drawn here is the same each time that the same seed is played. */
export interface ChaosPlayer {
	readonly userId: number;
	readonly name: string;
	/** The `Player` on the server, to call the game's own functions with. */
	readonly player: Player;
	/**
	 * Fires a `RemoteEvent` as the player's LocalScript would. Name the event, or its place in `game` if several have that
	 * name: `player.fire("ReplicatedStorage/Remotes/Give", 2, 10)`. A player who has left sends nothing.
	 */
	fire(remote: string, ...args: Array<defined>): void;
	/** Calls a `RemoteFunction` in the same way. Yields until the server answers, and returns the answer. */
	invoke(remote: string, ...args: Array<defined>): unknown;
	/**
	 * The arguments of the next event that the server sends to this player with a `RemoteEvent`, counted from the action's
	 * start. Yields for 0.1 s at least. Returns nothing after `seconds` (default: 5), or once the player has left.
	 */
	receive(remote: string, seconds?: number): Array<unknown> | undefined;
	/** All that the server has sent to this player with a `RemoteEvent` since the join. */
	received(remote: string): Array<Array<unknown>>;
	/** What this player's client has of Baton's `replicate`. Yields and gives up as {@link receive} does. */
	replica<T extends object = Readonly<Record<string, unknown>>>(name: string, seconds?: number): T | undefined;
	/** Another player on this server, for whom the action can act too; nothing while the player is alone. */
	partner(): ChaosPlayer | undefined;
	/** The user id of another player, who is on this server, on another one, or offline. */
	friend(): number;
	/** The user id of another player on this server; that of a {@link friend} while the player is alone. */
	neighbour(): number;
	/** A whole number from `low` to `high`, both included. */
	number(low: number, high: number): number;
	/** One of a list. */
	pick<T extends defined>(list: ReadonlyArray<T>): T;
}

/** A purchase for which a player has paid, and which the game has granted. */
export interface Purchase {
	readonly userId: number;
	readonly productId: number;
}

/** A `DataDriver` of Baton, or anything else that knows how to read its records. */
export interface DataSource<T> {
	/** The name of its data store. */
	readonly name: string;
	peek(key: string): { readonly success: boolean; readonly value?: T; readonly error?: { readonly message: string } };
}

export interface StoredData<T> {
	readonly key: string;
	readonly data: T;
}

/** The game when nothing happens any more, as a rule sees it. */
export interface Calm {
	/** Everybody who has played, or whom an action has named with `friend` or `neighbour`. */
	readonly userIds: ReadonlyArray<number>;
	/** What players have bought: all of it is granted by now. */
	readonly purchases: ReadonlyArray<Purchase>;
	/**
	 * All data of a Baton driver, with their keys. Yields.
	 *
	 * With the name of a data store instead: what is stored there. Of the records of Baton and ProfileStore, their `Data`.
	 */
	all<T>(source: DataSource<T>): ReadonlyArray<StoredData<T>>;
	all(store: string): ReadonlyArray<StoredData<unknown>>;
	/** What servers have sent to players with a `RemoteEvent`, in that order: a game may have to keep what it has said. */
	heard(remote: string): ReadonlyArray<{ readonly userId: number; readonly args: ReadonlyArray<unknown> }>;
	/** Nothing if both are the same, else a text that says so: for a rule to return. */
	same(what: string, actual: unknown, expected: unknown): string | undefined;
}
