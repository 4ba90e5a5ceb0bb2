import { DataDriver } from "../../../src/driver/dataDriver";
import { DriverOptions } from "../../../src/driver/options";
import { Profile } from "../../../src/session/profile";
import { LocklessProfile } from "../../../src/lockless/locklessProfile";
import { StoredLock, StoredRecord } from "../../../src/record/types";
import { Result } from "../../../src/result";
import { TransactionOptions, TransactionOutcome } from "../../../src/transaction/options";
import { MARKER_STORE } from "../../../src/recovery/markerStore";
import { transaction } from "../../../src/transaction/transaction";
import { Fault, FaultHandle } from "../../../kit/cloud/faults";
import { LatencyProfileName } from "../../../kit/cloud/latency";
import { Server } from "../../../kit/cloud/server";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { must } from "../assertions";
import { Game, SETTLE_SECONDS } from "../game";

/** The data of every party. */
export interface Purse {
	readonly coins: number;
	readonly items: ReadonlyArray<string>;
}

/** One participant of the transactions of a case. */
export interface Party {
	readonly store: string;
	readonly key: string;
	readonly isLockless: boolean;
}

function locked(store: string, key: string): Party {
	return { store, key, isLockless: false };
}

function lockless(store: string, key: string): Party {
	return { store, key, isLockless: true };
}

/** A named set of participants. */
export type Cast = readonly [name: string, parties: ReadonlyArray<Party>];

/** The sets of participants that every rule is shown for. */
export const CASTS: ReadonlyArray<Cast> = [
	["2 locked", [locked("Players", "A"), locked("Players", "B")]],
	["1 locked, 1 lockless", [locked("Players", "A"), lockless("Guilds", "G")]],
	["2 lockless", [lockless("Guilds", "G"), lockless("Guilds", "H")]],
	[
		"5 mixed over three stores",
		[
			locked("Players", "A"),
			locked("Players", "B"),
			lockless("Guilds", "G"),
			lockless("Market", "M"),
			locked("Market", "N"),
		],
	],
];

/** The participants of each of {@link CASTS}, without its name. */
export const [TWO_LOCKED, MIXED, TWO_LOCKLESS, FIVE] = CASTS.map(([, parties]) => parties);

export type Outcome = "committed" | "aborted";

const START = 100;

/**
 * Returns a participant's data before or after the transaction, in which the first pays each other one a coin and each
 * passes an item on.
 */
function purseOf(cast: ReadonlyArray<Party>, index: number, outcome: Outcome): Purse {
	const count = cast.size();
	if (outcome === "aborted") return { coins: START, items: [cast[index].key] };
	const coins = index === 0 ? START - (count - 1) : START + 1;
	return { coins, items: [cast[(index + count - 1) % count].key] };
}

function isSame(data: Purse, expected: Purse): boolean {
	return data.coins === expected.coins && data.items.join() === expected.items.join();
}

/** A server with a game for each store of a cast. */
export class House {
	public readonly server: Server;
	private readonly games = new Map<string, Game<Purse>>();

	public constructor(
		public readonly world: World,
		cast: ReadonlyArray<Party>,
		options: Partial<DriverOptions<Purse>> = {},
	) {
		this.server = world.startServer();
		for (const { store } of cast) {
			if (this.games.has(store)) continue;
			const driver = { name: store, defaults: { coins: 0, items: [] }, ...options };
			this.games.set(store, new Game<Purse>(world, { on: this.server, driver }).attach());
		}
	}

	public driver(store: string): DataDriver<Purse> {
		return this.games.get(store)!.driver;
	}

	/** Loads a party's session-locked record; tries until `seconds` have passed. Yields. */
	public load({ store, key }: Party, seconds = 400): Result<Profile<Purse>> {
		const deadline = this.world.now() + seconds;
		for (;;) {
			const loaded = this.games.get(store)!.tryLoad(key, { waitForLock: true });
			if (loaded.success || this.world.now() >= deadline) return loaded;
			must(loaded.error.type !== "unresolved_transaction", `${key} cannot be resolved: ${loaded.error}`);
			this.world.wait(1);
		}
	}

