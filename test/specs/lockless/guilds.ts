import { DriverOptions } from "../../../src/driver/options";
import { LocklessProfile } from "../../../src/lockless/locklessProfile";
import { LocklessHandle } from "../../../src/lockless/locklessHandle";
import { LockOptions } from "../../../src/lockless/lockOptions";
import { OpenLockless } from "../../../src/lockless/openLockless";
import { StoredLock, StoredPending, StoredRecord } from "../../../src/record/types";
import { Result } from "../../../src/result";
import { Fault, FaultHandle } from "../../../kit/cloud/faults";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { Game } from "../game";

/** The options of a transaction that waits for its lock without a deadline. */
export const USUAL: LockOptions = {
	retry: { attempts: 5, base: 1 },
	waits: true,
	deadline: math.huge,
};
export const STORE = "Guilds";
export const KEY = "Guild_1";

export interface GuildData {
	readonly bank: number;
	/** Every donation, in the order in which it was applied. */
	readonly log: ReadonlyArray<string>;
}

/** The members that a lockless profile has in common with its shared state, `OpenLockless`. */
type Shared = Pick<LocklessProfile<GuildData>, "fetch" | "close">;

/** A server with a driver for lockless profiles. */
export class Hall extends Game<GuildData> {
	private readonly donate = this.driver.message<{ readonly what: string; readonly coins: number }>(
		"donate",
		(data, { what, coins }) => donation(what, coins)(data),
	);
	/** The profile from which {@link open} took each shared state. */
	private readonly openers = new Map<Shared, LocklessProfile<GuildData>>();

	public constructor(world: World, options: Partial<DriverOptions<GuildData>> = {}) {
		super(world, { driver: { name: STORE, defaults: { bank: 0, log: [] }, ...options } });
	}

	/** Opens another lockless profile of the key. */
	public guild(key = KEY): LocklessHandle<GuildData> {
		return this.run(() => this.driver.lockless(key)).unwrap() as LocklessHandle<GuildData>;
	}

	/** Returns the state that all profiles of the key share on this server. */
	public open(key = KEY): OpenLockless<GuildData> {
		const guild = this.guild(key);
		this.openers.set(guild.shared, guild);
		return guild.shared;
	}

	/** Returns the profile through which a game would reach `guild`. */
	public profileOf(guild: Shared): LocklessProfile<GuildData> {
		return this.openers.get(guild) ?? (guild as LocklessProfile<GuildData>);
	}

	/** Queues a {@link donation}. */
	public give(guild: Shared, what: string, coins = 1): void {
		this.run(() => this.profileOf(guild).queue(this.donate, { what, coins }));
	}

	public fetch(profile: Shared): Result<GuildData> {
		return this.run(() => profile.fetch());
	}

	public close(profile: Shared): Result<undefined> {
		return this.run(() => profile.close());
	}
}

/** Runs `body` in a new world with one {@link Hall}, on which the guild is open. */
export function inHall(
	body: (hall: Hall, guild: OpenLockless<GuildData>, world: World) => void,
	options?: Partial<DriverOptions<GuildData>>,
): World {
	return simulate({}, (world) => {
		const hall = new Hall(world, options);
		body(hall, hall.open(), world);
	});
}

/** Returns an update that notes `what` and adds `coins`. */
export function donation(what: string, coins = 1): (data: GuildData) => GuildData {
	return (data) => ({ ...data, bank: data.bank + coins, log: [...data.log, what] });
}

/** Returns the stored record of a key. */
export function stored(world: World, key = KEY): StoredRecord | undefined {
	return world.store(STORE).get<StoredRecord>(key);
}

/** Returns the stored donations, in order. */
export function logOf(world: World, key = KEY): string {
	return ((stored(world, key)?.Data as GuildData | undefined)?.log ?? []).join(" ");
}

/** Puts a record into the store, as if somebody had written it now. */
export function put(world: World, change: Partial<StoredRecord>, key = KEY): void {
	const data: GuildData = { bank: 0, log: [] };
	world.store(STORE).set(key, { Data: data, Meta: { Turn: 1, Migrations: [] }, ...change });
}

/** Returns a transaction's lock of some other server. */
export function foreignTxLock(change: Partial<StoredLock> = {}): StoredLock {
	return { JobId: "elsewhere", Token: "tx1", Turn: 1, Seq: 0, Time: 0, Tx: true, ...change };
}

/** Returns a prepared outcome of some other server's transaction x1. */
export function foreignPending(change: Partial<StoredPending> = {}): StoredPending {
	return { Id: "x1", Data: { bank: 100, log: ["tx"] }, Migrations: [], JobId: "elsewhere", ...change };
}

/** Writes the marker of a transaction. */
export function mark(world: World, id: string, outcome: string): void {
	world.store("CKMarkers").set(id, outcome);
}

/** Adds a fault to the updates of the guild's record. */
export function breakFlushes(world: World, fault: Omit<Fault, "service" | "op" | "key">, key = KEY): FaultHandle {
	return world.faults.add({ service: "DataStore", op: "UpdateAsync", key, ...fault });
}

/** Counts the applied writes of the guild's record. */
export function writesOf(world: World, since = 0, key = KEY): number {
	return world.trace.durableWrites({ store: STORE, key, since });
}
