import { Evidence } from "../handoff/evidence";
import { internalsOf } from "../handoff/handoff";
import { Silence } from "../handoff/lifeWatch";
import { StoredLock, StoredRecord } from "../record/types";
import { ResolverContext } from "../recovery/context";
import { LockWaiter } from "../session/lockWait";
import { ForeignContext, ForeignWait } from "../sharing/foreignWait";
import { isShared } from "../sharing/translate";
import { PROOF } from "../util/timing";

/**
 * Decides how a drop-in load waits for a lock. It follows ProfileStore's rules: the newest load wins, and a player
 * waits no longer than with ProfileStore. If heartbeats cannot show whether the holder is alive, as between Studio and
 * live servers, the load takes the lock after ProfileStore's timeout.
 *
 * Invariant: a lock is never taken while its holder's heartbeat was seen within the last `PROOF.whole` seconds.
 */
export class DropInWait implements LockWaiter {
	public readonly order: ForeignWait;
	/** The time, on the platform's clock, after which this load takes even a recently written lock. */
	private readonly overdueAt: number;
	/** The lock that this load is waiting for, and the time at which it first saw that lock. */
	private met?: { readonly token: string; readonly at: number };
	private overdue?: Evidence;
	private silence?: Silence;
	/** The time at which this load last saw the holder's heartbeat. */
	private aliveAt = -math.huge;

	public constructor(
		private readonly context: Pick<ResolverContext<object>, "handoff" | "observer">,
		private readonly foreign: ForeignContext,
		key: string,
	) {
		this.order = new ForeignWait(foreign, key);
		this.overdueAt = foreign.store.platform.clock() + foreign.times.stealSeconds;
	}

	public deadline(): number {
		return this.order.deadline();
	}

	public evidence(): Evidence | undefined {
		return this.overdue;
	}

	public watchDeadline({ Token }: StoredLock): number | "skip" {
		const { store, times } = this.foreign;
		// The last round of heartbeat reads must finish before the lock is overdue.
		const deadline = this.overdueAt - PROOF.verdict;
		if (this.met?.token !== Token) return deadline;
		const silentIn = this.aliveAt + PROOF.whole - store.platform.clock();
		const overdueIn = math.max(silentIn, this.order.secondsLeft(times.stealSeconds, this.met.at));
		// Otherwise an expired lock would keep the player out for longer than a recent one.
		return overdueIn < PROOF.verdict ? "skip" : deadline;
	}

	public stop(): void {
		this.silence?.stop();
		[this.silence, this.overdue] = [undefined, undefined];
	}

	public meet(record: StoredRecord | undefined): number {
		const { order } = this;
		const lock = record?.Lock;
		this.stop();
		if (lock?.Foreign === true) return order.meet(record);
		if (lock === undefined || lock.Tx === true || !isShared(record)) return 0;
		const { handoff, observer } = this.context;
		const now = this.foreign.store.platform.clock();
		if (this.met?.token !== lock.Token) this.met = { token: lock.Token, at: now };
		const { at } = this.met;
		if (handoff !== undefined && lock.Presence !== undefined) {
			if (now - at < PROOF.whole) {
				order.claim(record!);
				return 0;
			}
			if (observer!.isAlive(lock.JobId) === true) {
				this.aliveAt = now;
				// The holder is alive and keeps its lock, but it has not reacted to our messages. Write the request
				// into the record, which is the only place where older releases check for it.
				order.ask(record!, at, () => {});
				return 0;
			}
		}
		// Require a full period without heartbeats, so that one failed read cannot cost a live server its lock.
		const isSilent = now - this.aliveAt >= PROOF.whole;
		return order.ask(record!, at, () => (this.overdue = isSilent ? this.readEvidence(lock) : undefined));
	}

	/**
	 * Reads the holder's logs without closing them, because the holder may be alive and still need them for its other
	 * players. Yields.
	 */
	private readEvidence(lock: StoredLock): Evidence | undefined {
		const { JobId, Presence } = lock;
		if (Presence === undefined)
			return { kind: "overdue", lock, tails: { gap: "it keeps no tails" }, holds: () => true };
		const { lives, peers } = internalsOf(this.context.observer!);
		this.silence = lives.watchOf(JobId).watchSilence();
		const { holds } = this.silence;
		const found = peers.read(JobId);
		// Without MemoryStore, the spill is the only copy of the tail (rule T5.7).
		if (!found.success) return undefined;
		const { entry, spill } = found.value;
		const gap = found.value.gap ?? (entry === undefined ? "its entry in MemoryStore cannot be read" : undefined);
		return { kind: "overdue", lock, tails: { entry, spill, gap }, holds };
	}
}
