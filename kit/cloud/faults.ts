import { addColonHints } from "./colonHints";
import { ServiceName } from "./latency";

/**
 * What a fault does to a call. Defaults are in parentheses.
 *
 * - `failBefore`: the call fails and is not applied. `drop` does the same, and also loses a message's delivery.
 * - `loseAnswer`: the call is applied, but the caller gets an error.
 * - `landLate`: the caller gets an error, and the call is applied `seconds` (5) later, even if its server has ended.
 * - `conflict`: `times` (1) runs of the transform are discarded, as if another server had written in between.
 * - `rerun`: the transform runs `times` (1) more times although nothing conflicts.
 * - `loseCommit`: the write is applied, then the transform reruns on the new value, as if the engine had missed that.
 * - `duplicate`: the call succeeds, and is applied again `seconds` (1) later. A message is delivered twice.
 * - `stale`: a cached read, or a list of versions, returns what was stored `seconds` (4) ago.
 * - `hang`: the call never returns. It is applied only if `lands` is set.
 * - `crashBefore`, `crashAfter`: the calling server crashes just before or just after the call is applied.
 * - `throttle`: the call fails with a throttling error.
 * - `delay`: the call takes `seconds` (10) longer. `stage` selects where: on the way to the service, between the
 *   transform and its commit (`apply`, the default with `durableOnly`), or on the way back (`respond`).
 */
export type FaultEffect =
	| "failBefore"
	| "loseAnswer"
	| "landLate"
	| "conflict"
	| "loseCommit"
	| "rerun"
	| "stale"
	| "hang"
	| "crashBefore"
	| "crashAfter"
	| "throttle"
	| "drop"
	| "duplicate"
	| "delay";

/** The stages of a call: travelling to the service, being applied, and returning. */
export type DelayStage = "arrive" | "apply" | "respond";

/** A fault: which calls it hits, and what it does to them. */
export interface Fault {
	readonly service: ServiceName;
	/** `UpdateAsync`, `PublishAsync`, … or `Deliver` for the delivery of a message to one subscriber. */
	readonly op?: string;
	/** Data store, topic or map. */
	readonly store?: string;
	/** Calls to this store are neither counted nor affected. */
	readonly exceptStore?: string;
	readonly key?: string;
	/** Matches only keys with this prefix. */
	readonly keyPrefix?: string;
	readonly server?: { readonly name: string };
	/** Counts and hits only calls that change something stored. */
	readonly durableOnly?: boolean;
	/** The first call it hits, counted from 1 among those that match. */
	readonly nth?: number;
	/** The number of calls to affect. Default: all, or 1 for a crash. */
	readonly count?: number;
	readonly effect: FaultEffect;
	readonly seconds?: number;
	/**
	 * For `landLate` or `duplicate`, replaces `seconds`: for each number, the call is applied after that many further
	 * writes to its store.
	 */
	readonly afterWrites?: ReadonlyArray<number>;
	readonly times?: number;
	/** The error message that the caller gets. */
	readonly message?: string;
	/** Whether a `hang` still applies the call. */
	readonly lands?: boolean;
	/** What a `delay` delays. */
	readonly stage?: DelayStage;
	/** The fault is active only between `from` and `until`, in virtual seconds. */
	readonly from?: number;
	readonly until?: number;
	/** Hits a matching call with this probability only (seeded). */
	readonly chance?: number;
	/** Called before each hit. Return false to leave that call alone. */
	readonly decides?: (point: FaultPoint) => boolean;
}

export interface FaultHandle {
	remove(): void;
	/** How many calls it has hit. */
	readonly hits: number;
	/** How many calls matched, hit or not. */
	readonly seen: number;
}

/** A call as faults see it. */
export interface FaultPoint {
	readonly service: ServiceName;
	readonly op: string;
	readonly store?: string;
	readonly key?: string;
	readonly server: string;
	/** False when the call is made, true when it is about to change something stored. */
	readonly durable: boolean;
}

class ActiveFault implements FaultHandle {
	public hits = 0;
	public seen = 0;

	public constructor(
		public readonly fault: Fault,
		private readonly forget: (active: ActiveFault) => void,
	) {}

	public remove(): void {
		this.forget(this);
	}

	public hit(point: FaultPoint, now: number, random: () => number, free: boolean): boolean {
		const fault = this.fault;
		if (fault.service !== point.service || (fault.durableOnly === true) !== point.durable) return false;
		if (fault.op !== undefined && fault.op !== point.op) return false;
		if (fault.store !== undefined && fault.store !== point.store) return false;
		if (fault.exceptStore !== undefined && fault.exceptStore === point.store) return false;
		if (fault.key !== undefined && fault.key !== point.key) return false;
		const { keyPrefix } = fault;
		if (keyPrefix !== undefined && point.key?.sub(1, keyPrefix.size()) !== keyPrefix) return false;
		if (fault.server !== undefined && fault.server.name !== point.server) return false;
		if (now < (fault.from ?? 0) || now >= (fault.until ?? math.huge)) return false;
		this.seen += 1;
		if (!free || this.seen < (fault.nth ?? 1)) return false;
		const crash = fault.effect === "crashBefore" || fault.effect === "crashAfter";
		if (this.hits >= (fault.count ?? (crash ? 1 : math.huge))) return false;
		if (fault.chance !== undefined && random() >= fault.chance) return false;
		if (fault.decides?.(point) === false) return false;
		this.hits += 1;
		return true;
	}
}

addColonHints(ActiveFault, "fault", ["remove"]);

/** A delayed write that waits for `left` more writes to its store. */
interface Awaiting {
	readonly store?: string;
	left: number;
	readonly action: () => void;
}

/** The faults of one world. */
export class Faults {
	private active = new Array<ActiveFault>();
	private awaiting = new Array<Awaiting>();

	public constructor(
		private readonly now: () => number,
		private readonly random: () => number,
	) {}

	/** Puts a fault in force until it is removed. */
	public add(fault: Fault): FaultHandle {
		const active = new ActiveFault(fault, (gone) => {
			this.active = this.active.filter((other) => other !== gone);
		});
		this.active.push(active);
		return active;
	}

	/** Runs `action` right after `writes` more durable writes of `store`. */
	public afterWrites(store: string | undefined, writes: number, action: () => void): void {
		this.awaiting.push({ store, left: writes, action });
	}

	/** Counts a write to `store`, and runs the delayed writes that are now due. */
	public noteWrite(store: string | undefined): void {
		const due = new Array<Awaiting>();
		for (const each of this.awaiting) {
			if (each.store !== store) continue;
			each.left -= 1;
			if (each.left === 0) due.push(each);
		}
		if (due.isEmpty()) return;
		this.awaiting = this.awaiting.filter((each) => each.left > 0);
		for (const { action } of due) action();
	}

	/** Returns the number of delayed writes that still wait for other writes. */
	public awaited(): number {
		return this.awaiting.size();
	}

	/** Ends all faults. */
	public clear(): void {
		this.active = [];
	}

	/** Returns the first fault that hits this call. Every matching fault still counts the call. */
	public match(point: FaultPoint): Fault | undefined {
		let hit: Fault | undefined;
		for (const active of this.active) {
			if (active.hit(point, this.now(), this.random, hit === undefined)) hit = active.fault;
		}
		return hit;
	}
}
