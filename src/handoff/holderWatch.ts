import { requestBudgetOf } from "../backend/requestBudget";
import { Store } from "../backend/store";
import { Platform } from "../platform/platform";
import { isMarkOf } from "../record/tail";
import { StoredLock } from "../record/types";
import { Evidence } from "./evidence";
import { Handoff, internalsOf } from "./handoff";
import { evidenceOf, isFresh, LifeWatch } from "./lifeWatch";
import { tailIn } from "../tails/generation";
import { Operation } from "../util/operation";
import { HANDOFF, PROOF } from "../util/timing";
import { reserveHttpPoll } from "./httpPolls";

/**
 * A holder that is asked commonly releases in this span of seconds after the first try, and its reply takes longer than a
 * try. So tries then start at this period, or right after one another.
 */
const BRISK = { from: 1.5, to: 4, period: 0.5 };

/** Which load waits. */
export interface WatchRequest {
	readonly key: string;
	/** Whether the load is for no player, as a support tool's is. */
	readonly isForNobody?: boolean;
	readonly operation: Operation;
}

/** One load's wait by Baton's handoff: it asks the holder for its lock, and watches whether the holder lives. */
export class HolderWatch {
	private readonly platform: Platform;
	/** When it began to ask, and when the load's last pause ended, on the platform's clock. */
	private readonly since: number;
	private triedAt = 0;
	private lock?: StoredLock;
	/** When this very lock was first met. */
	private metAt = 0;
	private life?: LifeWatch;
	private stopWaiting?: () => void;
	private repeat?: thread;
	/** No request for the lock is sent after this, on the platform's clock. */
	private asksUntil = math.huge;
	/** When the request for this lock was last left in MemoryStore. */
	private boxedAt = -math.huge;
	private stopped = false;

	public constructor(
		private readonly store: Pick<Store, "platform" | "place" | "traits">,
		private readonly handoff: Handoff,
		private readonly request: WatchRequest,
	) {
		this.platform = store.platform;
		this.since = store.platform.clock();
	}

	/** The last attempt met this lock: asks for it, every 4 s, and watches over its holder's life. Does not yield. */
	public meet(lock: StoredLock): void {
		const { lock: before, platform } = this;
		const { operation } = this.request;
		if (before === undefined || !isSameLock(before, lock)) this.metAt = platform.clock();
		this.lock = lock;
		if (before?.JobId !== lock.JobId || before.Token !== lock.Token) {
			this.stopAsking();
			// Later, a new holder would send its player away for a load that has given up by then, and nobody would play.
			this.asksUntil = before === undefined ? math.huge : operation.deadline - HANDOFF.handover;
			this.boxedAt = -math.huge;
			this.ask(lock);
		}
		const life =
			lock.Presence === true && lock.Tx !== true
				? internalsOf(this.handoff).lives.watchOf(lock.JobId)
				: undefined;
		if (life === this.life || this.stopped) return;
		this.stopWaiting?.();
		this.life = life;
		this.stopWaiting = life?.wait(() => operation.wake());
	}

	/** The load waits no more: nothing is asked for from now on. Does not yield. */
	public stop(): void {
		this.stopped = true;
		this.stopAsking();
		this.stopWaiting?.();
	}

	/** What lets the next try take the lock; undefined while nothing does. Does not yield. */
	public evidence(): Evidence | undefined {
		const { lock, life } = this;
		if (lock === undefined) return undefined;
		const profile = { driver: this.store.place, key: this.request.key };
		const { entry } = internalsOf(this.handoff).lives.watchOf(lock.JobId);
		// Rule T4a.3: a mark is final.
		if (isMarkOf(tailIn(entry, profile), lock.Token))
			return { kind: "released", lock, tails: { entry }, holds: () => true };
		const death = life?.death;
		if (life === undefined || !isFresh(death, this.platform.clock())) return undefined;
		// Without an entry, only the silence since this very lock was met counts: a write shows that the holder lives.
		if (death.tails === undefined && this.metAt > death.since && !life.isSilentSince(this.metAt)) return undefined;
		return evidenceOf(life, death, lock);
	}

	/** The pause in seconds after a try that has met the lock, in place of the `usual` one. Does not yield. */
	public pauseSeconds(usual: number): number {
		const { platform, since } = this;
		// The holder's reply or the proof of its stop ends the pause, so a crowd need not poll.
		if (this.store.traits.usesHttp)
			return math.max(usual, this.evidence() === undefined ? reserveHttpPoll(platform) : 0);
		// A lock that claims no heartbeat is of a server that hears no request, or is in trouble.
		const mayAnswer = this.lock?.Presence === true && !this.isSilent();
		const now = platform.clock();
		if (!mayAnswer || now > since + BRISK.to || !requestBudgetOf(platform).hasPlenty()) return usual;
		this.triedAt = math.clamp(math.max(since + BRISK.from, this.triedAt + BRISK.period), now, now + usual);
		return this.triedAt - now;
	}

	/** The load's time is up. Yields until a proof that began in time is finished. Returns whether a try follows with it. */
	public awaitProof(): boolean {
		const { operation } = this.request;
		while (this.isSilent() && this.evidence() === undefined && operation.left() > -this.life!.graceSeconds()) {
			if (!operation.pause(PROOF.poll)) return false;
		}
		return this.evidence() !== undefined;
	}

	private isSilent(): boolean {
		return this.life?.isSilent() === true;
	}

	/** Asks now and every 4 s, on its own time: neither a slow store nor a slow message keeps the other waiting. */
	private ask(lock: StoredLock, isRepeat = false): void {
		const { request } = this;
		if (this.stopped || lock.Tx === true || request.operation.isCancelled()) return;
		const { task: taskLibrary, clock } = this.platform;
		if (clock() > this.asksUntil) return;
		this.repeat = taskLibrary.delay(HANDOFF.request, () => this.ask(lock, true));
		const [driverName, { key, isForNobody }] = [this.store.place, request];
		taskLibrary.spawn(() => this.handoff.request(driverName, key, lock.JobId, lock.Token, isForNobody));
		// Only when the first request had no effect, so that a usual handoff costs no MemoryStore write.
		if (!isRepeat) return;
		// MessagingService may be down, and a lost message causes no error.
		if (lock.Presence === undefined || clock() - this.boxedAt < HANDOFF.box / 3) return;
		this.boxedAt = clock();
		internalsOf(this.handoff).requests.box.leave(lock.JobId, {
			D: driverName,
			K: key,
			L: lock.Token,
			M: isForNobody || undefined,
		});
	}

	private stopAsking(): void {
		if (this.repeat !== undefined) this.platform.task.cancel(this.repeat);
		this.repeat = undefined;
	}
}

function isSameLock(a: StoredLock, b: StoredLock): boolean {
	return (
		a.Token === b.Token && a.Turn === b.Turn && a.Seq === b.Seq && a.Time === b.Time && a.Presence === b.Presence
	);
}
