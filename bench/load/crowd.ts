import { Server } from "../../kit/cloud/server";
import { World } from "../../kit/cloud/world";
import { health } from "../../src";
import { runAll } from "../../src/util/threads/parallel";
import { warningSignalOf } from "../../src/util/diagnostics/warnings";
import { writeRate } from "../writeRate";
import { MarketStore, openMarket, Payment } from "./marketStores";
import { CrowdCase, CrowdResult } from "./plan";

/** Seconds between a player's edits, the server's transfers, and the bystanders' calls. */
const EVERY = { edit: 0.5, transfer: 0.25, purchase: 10, trade: 15, hop: 6 };
const PAYMENTS: ReadonlyArray<Payment> = ["trade", "bank", "message"];
const FIRST_VISITOR = 1000;
/** Seconds for the messages of a crashed server's commits to be resolved and delivered. */
const DELIVERY_SECONDS = 90;

type Timed = "purchaseSeconds" | "hopSeconds" | "tradeSeconds";

interface Timing {
	readonly what: Timed;
	readonly at: number;
	endedAt?: number;
}

interface Place {
	readonly server: Server;
	readonly store: MarketStore;
}

/** Joins the users from 1 to `count`, and yields until their profiles are loaded. */
export function fill({ server, store }: Place, count: number): ReadonlyArray<Player> {
	const players = new Array<number>(count, 0).map((_, index) => server.join(index + 1));
	const loads = players.map((player) => () => assert(store.load(player), `${player.Name} was kicked`));
	server.run(() => runAll(server.platform, loads));
	return players;
}

/** Pairs of players who commit again as soon as their last call returns, and bystanders whose calls are timed. */
class CrowdedServer {
	public readonly commits: Array<number>;
	public readonly players: ReadonlyArray<Player>;
	public failedCalls = 0;
	public isPlaying = true;
	private visitors = 0;
	private readonly timings = new Array<Timing>();

	/** Yields until all players are loaded. Visitors hop on to `elsewhere`. */
	public constructor(
		private readonly here: Place,
		private readonly elsewhere: Place,
		plan: CrowdCase,
	) {
		const { store } = here;
		const { world } = here.server;
		const players = fill(here, plan.players);
		this.players = players;
		// A server that has just loaded all its players is still low on request budget.
		world.wait(20);
		for (const player of players)
			this.repeat(EVERY.edit, () => store.edit(player, (data) => (data.playedAt = world.now())));
		this.repeat(EVERY.transfer, () => {
			const gems = this.amount();
			for (const change of [-gems, gems])
				store.edit(players[world.random.integer(0, plan.players - 1)], (data) => (data.gems += change));
		});
		this.commits = new Array<number>(plan.pairCount, 0);
		for (const pair of $range(0, plan.pairCount - 1)) {
			const how = plan.crowd === "plaza" ? "trade" : PAYMENTS[pair % PAYMENTS.size()];
			this.repeat(1, () => {
				while (this.isPlaying && this.pay(how, 2 * pair)) this.commits[pair] += 1;
				if (this.isPlaying) this.failedCalls += 1;
			});
		}
		const bystander = 2 * plan.pairCount;
		this.repeat(EVERY.trade, () => this.time("tradeSeconds", () => this.pay("trade", bystander)));
		this.repeat(EVERY.purchase, () => this.time("purchaseSeconds", () => store.buy(players[bystander + 2])));
		this.repeat(EVERY.hop, () => this.visit());
	}

	/** Returns the longest time of each kind of bystander's call. An unfinished one counts until now. */
	public longest(): Record<Timed, number> {
		const longest = { purchaseSeconds: 0, hopSeconds: 0, tradeSeconds: 0 };
		for (const { what, at, endedAt = this.here.server.world.now() } of this.timings)
			longest[what] = math.max(longest[what], endedAt - at);
		return longest;
	}

