import { MissingHeartbeatWatch } from "../../handoff/crashDetector";
import { Evidence } from "../../handoff/evidence";
import { internalsOf } from "../../handoff/handoff";
import { isLogHidden } from "../../handoff/hiddenLog";
import { StoredLock, StoredRecord } from "../../record/types";
import { ResolverContext } from "../../recovery/context";
import { LockWaiter } from "../../session/loads/lockWait";
import { ForeignContext, ForeignWait } from "../../shareWith/foreignWait";
import { isShared } from "../../shareWith/translate";
import { PROOF } from "../../util/timing";
import { evenIfPartial } from "../../wal/peerTails";

/**
 * Decides how a load by the ProfileStore or ProfileService drop-in waits for a lock. It follows ProfileStore's rules:
 * the newest load wins, and a player waits no longer than with ProfileStore. If heartbeats cannot show whether the
 * holder is alive, as between Studio and live servers, the load takes the lock after ProfileStore's timeout.
 *
 * Invariant: a lock is never taken while its holder's heartbeat was seen within the last `PROOF.whole` seconds.
 */
export class DropInWait implements LockWaiter {
	public readonly order: ForeignWait;
	/** When ProfileStore's timeout for taking a lock ends, counted from this load's start on the platform's clock. */
	private readonly overdueAt: number;
	/** The lock that this load is waiting for, and the time at which it first saw that lock. */
	private met?: { readonly token: string; readonly at: number };
	private overdue?: Evidence;
	private silence?: MissingHeartbeatWatch;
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
		// Stop waiting for the holder's heartbeat early enough that the last reads of it finish before `overdueAt`.
		const deadline = this.overdueAt - PROOF.verdict;
		if (this.met?.token !== Token) return deadline;
		const silentIn = this.aliveAt + PROOF.whole - store.platform.clock();
		const overdueIn = math.max(silentIn, this.order.secondsLeft(times.stealSeconds, this.met.at));
		// Skip that wait if the timeout lets this load take the lock sooner. Otherwise an expired lock would keep the
		// player out for longer than one that has not expired.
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
				// The holder is running, so its lock is not taken, but it has not reacted to the release requests.
				// Repeat the request by ProfileStore's protocol, through the record, which the holder's next save reads
				// even if MessagingService and its request box fail.
				order.ask(record!, at, () => {});
				return 0;
			}
		}
		// Require `PROOF.whole` seconds without a heartbeat, so that one failed read cannot cost a live server its
		// lock.
		const isSilent = now - this.aliveAt >= PROOF.whole;
		return order.ask(record!, at, () => (this.overdue = isSilent ? this.readEvidence(lock) : undefined));
	}

	/**
	 * Returns the evidence that lets the next try take `lock`, including the holder's write-ahead log, which it
	 * closes (rule T4.10). A holder that is alive opens it again. Yields.
	 */
	private readEvidence(lock: StoredLock): Evidence | undefined {
		const { JobId, Presence } = lock;
		if (Presence === undefined)
			return { kind: "overdue", lock, tails: { gap: "that server keeps no write-ahead log" }, holds: () => true };
		if (isLogHidden(this.foreign.store.platform, lock)) return undefined;
		const { lives, peers, presence } = internalsOf(this.context.observer!);
		const detector = lives.watchOf(JobId);
		this.silence = detector.watchSilence();
		const { holds } = this.silence;
		const seen = peers.readEntry(JobId);
		// Other servers treat a closed primary log as proof of a crash, so the heartbeat must be known to be gone.
		const isGone = typeIs(seen, "table") && presence.numberOf(JobId) === "none";
		const found = peers.closeSpill(JobId, (isGone ? peers.closeEntry(JobId, seen) : undefined) ?? seen);
		// Take no lock while the holder's spill log in the DataStore is unreadable. Without MemoryStore, that log has
		// the only copy of the player's unsaved changes (rule T5.7).
		if (!found.success) return undefined;
		const tails = evenIfPartial(found.value);
		// If only this read has failed, the copy that the check for a crash has read is better than none.
		const { entry = found.value.isWhole ? undefined : detector.entry, spill } = tails;
		const gap =
			tails.gap ?? (entry === undefined ? "its write-ahead log in MemoryStore cannot be read" : undefined);
		return { kind: "overdue", lock, tails: { entry, spill, gap }, holds };
	}
}
