import { fromLapis } from "../../../src/importers/fromLapis";
import { fromProfileStore } from "../../../src/importers/fromProfileStore";
import { StoredRecord } from "../../../src/record/types";
import { peers } from "../../../bench/peers";
import { World } from "../../../kit/cloud/world";
import { Arrival, Host, Session } from "../../../scenarios/cases/host";
import { Coins, Game, GameOptions } from "../game";
import { boot } from "../host";

/** A game that was written for another library, and its version that imports those records. */
export interface OldGame {
	readonly name: "ProfileStore" | "Lapis";
	/** Boots a server of the old game: the library itself, from npm, on the emulated cloud. Yields. */
	readonly open: (world: World) => Host;
	/** Boots a server of the new game, which takes the old one's players over. */
	readonly moveTo: (world: World, options?: GameOptions) => Game;
	/** The seconds after which the library treats a session as crashed. */
	readonly deadAfterSeconds: number;
}

export function oldGames(): ReadonlyArray<OldGame> {
	const formats = {
		ProfileStore: fromProfileStore<Coins>((data) => data as Coins),
		Lapis: fromLapis<Coins>((data) => data as Coins),
	};
	return peers(boot).map(({ name, open }) => ({
		name: name as OldGame["name"],
		open,
		moveTo: (world, options = {}) =>
			new Game(world, {
				...options,
				driver: { importLegacy: formats[name as OldGame["name"]], ...options.driver },
			}).attach(),
		deadAfterSeconds: name === "Lapis" ? 1800 : 630,
	}));
}

/** Returns the session of a join, and throws if the join failed. */
export function sessionOf(arrival: Arrival): Session {
	if ("cause" in arrival) error(`the old game sent the player off: ${arrival.cause}`, 2);
	return arrival.session;
}

/** Returns the reason why the old game kicked the player. */
export function causeOf(arrival: Arrival): string {
	if ("session" in arrival) error("the old game let the player in", 2);
	return arrival.cause;
}

/** Returns a copy of a user's stored value, whichever library wrote it. */
export function storedOf(lobby: Game, userId: number): StoredRecord {
	return lobby.record(`Player_${userId}`)!;
}
