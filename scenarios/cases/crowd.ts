import { SeededRandom } from "../../kit/cloud/random";
import { simulate } from "../../kit/cloud/simulate";
import { World } from "../../kit/cloud/world";
import { sameData } from "../../src/util/sameData";
import { Arrival, Host, inGame, OpenHost, Session } from "./host";
import { Action, Workload } from "./workloads";

const TICK_SECONDS = 0.1;
/** How long a player's earlier data is kept, to compare it with what is recovered. */
const HISTORY_SECONDS = 20;

/** The fields that a crowd adds to the workload's data: the update's number, and the gems for gifts. */
interface Counters {
	step?: number;
	gems?: number;
}

/** A player, and every update since the join. */
export class Member {
	/** When each update was made, by its step. */
	public times = new Map<number, number>();
	public versions = new Map<number, object>();
	public step: number;
	public hasLeft = false;
	private oldest: number;

	public constructor(
		public readonly userId: number,
		public readonly player: Player,
		public readonly session: Session,
		public readonly plan: ReadonlyArray<{ readonly action: Action<object>; dueAt: number }>,
	) {
		this.step = stepOf(session.read());
		this.oldest = this.step + 1;
	}

	/** Numbers a fresh root table, and hands it to the library. */
	public write(data: Counters, now: number): void {
		this.session.write(this.stamp(data, now));
	}

	/** Numbers a fresh root table as the next update. */
	public stamp<T extends object>(data: T, now: number): T {
		this.step += 1;
		(data as Counters).step = this.step;
		this.times.set(this.step, now);
		this.versions.set(this.step, data);
		while (this.times.get(this.oldest)! < now - HISTORY_SECONDS) this.versions.delete(this.oldest++);
		return data;
	}

	/** Drops the updates so far, with the room that they took. */
	public forgetPast(): void {
		this.times = new Map();
		this.versions = new Map();
		this.oldest = this.step + 1;
	}
}

/** The two updates that make up a gift: the giver's and the receiver's. */
export type Gift = ReadonlyArray<{ readonly userId: number; readonly step: number }>;

/** What the players of a server found on the next one. */
export interface Comeback {
	/** The age of the oldest lost update at the time when the server ended. */
	readonly lostSeconds: number;
	/** The time until the last player had loaded or was kicked. */
	readonly waitSeconds: number;
	readonly kicked: number;
	/** The number of players whose data does not match the update whose number it has. */
	readonly corrupt: number;
	/** The gifts of which exactly one update was recovered. */
	readonly torn: ReadonlyArray<Gift>;
	/** Returns true if exactly one of two updates was recovered. */
	readonly isTorn: (updates: Gift) => boolean;
}

function stepOf(data: object): number {
	return (data as Counters).step ?? 0;
}

function deepFreeze(value: unknown): void {
	if (!typeIs(value, "table")) return;
	for (const [, inner] of pairs(value as Map<unknown, unknown>)) deepFreeze(inner);
	table.freeze(value);
}

/**
 * Returns the record that a library stores for the workload's first data. Frozen, so that the cloud copies it only
 * once.
 */
export function firstRecord(open: OpenHost, workload: Workload): unknown {
	let record: unknown;
	// This world needs its own seed, or a later session would draw the lock token that this one has released.
	simulate({ seed: 0 }, (world) => {
		const host = open(world);
		const arrival = host.join(1);
		host.server.run(() => inGame(arrival).write(workload.start(world.random)));
		host.server.leave(arrival.player);
		world.wait(30);
		record = world.store(host.store).get(host.keyOf(1));
	});
	deepFreeze(record);
	return record;
}

/** The players and the workload of a {@link Crowd}. */
export interface CrowdOptions {
	readonly workload: Workload;
	/** The result of {@link firstRecord}, which is stored for users who have no record. */
	readonly record: unknown;
	readonly players: number;
	/** User ids count up from here. Default 1. */
	readonly firstUser?: number;
}

/** The players of one server, who play a workload from their join until they leave. */
export class Crowd {
	public readonly gifts = new Array<Gift>();
	/** The longest that one round of all players' updates took: 0 unless an update yields. */
	public longestTickSeconds = 0;
	private readonly members = new Array<Member>();
	private readonly world: World;
	private readonly random: SeededRandom;

	public constructor(
		private readonly host: Host,
		private readonly options: CrowdOptions,
	) {
		this.world = host.server.world;
		this.random = this.world.random.fork(`crowd ${host.server.name}`);
	}

