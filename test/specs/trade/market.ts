import { plainKernel } from "../../../src/driver/kernel";
import { Journal } from "../../../src/recovery/journal";
import { Result } from "../../../src/result";
import { Profile } from "../../../src/session/profile";
import { trade, TradeChange, TradeOptions } from "../../../src/transaction/trade";
import { TransactionOutcome } from "../../../src/transaction/options";
import { Fault, FaultHandle } from "../../../kit/cloud/faults";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { must } from "../assertions";
import { Coins, Game, SETTLE_SECONDS, Started, STORE } from "../game";

export const [KEY_A, KEY_B] = ["Player_1", "Player_2"];
/** The coins that player A pays player B. */
export const PRICE = 10;

/** A trade function that moves {@link PRICE} coins from the first player to the second. */
export const payment = (mine: Coins, yours: Coins): TradeChange<Coins> => [
	{ coins: mine.coins - PRICE },
	{ coins: yours.coins + PRICE },
];

/** A trade that runs beside the spec. */
export type Running = Started<Result<TransactionOutcome>>;

/** Two players with 100 coins each on one server, saved, and the durable writes from then on numbered from 1. */
export class Market extends Game {
	public readonly playerA: Player;
	public readonly playerB: Player;
	public readonly a: Profile<Coins>;
	public readonly b: Profile<Coins>;
	/** The keys of `transactionEnded`. */
	public readonly ended = new Array<string>();
	/** Virtual second from which the trace counts. */
	public readonly since: number;

	public constructor(world: World) {
		super(world);
		const kernel = plainKernel(this.server.platform);
		kernel.events.transactionEnded.connect((key) => this.ended.push(key));
		this.attach(kernel);
		world.wait(SETTLE_SECONDS);
		const [first, second] = [this.join(1), this.join(2)];
		[this.playerA, this.playerB] = [first.player, second.player];
		[this.a, this.b] = [first.profile, second.profile];
		for (const profile of [this.a, this.b]) {
			this.set(profile, 100).unwrap();
			this.save(profile).unwrap();
		}
		this.since = world.now();
	}

	/** Runs a trade from A to B, and yields until it ends. */
	public pay(options?: TradeOptions, mutate = payment): Result<TransactionOutcome> {
		return this.run(() => trade(this.a, this.b, mutate, options));
	}

	/** Like {@link pay}, but in another thread. */
	public begin(options?: TradeOptions): Running {
		return this.start(() => trade(this.a, this.b, payment, options));
	}

	/** Adds a fault to the server's `nth` DataStore write from now. */
	public atWrite(nth: number, effect: Fault["effect"]): FaultHandle {
		return this.fault({ durableOnly: true, op: "UpdateAsync", nth, count: 1, effect });
	}

	/** Returns both players' stored coins, as in `90/110`. */
	public stored(): string {
		return `${this.coins(KEY_A)}/${this.coins(KEY_B)}`;
	}

	/** Returns both players' coins in memory. */
	public live(): string {
		return `${this.a.data.coins}/${this.b.data.coins}`;
	}
}

/** Makes a world with a market in it and runs `body`. */
export function open(body: (market: Market, world: World) => void): World {
	return simulate({}, (world) => body(new Market(world), world));
}

/** Returns the keys of stored journals. */
export function journalKeys(world: World): ReadonlyArray<string> {
	return world
		.store(STORE)
		.keys()
		.filter((key) => key.find("CKTxn_", 1, true)[0] === 1);
}

/** Returns the one stored journal; throws where there is another number of them. */
export function theJournal(world: World): Journal {
	const keys = journalKeys(world);
	must(keys.size() === 1, `${keys.size()} journals are stored, not one`);
	return world.store(STORE).get(keys[0]) as Journal;
}

/** Joins both players on a new server, one after the other, and returns their coins. */
export function reload(world: World, order: ReadonlyArray<number> = [1, 2]): string {
	const fresh = new Game(world).attach();
	const coins = new Map<number, number>();
	for (const user of order) coins.set(user, fresh.joinUntilIn(user).profile.data.coins);
	return `${coins.get(1)}/${coins.get(2)}`;
}
