import { World } from "../../kit/cloud/world";
import { Profile, trade } from "../../src";
import { Crowd, firstRecord, Gift, Member } from "../../scenarios/cases/crowd";
import { GameData } from "../../scenarios/cases/game";
import { BatonHost, openBaton } from "../../scenarios/cases/host";
import { coinCounter, workloads } from "../../scenarios/cases/workloads";

const PLAYERS = 20;
const JOIN_SECONDS = 10;
/** The tails of `coins` fit into MemoryStore; those of `pets` spill. */
const GAMES = { coins: coinCounter, pets: workloads.pets };

export type TradingGame = keyof typeof GAMES;

/** A call that yields. Times are virtual seconds. */
export interface Call {
	readonly at: number;
	endedAt?: number;
	hasFailed?: boolean;
}

/** A server of busy players, who also trade and save when they are told to. */
export class TradingServer {
	public readonly host: BatonHost;
	public readonly crowd: Crowd;
	public readonly trades = new Array<Call>();
	/** The two updates of each trade. */
	public readonly exchanges = new Array<Gift>();
	public readonly saves = new Array<Call>();
	private readonly trading = new Set<Member>();

	/** Yields until all play. */
	public constructor(
		private readonly world: World,
		name: TradingGame,
	) {
		this.host = openBaton(world);
		const workload = GAMES[name];
		this.crowd = new Crowd(this.host, { workload, record: firstRecord(openBaton, workload), players: PLAYERS });
		this.crowd.enter(JOIN_SECONDS);
	}

	/** Starts `action` so often on average. The moments are independent, so some come in bursts. Does not yield. */
	public atRandom(perMinute: number, action: () => void): void {
		const { world, host } = this;
		if (perMinute === 0) return;
		host.server.spawn(() => {
			for (;;) {
				world.wait((-60 / perMinute) * math.log(1 - world.random.fraction()));
				host.server.spawn(action);
			}
		});
	}

	/** Two players who are in no trade move a coin. Yields. */
	public trade(): void {
		const free = this.crowd.playing().filter((member) => !this.trading.has(member));
		if (free.size() < 2) return;
		const [from, to] = [this.takeOne(free), this.takeOne(free)];
		this.trading.add(from).add(to);
		this.time(this.trades, () => {
			const result = trade(this.profileOf(from), this.profileOf(to), (mine, yours) => {
				const paid = from.stamp({ ...mine, coins: mine.coins - 1 }, this.world.now());
				const received = to.stamp({ ...yours, coins: yours.coins + 1 }, this.world.now());
				this.exchanges.push([from, to].map(({ userId, step }) => ({ userId, step })));
				return [paid, received];
			});
			return result.success && result.value === "committed";
		});
		for (const member of [from, to]) this.trading.delete(member);
	}

	/** Any player saves, in a trade or not. Yields. */
	public save(): void {
		this.time(this.saves, () => this.profileOf(this.takeOne(this.crowd.playing())).save().success);
	}

	private time(calls: Array<Call>, run: () => boolean): void {
		const call: Call = { at: this.world.now() };
		calls.push(call);
		call.hasFailed = !run();
		call.endedAt = this.world.now();
	}

	private takeOne(members: Array<Member>): Member {
		return members.remove(this.world.random.integer(0, members.size() - 1))!;
	}

	private profileOf({ session }: Member): Profile<GameData> {
		return this.host.profileOf(session);
	}
}