	public lockless({ store, key }: Party): LocklessProfile<Purse> {
		return this.server.run(() => this.driver(store).lockless(key)).unwrap();
	}

	/** Adds `more` coins to a lockless participant, and flushes it. Yields. */
	public flush(party: Party, more = 0): void {
		const profile = this.lockless(party);
		this.server.run(() => profile.increment("coins", more)).unwrap();
		this.server.run(() => profile.save()).unwrap();
	}

	/** Returns a participant's data, from a load or a fetch. Yields. */
	public read(party: Party): Purse {
		if (!party.isLockless) return this.load(party).unwrap().data;
		const profile = this.lockless(party);
		return this.server.run(() => profile.fetch()).unwrap();
	}

	public peek({ store, key }: Party): Purse | undefined {
		return this.server.run(() => this.driver(store).peek(key)).unwrap();
	}

	/** Releases every open profile, and flushes and closes every lockless one. Yields. */
	public close(): void {
		for (const [, { driver }] of this.games) this.server.run(() => driver.close());
	}
}

/** The participants of one transaction on one server, with their data saved. */
export class Parties {
	public readonly host: House;
	public readonly profiles: ReadonlyArray<Profile<Purse> | LocklessProfile<Purse>>;
	/** The transaction's result, once it has returned. */
	public answer?: Result<TransactionOutcome>;
	/** Virtual second from which durable writes are numbered. */
	public readonly since: number;

	public constructor(
		public readonly world: World,
		public readonly cast: ReadonlyArray<Party>,
		options: Partial<DriverOptions<Purse>> = {},
	) {
		this.host = new House(world, cast, options);
		world.wait(SETTLE_SECONDS);
		this.profiles = cast.map((party, index) => {
			const start = purseOf(cast, index, "aborted");
			const { server } = this.host;
			const profile = party.isLockless ? this.host.lockless(party) : this.host.load(party).unwrap();
			server.run(() => (profile as Profile<Purse>).set("coins", start.coins)).unwrap();
			server.run(() => (profile as Profile<Purse>).set("items", start.items)).unwrap();
			server.run(() => profile.save()).unwrap();
			return profile;
		});
		this.since = world.now();
	}

	/** Starts another server. */
	public another(): House {
		return new House(this.world, this.cast);
	}

	/** Runs the transaction, and yields until it has returned. */
	public run(config?: TransactionOptions): Result<TransactionOutcome> {
		return this.host.server.run(() =>
			transaction(
				this.profiles,
				(ctx) => {
					this.profiles.forEach((profile, index) => {
						const before = ctx.get(profile);
						must(
							isSame(before, purseOf(this.cast, index, "aborted")),
							`${profile.key} was read as ${before.coins}`,
						);
						ctx.set(profile, purseOf(this.cast, index, "committed"));
					});
				},
				config,
			),
		);
	}

	/** Starts the transaction. Does not yield. */
	public start(config?: TransactionOptions): void {
		this.host.server.spawn(() => {
			this.answer = this.run(config);
		});
	}

	/**
	 * Starts the saves and flushes that follow the transaction, each in its own thread, since the server may crash in
	 * them.
	 */
	public saveLater(): void {
		for (const profile of this.profiles) this.host.server.spawn(() => profile.save());
	}

	/** Yields until the transaction has returned. */
	public answered(seconds = 300): Result<TransactionOutcome> {
		this.world.waitUntil(() => this.answer !== undefined, seconds);
		return this.answer!;
	}

	public record({ store, key }: Party): StoredRecord {
		return this.world.store(store).get(key) as StoredRecord;
	}

	public markers(): ReadonlyArray<string> {
		return this.world.store(MARKER_STORE).keys();
	}

