import { RollingSum } from "./key-history";
import { RequestKind, StoreErrors } from "./errors";
import { Scheduler, ScheduledEvent } from "../scheduler";
import { Switches } from "../switches";
import { ServiceWorld } from "../surroundings";

/** The most requests of each kind that can wait for budget. */
export const QUEUE_LENGTH = 30;
/** Kilobytes a minute that one key may be read and written, over all servers. */
export const READ_KILOBYTES = 25 * 1024;
export const WRITE_KILOBYTES = 4 * 1024;

interface BucketOptions {
	/** The initial number of requests. */
	readonly start: number;
	/** True to refill once a second instead of continuously. */
	readonly ticks: boolean;
	/** The capacity, in minutes of refill. */
	readonly minutes: number;
}

/** A token bucket of requests. */
class Bucket {
	private level: number;
	private filledAt: number;

	public constructor(
		private readonly scheduler: Scheduler,
		private readonly perMinute: () => number,
		private readonly options: BucketOptions,
	) {
		this.level = options.start;
		this.filledAt = scheduler.now;
	}

	public available(): number {
		this.fill();
		return this.level;
	}

	public take(count: number): void {
		this.fill();
		this.level -= count;
	}

	/** Credits the time so far at the present rate. */
	public fill(): void {
		const now = this.options.ticks ? math.floor(this.scheduler.now) : this.scheduler.now;
		const passed = now - this.filledAt;
		if (passed <= 0) return;
		this.filledAt = now;
		const rate = this.perMinute();
		const filled = this.level + (rate / 60) * passed;
		const cap = rate * this.options.minutes;
		// A startup burst beyond the cap is not taken away.
		if (this.level < cap) this.level = math.min(cap, filled);
	}

	/** Seconds until one request fits. */
	public secondsToOne(): number {
		const seconds = ((1 - this.available()) / this.perMinute()) * 60;
		// The cap rechecks a rate of 0, from `SetRateLimitForRequestType`, once a minute.
		const exact = math.clamp(seconds, 0.001, 60);
		return this.options.ticks ? math.ceil(this.scheduler.now + exact) - this.scheduler.now : exact;
	}
}

/** Requests a minute: `base + perPlayer * players`. */
type Rate = readonly [base: number, perPlayer: number];

/** The rates of the whole experience: the players are all who are online. */
const experienceRates: Readonly<Record<RequestKind, Rate>> = {
	StandardRead: [300, 40],
	StandardWrite: [300, 20],
	StandardList: [300, 2],
	StandardRemove: [300, 40],
	OrderedRead: [300, 40],
	OrderedWrite: [300, 20],
	OrderedList: [300, 2],
	OrderedRemove: [300, 40],
};

/** The rates of one server. */
const serverRates: Readonly<Record<RequestKind, Rate>> = {
	StandardRead: [60, 40],
	StandardWrite: [60, 40],
	StandardList: [5, 2],
	StandardRemove: [60, 40],
	OrderedRead: [60, 40],
	OrderedWrite: [30, 5],
	OrderedList: [5, 2],
	OrderedRemove: [30, 5],
};

/** The rates of one server under Roblox's former limits. */
const formerRates: typeof serverRates = {
	...serverRates,
	StandardRead: [60, 10],
	StandardWrite: [60, 10],
	StandardRemove: [60, 10],
	OrderedRead: [60, 10],
};

const kinds: ReadonlyArray<RequestKind> = [
	"StandardRead",
	"StandardWrite",
	"StandardList",
	"StandardRemove",
	"OrderedRead",
	"OrderedWrite",
	"OrderedList",
	"OrderedRemove",
];

/** List requests over the budget fail instead of queueing. */
function isList(kind: RequestKind): boolean {
	return kind === "StandardList" || kind === "OrderedList";
}

/** Returns a new server's initial budget for `kind`, given its `rate` per minute. */
function startOf(kind: RequestKind, rate: number, burst: Switches["startupBurst"]): number {
	if (burst === "server") return isList(kind) ? 6 : serverRates[kind][0] === 60 ? 120 : 15;
	return burst === "measured" ? serverRates[kind][0] * (isList(kind) ? 7 : 10) : rate + burst;
}

/** The most that `SetRateLimitForRequestType` takes. */
const MOST: Rate = [10000, 200];

/** The budget that all servers and Open Cloud share; over it, calls fail. */
export class ExperienceBudget {
	private readonly buckets = new Map<RequestKind, Bucket>();

	public constructor(private readonly world: ServiceWorld) {
		for (const kind of kinds) {
			const [base, perPlayer] = experienceRates[kind];
			const rate = (): number => base + perPlayer * world.playersOnline();
			const options = { start: rate(), ticks: world.switches.budgetTicks, minutes: 1 };
			this.buckets.set(kind, new Bucket(world.scheduler, rate, options));
		}
	}

	/** Takes one request, or throws that the experience is throttled. */
	public take(kind: RequestKind, errors: StoreErrors): void {
		if (!this.world.switches.limits || this.world.switches.budgetRules === "former") return;
		const bucket = this.bucket(kind);
		if (bucket.available() < 1) error(errors.experienceThrottled(kind), 0);
		bucket.take(1);
	}

	/** Charges requests made through Open Cloud. */
	public spend(kind: RequestKind, count: number): void {
		this.bucket(kind).take(math.min(count, this.bucket(kind).available()));
	}

	/** How many requests are left. */
	public left(kind: RequestKind): number {
		return math.floor(this.bucket(kind).available());
	}

	/** Credits the time so far, before the number of players changes. */
	public fill(): void {
		for (const kind of kinds) this.bucket(kind).fill();
	}

