import { SeededRandom } from "../../../kit/cloud/random";
import { drawWorld } from "../common/platforms";
import { Findings, SideReport } from "../common/sideGame";
import { Diary } from "./diary";
import { Api, APIS, flood, GiftServer, Stall } from "./giftServer";
import { drawLeaveHandlers, LeaveHandlers } from "./leaveHandlers";
import { checkGems, checkHouses } from "./verdicts";

/** The sizes of a flood: for a spill log, for a paced one, for parts, and for a record that takes one write a minute. */
const FLOOD_BYTES = [40_000, 300_000, 600_000, 600_000, 2_200_000];
/** Freezes that only stall a log write, that let a save time out, that look like a crash, and that outlast a drop-in's wait. */
const FREEZE_SECONDS = [
	[0.3, 2],
	[2, 9],
	[9, 25],
	[9, 25],
	[40, 60],
] as const;
/** Long enough for every key's write quota to be free again. */
const QUOTA_SECONDS = 70;
/** Long enough for a player who has joined to get their mail. */
const MAIL_SECONDS = 5;
/** The honest player, who only earns and saves. */
const BYSTANDER = 9;

/** One cheater with up to four accounts, each of which starts with one gem. Roblox's services all work. */
class Cheater {
	private readonly hosts: Array<GiftServer>;
	private readonly accounts: ReadonlyArray<number>;
	private readonly users: ReadonlyArray<number>;
	/** By user, the most coins that a save or trade has confirmed. */
	private readonly confirmed = new Map<number, number>();
	private readonly diary: Diary;
	private readonly handlers?: LeaveHandlers;
	private floods = 0;

	public constructor(
		private readonly findings: Findings,
		private readonly random: SeededRandom,
		private readonly api: Api,
	) {
		this.accounts = [1, 2, 3, 4].filter((user) => user <= 2 || random.chance(0.6));
		this.users = random.chance(0.5) ? [...this.accounts, BYSTANDER] : this.accounts;
		this.diary = new Diary(findings.world);
		this.handlers = drawLeaveHandlers(random.fork("leave handlers"), this.diary, this.accounts);
		this.hosts = [this.startServer(), this.startServer()];
	}

	public play(): void {
		const { random, hosts, accounts } = this;
		const { world } = this.findings;
		for (const user of this.users) hosts[0].join(user);
		for (const user of accounts) hosts[0].edit(user, (data) => data.gems.push(`gem${user}`));
		this.diary.noteGems(accounts);
		world.wait(random.between(15, 25));
		const steps = [
			() => this.flood(),
			() => this.flood(),
			() => this.give(),
			() => this.give(),
			() => this.trade(),
			() => this.save(),
			() => this.freeze(),
			() => this.move(this.pick(accounts), 1),
			() => this.move(this.pick(accounts), 0),
			() => world.wait(random.between(0, 12)),
		];
		for (const _ of $range(1, random.integer(1, 3))) {
			for (const _ of $range(1, random.integer(0, 7))) {
				this.pick(steps)();
				if (random.chance(0.6)) world.wait(random.between(0, 3));
			}
			// Every try ends with a gift, and a way to keep only its second half.
			const pair = this.give();
			if (random.chance(0.5)) this.pick([() => this.save(pair[1]), () => hosts[0].leave(pair[1])])();
			if (random.chance(0.6)) world.wait(random.between(0, 2) ** 3);
			if (random.chance(0.7)) this.freeze(this.pick(pair));
			else this.empty();
			for (const user of this.users) if (!hosts[0].has(user)) this.move(user, 0);
			world.wait(random.between(5, 30));
		}
	}

	/** Closes the servers, and checks the gems and houses on a new one, and that nothing confirmed is undone. */
	public audit(): void {
		const { findings } = this;
		const { world } = findings;
		for (const { server } of this.hosts) server.shutdown();
		world.wait(QUOTA_SECONDS);
		const last = this.startServer();
		const seats = this.users.map((user) => last.join(user, 700));
		if (!this.diary.parcels.isEmpty()) world.wait(MAIL_SECONDS);
		const stalls = new Map<number, Stall>(this.users.map((user, index) => [user, seats[index].data()]));
		for (const user of this.users) {
			const data = stalls.get(user)!;
			const least = this.confirmed.get(user) ?? 0;
			if (data.coins < least) findings.broken(`Player_${user}`, `has ${data.coins} of ${least} confirmed coins`);
		}
		checkGems(
			findings,
			this.diary,
			stalls,
			this.accounts.map((user) => `gem${user}`),
		);
		checkHouses(findings, this.diary, stalls);
		if (world.trace.count({ store: "CKParts", op: "UpdateAsync" }) > 0) findings.count("cheater: a log has parts");
		if (world.servers.some(({ warnings }) => warnings.some((text) => text.find("server froze")[0] !== undefined)))
			findings.count("cheater: a session is rewound");
	}

