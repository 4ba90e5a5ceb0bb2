import { World } from "../kit/cloud/world";
import { Bag } from "../scenarios/cases/bag";
import { Host, OpenHost, Session } from "../scenarios/cases/host";

/** A record that every server may change at the same time, as one server has it. */
export interface SharedKey {
	/** Adds coins. Does not yield. */
	readonly pay: (coins: number) => void;
	/** Yields until what was paid here is stored; throws where it could not be. */
	readonly save: () => void;
	/** Gives it so many sections of things beside the coins. Does not yield. */
	readonly fill: (bag: Bag) => void;
}

/** A library that keeps players' data, as the benchmark compares it. */
export interface Library {
	readonly name: string;
	readonly open: OpenHost;
	/** The same with a function that visits each item at a load; none where there is no such option. */
	readonly openFilling?: (world: World) => Host;
	/** The period of the original, for a drop-in. */
	readonly savesEverySeconds?: number;
	/** Row ids of what it cannot do, and the words for it. */
	readonly lacks: Readonly<Record<string, string>>;
	/** Opens the record that all servers share on one of them; none where there are no such records. */
	readonly openShared?: (host: Host) => SharedKey;
	/** Changes several users of one server together or not at all. Yields until it is done. */
	readonly together: Readonly<Record<string, (host: Host, sessions: ReadonlyArray<Session>, world: World) => void>>;
}
