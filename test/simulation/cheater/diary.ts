import { unpackStored } from "../../../kit/cloud/datastore/json-copy";
import { StoredVersion } from "../../../kit/cloud/datastore/key-history";
import { Server } from "../../../kit/cloud/server";
import { World } from "../../../kit/cloud/world";
import { RawRecord } from "../../../src/shareWith/rawRecord";
import { STORE } from "./giftServer";

/** A period on one server, in virtual seconds. */
export interface Span {
	readonly server: Server;
	readonly from: number;
	/** Infinite while it lasts. */
	to: number;
}

export interface Load extends Span {
	readonly user: number;
}

export interface Trade extends Span {
	readonly users: ReadonlyArray<number>;
}

/** An unbroken run of a record's versions in which one server has the lock. */
export interface Hold {
	readonly key: string;
	readonly jobId: string;
	/** When another server's write removed or replaced the lock. Undefined if the holder did, or still has it. */
	takenAt?: number;
}

/** The state that a game keeps outside a player's data during one visit. */
export interface House {
	/** Unique in the game. */
	readonly name: string;
	readonly server: Server;
	readonly user: number;
	/** The lock that its visit has loaded with. */
	readonly hold: Hold;
	/** When its leave handler ran. */
	leftAt?: number;
	/** What that handler did with a gem: put it in the player's own chest, or moved it between two players. */
	gem?: "stowed" | "moved";
}

/** The sending of a gem that a leave handler has removed. */
export interface Parcel extends Span {
	readonly gem: string;
	readonly sender: number;
	readonly recipient: number;
	isStored: boolean;
}

/** What a cheater's game did, and when. The verdicts take their exemptions from this and the trace. */
export class Diary {
	public readonly houses = new Array<House>();
	public readonly loads = new Array<Load>();
	public readonly parcels = new Array<Parcel>();
	public readonly trades = new Array<Trade>();
	public readonly freezes = new Array<Span>();
	public readonly floods = new Array<{ readonly server: Server; readonly user: number; readonly at: number }>();
	public readonly gemChanges = new Array<{ readonly user: number; readonly at: number }>();
	private readonly holds = new Array<Hold>();
	/** The holds that have not ended, by key. */
	private readonly openHolds = new Map<string, Hold>();

	public constructor(public readonly world: World) {
		const { dataStores } = world;
		const { onStored } = dataStores;
		dataStores.onStored = (shelf, key, version) => {
			if (shelf.name === STORE && key.match("^Player_")[0] !== undefined) this.noteVersion(key, version);
			onStored?.(shelf, key, version);
		};
	}

	/** Returns a server's latest hold of a user's record. It may have ended, if the server froze during the load. */
	public holdOf({ jobId }: Server, user: number): Hold {
		const hold = this.holds.filter((each) => each.key === `Player_${user}` && each.jobId === jobId).pop();
		return hold ?? error(`user ${user} has a session without ever having had the lock`);
	}

	/** Returns a span that begins now. */
	public begin(server: Server): Span {
		return { server, from: this.world.now(), to: math.huge };
	}

	public noteFreeze(server: Server, seconds: number): void {
		this.freezes.push({ ...this.begin(server), to: this.world.now() + seconds });
	}

	public noteFlood(server: Server, user: number): void {
		this.floods.push({ server, user, at: this.world.now() });
	}

	/** Call the returned function when the trade returns. */
	public noteTrade(server: Server, users: ReadonlyArray<number>): () => void {
		const trade = { ...this.begin(server), users };
		this.trades.push(trade);
		this.noteGems(users);
		return () => (trade.to = this.world.now());
	}

	/** Notes that the lists of gems of these users change. */
	public noteGems(users: ReadonlyArray<number>): void {
		for (const user of users) this.gemChanges.push({ user, at: this.world.now() });
	}

	private noteVersion(key: string, { packed, writer }: StoredVersion): void {
		const jobId = (unpackStored(packed) as RawRecord | undefined)?.Lock?.JobId;
		const last = this.openHolds.get(key);
		if (jobId === last?.jobId) return;
		const writerId = this.world.servers.find(({ name }) => name === writer)?.jobId;
		if (last !== undefined && writerId !== last.jobId) last.takenAt = this.world.now();
		this.openHolds.delete(key);
		if (jobId === undefined) return;
		const hold = { key, jobId };
		this.holds.push(hold);
		this.openHolds.set(key, hold);
	}
}