	/** Returns the outcome that `data` shows, and throws if it shows neither. */
	public outcomeOf(data: Purse | undefined, party: Party): Outcome {
		const index = this.cast.indexOf(party);
		for (const outcome of ["aborted", "committed"] as const) {
			if (data !== undefined && isSame(data, purseOf(this.cast, index, outcome))) return outcome;
		}
		return error(
			`${party.key} has ${data?.coins} coins and [${data?.items.join()}], which is neither before nor after`,
		);
	}

	/** Adds a fault to the DataStore calls of the transaction's server. */
	public fault(fault: Omit<Fault, "service">): FaultHandle {
		return this.world.faults.add({ service: "DataStore", server: this.host.server, ...fault });
	}

	/** Loads or fetches the participants on `house`, in order, and asserts that all show one outcome. */
	public readAll(house: House, parties: ReadonlyArray<Party> = this.cast): Outcome {
		const seen = parties.map((party) => this.outcomeOf(house.read(party), party));
		return this.agreed(seen, "read");
	}

	/**
	 * Closes the profiles of the transaction's server, and reads them on `house`. Asserts one outcome and no leftovers.
	 */
	public readAllAfterClose(house: House): Outcome {
		this.host.close();
		const outcome = this.readAll(house);
		house.close();
		this.checkAnswer(this.audit(outcome));
		return outcome;
	}

	/** Peeks at every participant. */
	public peekAll(house: House, parties: ReadonlyArray<Party> = this.cast): Outcome {
		return this.agreed(
			parties.map((party) => this.outcomeOf(house.peek(party), party)),
			"peeked at",
		);
	}

	private agreed(seen: ReadonlyArray<Outcome>, how: string): Outcome {
		const all = this.cast.map((party, index) => `${party.key} ${seen[index]}`).join(", ");
		must(
			seen.every((outcome) => outcome === seen[0]),
			`the parties were ${how} as ${all}`,
		);
		return seen[0];
	}

	/**
	 * Call this after a successful write of each key. Asserts one outcome, no `Pending`, no transaction's lock, and
	 * unchanged totals of coins and items.
	 */
	public audit(expected?: Outcome): Outcome {
		const seen = this.cast.map((party) => {
			const record = this.record(party);
			must(record.Pending === undefined, `${party.key} still has a Pending`);
			must(record.Lock?.Tx !== true, `${party.key} is still under a transaction's lock`);
			return this.outcomeOf(record.Data as Purse, party);
		});
		const outcome = this.agreed(seen, "stored");
		must(expected === undefined || outcome === expected, `the transaction is ${outcome}, not ${expected}`);
		return outcome;
	}

	/** Asserts that the transaction's result agrees with the stored outcome. */
	public checkAnswer(outcome: Outcome): void {
		const { answer } = this;
		if (answer === undefined) return;
		if (answer.success) must(answer.value === outcome, `it answered ${answer.value} and is ${outcome}`);
		else if (answer.error.type !== "undecided") {
			must(outcome === "aborted", `it answered ${answer.error.type}, and it is committed`);
		}
	}
}

/**
 * Runs a spec with a set of participants and two new servers. `body` interrupts the transaction and checks the result.
 */
export function withParties(
	cast: ReadonlyArray<Party>,
	body: (parties: Parties, fresh: ReadonlyArray<House>, world: World) => void,
	{ profile = "fast", seed = 1 }: { readonly profile?: LatencyProfileName; readonly seed?: number } = {},
): World {
	return simulate({ profile, seed }, (world) => {
		const parties = new Parties(world, cast);
		const fresh = [parties.another(), parties.another()];
		world.wait(SETTLE_SECONDS);
		body(parties, fresh, world);
	});
}

/** Locks a key indefinitely for another server's transaction. */
export function occupy({ world }: Parties, { store, key }: Party): void {
	const record = world.store(store).get(key) as StoredRecord;
	const Turn = record.Meta.Turn + 1;
	const Lock: StoredLock = {
		JobId: "elsewhere",
		Token: `theirs ${key}`,
		Turn,
		Seq: 0,
		Time: 0,
		Tx: true,
		Expires: 100_000,
	};
	world.store(store).set(key, { ...record, Lock, Meta: { ...record.Meta, Turn } });
}