	/**
	 * Joins all players within `seconds`, and starts their play. Yields until all loads have ended, and returns the
	 * number of kicks.
	 */
	public enter(seconds: number): number {
		const { host, world, random } = this;
		const { workload, record, players, firstUser = 1 } = this.options;
		const store = world.store(host.store);
		const users = table.create(players, 0).map((_, seat) => firstUser + seat);
		for (const key of users.map((userId) => host.keyOf(userId))) {
			if (store.info(key) === undefined) store.set(key, record);
		}
		host.server.spawn(() => this.play());
		this.joinAll(host, users, seconds, (userId, arrival) => {
			if ("cause" in arrival) return;
			const plan = workload.actions(userId - firstUser, players).map((action) => {
				const periods = world.now() / action.everySeconds;
				const first = action.together === true ? math.ceil(periods) : periods + random.fraction();
				return { action, dueAt: first * action.everySeconds };
			});
			this.members.push(new Member(userId, arrival.player, arrival.session, plan));
		});
		return players - this.members.size();
	}

	/** Returns the players whose data can be changed now. */
	public playing(): Array<Member> {
		return this.members.filter(({ hasLeft, session }) => !hasLeft && session.active());
	}

	/** Frees what {@link comeBack} would need of the play so far. */
	public forgetPast(): void {
		for (const member of this.members) member.forgetPast();
	}

	/** Makes one player give another a gem, in two updates without a yield. Returns undefined without two players. */
	public give(): Gift | undefined {
		const here = this.playing();
		if (here.size() < 2) return undefined;
		const pay = (gems: number): Gift[number] => {
			const member = here.remove(this.random.integer(0, here.size() - 1))!;
			const data: Counters = member.session.read();
			member.write({ ...data, gems: (data.gems ?? 0) + gems }, this.world.now());
			return { userId: member.userId, step: member.step };
		};
		const gift = this.host.server.run(() => [pay(-1), pay(1)]);
		this.gifts.push(gift);
		return gift;
	}

	/** Like {@link give}, but the receiver leaves at once. */
	public giveAndLeave(): Gift | undefined {
		const gift = this.give();
		const friend = this.members.find(({ userId }) => userId === gift?.[1].userId);
		if (friend === undefined) return undefined;
		friend.hasLeft = true;
		this.host.server.leave(friend.player);
		return gift;
	}

	/** Rejoins all players on `host` within `seconds`. For a kicked player, it checks the stored record. Yields. */
	public comeBack(host: Host, seconds: number): Comeback {
		const since = this.world.now();
		const steps = new Map<number, number>();
		const found = { lostSeconds: 0, waitSeconds: 0, kicked: 0, corrupt: 0 };
		const users = this.members.map(({ userId }) => userId);
		this.joinAll(host, users, seconds, (userId, arrival) => {
			const { times, versions } = this.members[users.indexOf(userId)];
			const data = "cause" in arrival ? host.stored(userId)! : arrival.session.read();
			const step = stepOf(data);
			steps.set(userId, step);
			const endedAt = this.host.server.endedAt ?? arrival.at;
			found.lostSeconds = math.max(found.lostSeconds, endedAt - (times.get(step + 1) ?? endedAt));
			found.waitSeconds = math.max(found.waitSeconds, arrival.at - since);
			if ("cause" in arrival) found.kicked += 1;
			else if (!sameData(data, versions.get(step) ?? data)) found.corrupt += 1;
		});
		const isBack = ({ userId, step }: Gift[number]): boolean => steps.get(userId)! >= step;
		const isTorn = ([from, to]: Gift): boolean => isBack(from) !== isBack(to);
		return { ...found, torn: this.gifts.filter(isTorn), isTorn };
	}

	private joinAll(
		host: Host,
		users: ReadonlyArray<number>,
		seconds: number,
		onArrival: (userId: number, arrival: Arrival) => void,
	): void {
		let waiting = users.size();
		for (const userId of users) {
			host.server.spawn(() => {
				this.world.wait(this.random.between(0, seconds));
				onArrival(userId, host.join(userId));
				waiting -= 1;
			});
		}
		this.world.waitUntil(() => waiting === 0 || !host.server.alive);
		if (waiting > 0) error(`${host.server.name} ended while players joined`, 0);
	}

	private play(): void {
		while (!this.host.server.closing) {
			const now = this.world.now();
			for (const member of this.members) {
				for (const entry of member.plan) {
					if (entry.dueAt > now || member.hasLeft || !member.session.active()) continue;
					entry.dueAt += entry.action.everySeconds;
					member.write(entry.action.apply(member.session.read(), this.random), now);
				}
			}
			this.longestTickSeconds = math.max(this.longestTickSeconds, this.world.now() - now);
			this.world.wait(TICK_SECONDS);
		}
	}
}

/**
 * Crashes the server right before its next log write is applied, when the most progress is lost, or after 10 s without
 * one. Yields until then.
 */
export function crashBeforeTails({ server }: Pick<Host, "server">): void {
	const { world } = server;
	for (const service of ["MemoryStore", "DataStore"] as const) {
		world.faults.add({ service, store: "CKTails", server, durableOnly: true, effect: "crashBefore" });
	}
	world.after(10, () => server.crash());
	const wake = world.waker();
	if (!server.alive) return;
	server.whenDead(() => world.after(0, wake));
	coroutine.yield();
}
