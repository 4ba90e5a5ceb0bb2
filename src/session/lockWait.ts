import { Waiting } from "../backend/timeouts";
import { BatonError } from "../errors";
import { Evidence } from "../handoff/evidence";
import { HolderWatch } from "../handoff/holderWatch";
import { Obstacle } from "../record/entry";
import { StoredLock, StoredRecord } from "../record/types";
import { Clearing } from "../recovery/clearing";
import { KeyMemory, Known, NextTry, Tried } from "../recovery/request";
import { ClearingContext } from "../recovery/context";
import { Result } from "../result";
import { Operation } from "../util/operation";
import { BackOff, doubling } from "../util/retry";
import { LoadPace } from "./loadPace";

/** The pauses between the tries of a load. */
const POLLS = doubling(0.5, 2);

/** One load's wait for a lock by another protocol than Baton's handoff. */
export interface LockWaiter {
	/** Until when the load goes on at least, on the platform's clock. */
	deadline(): number;
	/**
	 * A try has ended. It has found `record` locked, with nothing to take that by; undefined otherwise. May yield. Returns
	 * the least pause before the next try, in seconds.
	 */
	meet(record: StoredRecord | undefined): number;
	/** What lets the next try take that lock. */
	evidence?(): Evidence | undefined;
	/** The load is over. Does not yield. */
	stop?(): void;
	/** See `ResolveRequest.watchDeadline`. */
	watchDeadline?(lock: StoredLock): number | "skip";
	/** Given if the newest load of a record is to win. */
	readonly order?: LoadOrder;
}

/** One load's place among those of other servers. Nothing here yields. */
export interface LoadOrder {
	/** Whether a newer load wants the record. Then this one ends. */
	readonly isSuperseded: boolean;
	/** A try has met this session. Returns false if a newer load has begun it. */
	waitsFor(token: string): boolean;
	/** The JobId of a server whose newer load has asked for this record. */
	laterAsker(record: StoredRecord): string | undefined;
}

/** What taking locks needs of a driver. */
export interface LockContext<T extends object> extends ClearingContext<T> {
	/** For records that other libraries lock too. */
	readonly waiterOf?: (key: string) => LockWaiter;
	/** Who waits for each try of a load. Default: `player`. */
	readonly loadsWait?: Waiting;
}

/** One request for a session lock. */
export interface LockRequest {
	readonly key: string;
	readonly userIds?: ReadonlyArray<number>;
	/** Whether to wait for another server's lock. */
	readonly waitsForLock: boolean;
	/** Whether no player has joined for it: the lock's holder tells that to the player who is there. */
	readonly isForNobody: boolean;
	/** Token of a trade's pointer, or id of a transaction, that is given up by an operator's word. */
	readonly abandons?: string;
	/** A proof under way, a throttled key, an empty budget or another protocol may put its deadline off. */
	readonly operation: Operation;
}

/** Repeats one write until the record is free for it. */
export class LockWait<T extends object> {
	public readonly token: string;
	public readonly clearing: Clearing<T>;
	public readonly quota: LoadPace;
	public readonly other?: LockWaiter;
	/** Whether a try has got no answer. */
	public mayHaveLanded = false;
	private holder?: HolderWatch;
	private readonly polls = new BackOff(POLLS);
	private readonly firstDeadline: number;

	public constructor(
		private readonly context: LockContext<T>,
		private readonly request: LockRequest,
	) {
		const { key, userIds, abandons, waitsForLock, operation } = request;
		this.token = context.store.platform.http.GenerateGUID(false);
		this.quota = new LoadPace(context.store);
		this.other = waitsForLock ? context.waiterOf?.(key) : undefined;
		this.firstDeadline = operation.deadline;
		this.clearing = new Clearing(context, {
			key,
			userIds,
			purpose: "load",
			memory: new KeyMemory(context),
			token: this.token,
			abandons,
			operation,
			watchDeadline: (lock) => this.other?.watchDeadline?.(lock),
			asksHolder: waitsForLock && context.handoff !== undefined,
			evidence: () => this.holder?.evidence() ?? this.other?.evidence?.(),
			pause: (why, following) => (this.pause(why, following) ? undefined : why),
		});
	}

	/** Yields. Errors: those of `Clearing.run`. */
	public run<R>(attempt: (known: Known) => Result<Tried<R>>): Result<R> {
		const result = this.request.operation.run(() =>
			this.clearing.run((known) => {
				const tried = this.quota.queueing(() => attempt(known));
				this.moveDeadline();
				return tried;
			}),
		);
		this.stopAsking();
		this.other?.stop?.();
		return result;
	}

	/** What happens between two tries. Yields. Returns whether another follows. */
	private pause(why: BatonError, { obstacle, atOnce }: NextTry): boolean {
		const { operation, waitsForLock } = this.request;
		const { quota, other } = this;
		const held = obstacle?.keep === "held" ? obstacle : undefined;

		// The store. What it refuses for good has not landed, and will not.
		if (obstacle === undefined && why.retryable === false) return false;
		this.mayHaveLanded ||= obstacle === undefined;
		quota.failed(why);
		this.moveDeadline();

		// Baton's handoff. Each request makes the holder read the record, which would use up a throttled key's reads too.
		if (held !== undefined && !atOnce) this.ask(held.lock);
		if (quota.waitsForLimitOnly()) this.stopAsking();
		// Taking the lock only to give it back would cost two writes.
		if (operation.isCancelled()) return false;

		// Any other protocol.
		const otherPause = other?.meet(this.holder?.evidence() === undefined ? held?.record : undefined) ?? 0;
		this.moveDeadline();
		if (other?.order?.isSuperseded === true) return false;

		if (atOnce || other?.evidence?.() !== undefined) return !operation.isCancelled();
		if (!waitsForLock && (held !== undefined || obstacle?.keep === "legacy")) return false;
		this.context.metric("load.retried", 1, { type: why.type });
		return this.rest(obstacle, math.max(quota.leastPause(), otherPause));
	}

	/** Yields until the next try is due. Returns false if there is none. */
	private rest(obstacle: Obstacle | undefined, leastSeconds: number): boolean {
		const { operation } = this.request;
		const { holder } = this;
		if (operation.left() <= 0) return holder?.awaitProof() === true;
		const usual = this.polls.next();
		const seconds = obstacle?.keep === "held" && holder !== undefined ? holder.pauseSeconds(usual) : usual;
		const pause = (): boolean => operation.pause(math.min(math.max(seconds, leastSeconds), operation.left()));
		return obstacle?.record === undefined ? this.quota.queueing(pause) : pause();
	}

	private ask(lock: StoredLock): void {
		const { store, handoff } = this.context;
		const { key, isForNobody, waitsForLock, operation } = this.request;
		if (!waitsForLock || handoff === undefined) return;
		if (lock.Tx !== true && this.other?.order?.waitsFor(lock.Token) === false) return;
		if (lock.Foreign === true) return this.stopAsking();
		this.holder ??= new HolderWatch(store, handoff, { key, isForNobody, operation });
		this.holder.meet(lock);
	}

	private stopAsking(): void {
		this.holder?.stop();
		this.holder = undefined;
	}

	private moveDeadline(): void {
		this.request.operation.deadline =
			math.max(this.firstDeadline, this.other?.deadline() ?? 0) + this.quota.extraSeconds();
	}
}