	private startServer(): GiftServer {
		return new GiftServer(this.findings.world, this.api, "today", this.handlers);
	}

	private pick<T extends defined>(list: ReadonlyArray<T>): T {
		return list[this.random.integer(0, list.size() - 1)];
	}

	private note(text: string): void {
		this.findings.world.trace.note("cheater", text);
	}

	/** Returns two accounts, of which the first has a gem if any on the first server has. */
	private pair(): readonly [from: number, to: number] {
		const { accounts, hosts } = this;
		const owners = accounts.filter((user) => hosts[0].seatOf(user)?.data().gems.isEmpty() === false);
		const from = this.pick(owners.isEmpty() ? accounts : owners);
		return [from, this.pick(accounts.filter((user) => user !== from))];
	}

	private flood(): void {
		const [user, bytes] = [this.pick(this.accounts), this.pick(FLOOD_BYTES)];
		const where = this.pick(["text", "text", "names"] as const);
		if (!this.hosts[0].edit(user, flood(bytes, ++this.floods, where))) return;
		this.note(`${user} stores ${bytes} bytes`);
		this.diary.noteFlood(this.hosts[0].server, user);
	}

	private give(): readonly [from: number, to: number] {
		const [from, to] = this.pair();
		if (this.hosts[0].give(from, to)) {
			this.note(`${from} gives ${to} a gem`);
			this.diary.noteGems([from, to]);
		}
		return [from, to];
	}

	private trade(): void {
		const [host, pair] = [this.hosts[0], this.pair()];
		this.note(`${pair[0]} trades with ${pair[1]}`);
		const onReturned = this.diary.noteTrade(host.server, pair);
		host.server.spawn(() => {
			host.trade(...pair)?.forEach((coins, index) => this.confirm(pair[index], coins));
			onReturned();
		});
	}

	private save(user = this.pick(this.users)): void {
		const [host] = this.hosts;
		if (!host.edit(user, (data) => (data.coins += 1))) return;
		this.note(`${user} saves`);
		host.server.spawn(() => this.confirm(user, host.seatOf(user)?.save() ?? 0));
	}

	private confirm(user: number, coins: number): void {
		this.confirmed.set(user, math.max(this.confirmed.get(user) ?? 0, coins));
	}

	private move(user: number, place: number): void {
		for (const host of this.hosts) host.leave(user);
		this.hosts[place].enter(user);
	}

	/** Freezes the first server, while `hopper` keeps trying to join the second. Yields until shortly after that. */
	private freeze(hopper?: number): void {
		const { random, hosts } = this;
		const { world } = this.findings;
		const [least, most] = this.pick(FREEZE_SECONDS);
		const seconds = random.between(least, most);
		const endsAt = world.now() + seconds;
		hosts[0].freeze(seconds);
		this.diary.noteFreeze(hosts[0].server, seconds);
		world.wait(random.between(0, math.min(seconds, 5)));
		while (world.now() <= endsAt) {
			if (hopper !== undefined && !hosts[1].has(hopper)) this.move(hopper, 1);
			world.wait(0.25);
		}
		if (hopper === undefined) return;
		if (random.chance(0.3)) this.freeze(random.chance(0.5) ? hopper : undefined);
		else if (random.chance(0.4)) this.empty();
		else world.wait(random.between(0, 20));
	}

	/** Makes all players leave the first server, which then shuts down and is replaced. */
	private empty(): void {
		const { hosts } = this;
		for (const user of this.users) hosts[0].leave(user);
		hosts[0].server.shutdown();
		hosts[0] = this.startServer();
	}
}

/**
 * Plays a cheater who freezes and floods a server, trades, hops, rejoins and empties it, to split a gift. Most games
 * have leave handlers.
 */
export function playCheater(seed: number): SideReport {
	const random = new SeededRandom(seed).fork("cheater");
	const profile = random.chance(0.7) ? "live" : "fast";
	const findings = new Findings(drawWorld({ seed, profile, maxSeconds: 5000 }));
	const api = APIS[random.integer(0, APIS.size() - 1)];
	return findings.play(`seed ${seed}, its cheater game (${api})`, () => {
		const cheater = new Cheater(findings, random, api);
		cheater.play();
		cheater.audit();
	});
}