	private bucket(kind: RequestKind): Bucket {
		return this.buckets.get(kind) as Bucket;
	}
}

/** A request for one unit of each of `kinds`; it queues under the last one. */
interface Waiting {
	readonly kinds: ReadonlyArray<RequestKind>;
	readonly proceed: () => void;
}

/** One server's budget: over it, requests queue; over the queue, they fail. */
export class ServerBudget {
	private readonly buckets = new Map<RequestKind, Bucket>();
	private readonly queues = new Map<RequestKind, Array<Waiting>>();
	private readonly wakeUps = new Map<RequestKind, ScheduledEvent>();
	private readonly rates: Record<RequestKind, Rate>;
	private readonly configured = new Set<RequestKind>();

	public constructor(
		private readonly world: ServiceWorld,
		playerCount: () => number,
		private readonly warn: (message: string) => void,
	) {
		const { startupBurst, budgetTicks, budgetPilesUp, budgetRules } = world.switches;
		const minutes = budgetPilesUp === "threeMinutes" ? 3 : budgetPilesUp ? math.huge : 1;
		this.rates = { ...(budgetRules === "former" ? formerRates : serverRates) };
		for (const kind of kinds) {
			const rate = (): number => {
				const [base, perPlayer] = this.rates[kind];
				return base + perPlayer * playerCount();
			};
			const options = { start: startOf(kind, rate(), startupBurst), ticks: budgetTicks, minutes };
			this.buckets.set(kind, new Bucket(world.scheduler, rate, options));
			this.queues.set(kind, []);
		}
	}

	/** Lets a request through now, or later from the queue, or refuses it. Takes one of each kind it needs. */
	public admit(
		needed: ReadonlyArray<RequestKind>,
		key: string,
		errors: StoreErrors,
		proceed: () => void,
		refuse: (text: string) => void,
	): void {
		if (!this.world.switches.limits) return proceed();
		const last = needed[needed.size() - 1];
		const queue = this.queues.get(last) as Array<Waiting>;
		if (queue.isEmpty() && this.tryTake(needed)) return proceed();
		if (isList(last) || queue.size() >= QUEUE_LENGTH) return refuse(errors.serverThrottled(last));
		this.warn(
			`DataStore request was added to queue. If request queue fills, further requests will be dropped. Try sending fewer requests.Key = ${key}`,
		);
		queue.push({ kinds: needed, proceed });
		this.wake(last);
	}

	/** Sets this server's own rate of a kind, once; throws when it cannot be set. */
	public configure(kind: RequestKind, base: number, perPlayer: number): void {
		const bucket = this.buckets.get(kind);
		if (bucket === undefined) error(`The rate limit of ${kind} cannot be set.`, 0);
		if (this.configured.has(kind)) error(`The rate limit of ${kind} can be set once only.`, 0);
		const fits = base >= 0 && base <= MOST[0] && perPlayer >= 0 && perPlayer <= MOST[1];
		if (!fits) error(`The rate limit of ${kind} is out of range.`, 0);
		bucket.fill();
		this.configured.add(kind);
		this.rates[kind] = [base, perPlayer];
	}

	/** Takes one more request for a call that is under way, also beyond the budget. */
	public spend(kind: RequestKind): void {
		if (this.world.switches.limits) this.bucket(kind).take(1);
	}

	/** Gives back one request that was not used after all. */
	public giveBack(kind: RequestKind): void {
		this.bucket(kind).take(-1);
	}

	/** How many requests are left. */
	public left(kind: RequestKind): number {
		// A frame can fall on the very instant of a refill. The default keeps that tie, so that games' seeds do not change.
		const owed = this.world.switches.engineRules && this.isOwedNow(kind) ? 1 : 0;
		return math.max(math.floor(this.bucket(kind).available()) - owed, 0);
	}

	/** Credits the time so far, before the number of players changes. */
	public fill(): void {
		for (const kind of kinds) this.bucket(kind).fill();
	}

	/** Returns true if a queued request takes one request of `kind` at this instant. */
	private isOwedNow(kind: RequestKind): boolean {
		for (const [last, { at }] of this.wakeUps)
			if (at < this.world.scheduler.now + 1e-6 && this.queues.get(last)![0]?.kinds.includes(kind)) return true;
		return false;
	}

	private tryTake(needed: ReadonlyArray<RequestKind>): boolean {
		for (const kind of needed) if (this.bucket(kind).available() < 1) return false;
		for (const kind of needed) this.bucket(kind).take(1);
		return true;
	}

	private wake(kind: RequestKind): void {
		if (this.wakeUps.has(kind)) return;
		const queue = this.queues.get(kind) as Array<Waiting>;
		const first = queue[0];
		if (first === undefined) return;
		let seconds = 0;
		for (const needed of first.kinds) seconds = math.max(seconds, this.bucket(needed).secondsToOne());
		this.wakeUps.set(
			kind,
			this.world.scheduler.after(seconds, () => {
				this.wakeUps.delete(kind);
				this.drain(queue);
				this.wake(kind);
			}),
		);
	}

	private drain(queue: Array<Waiting>): void {
		while (queue.size() > 0 && this.tryTake(queue[0].kinds)) queue.shift()?.proceed();
	}

	private bucket(kind: RequestKind): Bucket {
		return this.buckets.get(kind) as Bucket;
	}
}

/** Size of a value as throughput counts it: whole kilobytes, at least one. */
export function kilobytes(bytes: number): number {
	return math.max(math.ceil(bytes / 1024), 1);
}

/** Seconds until `bytes` may be read or written; 0 when they may now. */
export function throughputWait(sum: RollingSum, now: number, bytes: number, limit: number): number {
	return sum.waitFor(now, kilobytes(bytes), limit);
}
