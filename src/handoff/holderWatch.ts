import { Platform } from "../platform/platform";
import { StoppedProof } from "../record/ownership";
import { isMarkOf, StoredTail } from "../record/tail";
import { StoredLock } from "../record/types";
import { Handoff } from "./handoff";
import { isFresh, LifeWatch, tailsOf } from "./lifeWatch";
import { tailFor, tailIn } from "../tails/generation";
import { HANDOFF } from "../util/timing";

/** Whose lock a load waits for, and how. */
export interface WatchRequest {
	readonly driverName: string;
	readonly key: string;
	/** Whether the load is for no player, as a support tool's is. */
	readonly isForNobody?: boolean;
	/** Whether the load is still wanted: nobody is asked to end a session for a player who has left meanwhile. */
	readonly isWanted: () => boolean;
	/** When the load gives up, on the platform's clock. */
	readonly deadline: number;
	/** Cuts the load's pause short. */
	readonly wake: () => void;
}

/** The proof that a lock's holder has stopped or has given the lock up, and what its profile had not saved. */
export interface HolderProof {
	readonly proof: StoppedProof;
	readonly tail?: StoredTail;
	/** Why a newer tail may be missing. */
	readonly gap?: string;
}

/** What a waiting load does about another server's lock: it asks the holder for it, and watches if the holder lives. */
export class HolderWatch {
	private lock?: StoredLock;
	/** When this very lock was first met. */
	private metAt = 0;
	private life?: LifeWatch;
	private stopWaiting?: () => void;
	private repeat?: thread;
	/** No request for the lock is sent after this, on the platform's clock. */
	private asksUntil = math.huge;
	private stopped = false;

	public constructor(
		private readonly platform: Platform,
		private readonly handoff: Handoff,
		private readonly request: WatchRequest,
	) {}

	/** The last attempt met this lock: asks for it, every 4 s, and watches over its holder's life. Does not yield. */
	public meet(lock: StoredLock): void {
		const { lock: before, platform } = this;
		if (before === undefined || !isSameLock(before, lock)) this.metAt = platform.clock();
		this.lock = lock;
		if (before?.JobId !== lock.JobId || before.Token !== lock.Token) {
			this.stopAsking();
			this.asksUntil = before === undefined ? math.huge : this.request.deadline - HANDOFF.handover;
			this.ask(lock);
		}
		const life = lock.Presence === true && lock.Tx !== true ? this.handoff.lifeOf(lock.JobId) : undefined;
		if (life === this.life || this.stopped) return;
		this.stopWaiting?.();
		this.life = life;
		this.stopWaiting = life?.wait(this.request.wake);
	}

	/** The load waits no more: nothing is asked for from now on. Does not yield. */
	public stop(): void {
		this.stopped = true;
		this.stopAsking();
		this.stopWaiting?.();
	}

	/** Whether the holder is silent: then a proof may be near, and the load waits on after its time. Does not yield. */
	public isNear(): boolean {
		return this.life?.isSilent() === true;
	}

	/** The proof that the lock may be taken; undefined while there is none. Does not yield. */
	public prove(): HolderProof | undefined {
		const { lock, life, request } = this;
		if (lock === undefined) return undefined;
		const { JobId, Token, Turn, Seq, Time } = lock;
		const proof: StoppedProof = { jobId: JobId, token: Token, turn: Turn, seq: Seq, time: Time };
		const profile = { driver: request.driverName, key: request.key };
		const left = tailIn(this.handoff.lifeOf(JobId).entry, profile);
		if (isMarkOf(left, Token)) return { proof: { ...proof, isGivenUp: true }, tail: left };
		const death = life?.death;
		if (!isFresh(death, this.platform.clock())) return undefined;
		// Without an entry, only the silence since this very lock was met counts: a write shows that the holder lives.
		if (death.tails === undefined && this.metAt > death.since && !life!.isSilentSince(this.metAt)) return undefined;
		return { proof, tail: tailFor(tailsOf(death), profile, Token), gap: death.gap };
	}

	/** Asks now and every 4 s, on its own time: neither a slow store nor a slow message keeps the other waiting. */
	private ask(lock: StoredLock, isRepeat = false): void {
		const { request } = this;
		if (this.stopped || lock.Tx === true || !request.isWanted()) return;
		const { task: taskLibrary, clock } = this.platform;
		if (clock() > this.asksUntil) return;
		this.repeat = taskLibrary.delay(HANDOFF.request, () => this.ask(lock, true));
		const { driverName, key, isForNobody } = request;
		taskLibrary.spawn(() => this.handoff.request(driverName, key, lock.JobId, lock.Token, isForNobody));
		// Only when the first request had no effect, so that a usual handoff costs no second message.
		if (!isRepeat) return;
		taskLibrary.spawn(() => this.handoff.requestUnscoped(driverName, key, lock.JobId, lock.Token, isForNobody));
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
