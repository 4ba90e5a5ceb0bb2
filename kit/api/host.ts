import { Server } from "../cloud/server";
import { ServerGlobals } from "./globals";

/** A cloud's clock, in its own virtual seconds. */
export interface FollowingClock {
	/** When something happens next. */
	readonly nextAt: () => number | undefined;
	/** Lets that happen. */
	readonly step: () => void;
	/** Lets time pass in which nothing happens. */
	readonly passTo: (at: number) => void;
	readonly now: () => number;
	/** What went wrong that nobody was told yet; "" for nothing. */
	readonly problem: () => string;
}

/** Members that a spec supplies, by the name of their service or class. */
export type Supplied = Readonly<Record<string, Readonly<Record<string, unknown>>>>;

/** One call of `TeleportService`. */
export interface Trip {
	readonly placeId: number;
	readonly players: ReadonlyArray<Player>;
	/** What `GetJoinData` answers at its end. */
	readonly joinData: object;
	/** The server to which it leads, if the game has named one. */
	readonly jobId?: string;
	/** The same for a reserved server. */
	readonly privateServerId?: string;
}

/** Carries out the teleports of one server. */
export interface Travel {
	readonly isDown: () => boolean;
	/** The server to which a trip would lead; undefined if it names one that has ended. */
	readonly jobIdFor: (trip: Trip) => string | undefined;
	readonly send: (trip: Trip) => void;
}

/** When something has happened. `order` counts on, and tells apart what has the same time. */
export interface Moment {
	readonly at: number;
	readonly order: number;
}

/** What runs on a server. */
export interface BootOptions {
	/** From {@link KitHost.open}. Default: the place of the specs. */
	readonly place?: number;
	readonly placeId?: number;
	readonly privateServerId?: string;
	readonly travel: Travel;
	/** Members for the services of `game`. */
	readonly services: Supplied;
	readonly classes?: Supplied;
	readonly globals?: Readonly<Record<string, unknown>>;
	/** Whether the spec has announced a warning, or a wait for a child. */
	readonly isExpected?: (text: string) => boolean;
	/** Called for each remote event that is sent to a player, which keeps the answer as its `moment`. */
	readonly stamp?: () => Moment;
	/** Hears each line that the scripts print or warn. */
	readonly print: (text: string) => void;
}

/** The game on one server. */
export interface BootedGame {
	readonly game: DataModel;
	readonly globals?: ServerGlobals;
	/** Starts the game's server scripts. */
	readonly start: () => void;
	/** Lets a player in, who may come by a teleport. */
	readonly join: (userId: number, name: string, joinData?: object) => Player;
	readonly require: (module: string | ModuleScript) => unknown;
	/** Fires a remote event of the game as the player's client would. */
	readonly fire: (remote: string, player: Player, args: ReadonlyArray<unknown>) => void;
	/** Calls a remote function as the player's client would; yields. */
	readonly invoke: (remote: string, player: Player, args: ReadonlyArray<unknown>) => unknown;
	/** Fires an event of an instance, as Roblox would. */
	readonly trigger: (instance: string, event: string, args: ReadonlyArray<unknown>) => void;
	/** All that the server has fired at the player with a remote event. */
	readonly received: (remote: string, player: Player) => Array<Array<unknown>>;
}

/** What the program that runs the specs gives to this module. */
export interface KitHost {
	/** From now on the clock goes with the specs' own. */
	readonly follow: (clock: FollowingClock) => void;
	/** Yields for so many virtual seconds. */
	readonly wait: (seconds: number) => void;
	/** Writes a line into the output of the run. */
	readonly print: (text: string) => void;
	/** Builds another Rojo project, or lays one over a saved place. Throws if that fails. */
	readonly open: (project?: string, savedPlace?: string) => number;
	/** Puts a place on an emulated server. */
	readonly boot: (server: Server, options: BootOptions) => BootedGame;
}

declare const __BATON_KIT: KitHost | undefined;

/** The host; throws in Studio and on Roblox, where there is none. */
export function hostOfSpecs(): KitHost {
	const host = __BATON_KIT;
	if (host === undefined)
		error("A Cloud works only in specs that `npx baton-kit test` runs. Run this spec with that command.", 3);
	return host;
}