	/** Amounts are large and random, so that two errors do not cancel out. */
	private amount(): number {
		return this.here.server.world.random.integer(1, 1_000_000);
	}

	private pay(how: Payment, payer: number): boolean {
		return this.here.store.pay(how, this.players[payer], this.players[payer + 1], this.amount());
	}

	private visit(): void {
		const { here, elsewhere } = this;
		const visitor = here.server.join(FIRST_VISITOR + this.visitors++);
		if (!here.store.load(visitor) || !this.isPlaying) return;
		here.store.edit(visitor, (data) => (data.playedAt = here.server.world.now()));
		here.server.leave(visitor);
		const arrived = elsewhere.server.join(visitor.UserId);
		elsewhere.server.spawn(() => {
			this.time("hopSeconds", () => elsewhere.store.load(arrived));
			elsewhere.server.leave(arrived);
		});
	}

	private time(what: Timed, call: () => boolean): void {
		const { world } = this.here.server;
		const timing: Timing = { what, at: world.now() };
		this.timings.push(timing);
		if (!call() && this.isPlaying) this.failedCalls += 1;
		timing.endedAt = world.now();
	}

	/** Runs `action` every `seconds` from a random moment on, or as soon as its last run has ended. */
	private repeat(seconds: number, action: () => void): void {
		const { server } = this.here;
		server.spawn(() => {
			server.task.wait(server.world.random.between(0, seconds));
			while (this.isPlaying) {
				const dueAt = server.world.now() + seconds;
				action();
				server.task.wait(math.max(0, dueAt - server.world.now()));
			}
		});
	}
}

/** Plays a crowded server until it ends, and audits its players' data on a second one. Yields. */
export function playCrowd(world: World, plan: CrowdCase): CrowdResult {
	const [first, second] = [world.startServer(), world.startServer()].map((each): Place => ({
		server: each,
		store: openMarket(each, plan),
	}));
	const { server } = first;
	const crowd = new CrowdedServer(first, second, plan);
	const since = world.now();
	let [endAt, slowWarnings, unprotectedSeconds] = [since + plan.seconds, 0, 0];
	warningSignalOf(server.platform).connect(({ code }) => {
		if (code !== "commit_slow") return;
		slowWarnings += 1;
		if (plan.event === "crash") endAt = math.min(endAt, world.now() + 0.5);
	});
	let reported = 0;
	while (world.now() < endAt) {
		world.wait(0.25);
		reported = health(server.platform).unprotectedSeconds;
		unprotectedSeconds = math.max(unprotectedSeconds, reported);
	}

	crowd.isPlaying = false;
	const { commits, failedCalls } = crowd;
	const playedAt = crowd.players.map((player) => first.store.read(player).playedAt);
	const measured = {
		...crowd.longest(),
		failedCalls,
		unprotectedSeconds,
		commitsPerMinute: (60 * commits.reduce((sum, count) => sum + count)) / (world.now() - since),
		fairness: math.min(...commits) / math.max(1, ...commits),
		writes: writeRate(server, plan.players, since),
	};
	const eventAt = world.now();
	if (plan.event === "crash") server.crash();
	else server.shutdown();
	const closingSeconds = world.now() - eventAt;

	world.wait(3);
	const returned = fill(second, plan.players);
	const bankCoins = second.server.run(second.store.bankCoins);
	world.wait(DELIVERY_SECONDS);
	const wallets = returned.map((player) => second.store.read(player));
	const lostSeconds = math.max(...wallets.map((each, index) => playedAt[index] - math.max(since, each.playedAt)));
	return {
		...measured,
		slowWarnings,
		closingSeconds,
		lostSeconds,
		understatedSeconds: lostSeconds - reported,
		splitsTransfer: wallets.reduce((sum, { gems }) => sum + gems, 0) !== 0,
		splitsCommit: wallets.reduce((sum, { coins }) => sum + coins, bankCoins) !== 0,
	};
}
