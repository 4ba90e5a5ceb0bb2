import { RecordInfo } from "../backend/backend";
import { LandedRun } from "../backend/landedRun";
import { requestBudgetOf } from "../backend/requestBudget";
import { BatonError } from "../errors";
import { HolderWatch } from "../handoff/holderWatch";
import { asTransform } from "../record/shape";
import { acquire, AcquireDecision, Entered } from "../record/entry";
import { clearLock, giveBack, GiveBackDecision, GiveBackRequest } from "../record/giveBack";
import { givenBack, superseded } from "../record/recordErrors";
import { StoredLock, StoredRecord } from "../record/types";
import { Clearing, KeyMemory, Known, NextTry, Tried } from "../recovery/clearing";
import { ClearingContext } from "../recovery/context";
import { ok, Result } from "../result";
import { ForeignContext, ForeignWait } from "../sharing/foreignWait";
import { BackOff } from "../util/backOff";
import { Changes } from "../util/changes";
import { WRITE_SECONDS } from "../util/retry";
import { PROOF } from "../util/timing";
import { FallbackWait } from "./fallbackWait";
import { reserveHttpPoll } from "./httpPolls";
import { LoadPace } from "./loadPace";
import { HeldLock } from "./ledger";

/** Seconds between the tries of a load, doubling from the first to the last. */
const FIRST_SPACING = 0.5;
const LAST_SPACING = 2;
/**
 * A holder that is asked commonly releases in this span of seconds after the first try, and its reply takes longer than a
 * try. So tries then start at this period, or right after one another.
 */
const BRISK = { from: 1.5, to: 4, period: 0.5 };
/** What a try gets at least, in seconds, before it counts as unanswered, be the load's deadline near or past. */
export const LAST_TRY_SECONDS = 5;
/** The first try of a drop-in's load. The originals wait for any answer, so tries that are given up would make it slower. */
const DROP_IN_TRY_SECONDS = 20;

/** What taking locks needs of a driver. */
export interface LockContext<T extends object> extends ClearingContext<T> {
	/** With `shareWith`: how loads wait for servers on the other libraries. */
	readonly foreign?: ForeignContext;
}

/** One request for a session lock. */
export interface LockRequest {
	readonly key: string;
	readonly userIds?: ReadonlyArray<number>;
	/** Whether to wait for another server's lock. */
	readonly waitsForLock: boolean;
	/** Whether no player has joined for it: the lock's holder tells that to the player who is there. */
	readonly isForNobody: boolean;
	/** On the platform's clock: no try starts after it, but for a proof that began before, a throttled key or an empty budget. */
	readonly deadline: number;
	/** Token of a trade's pointer, or id of a transaction, that is given up by an operator's word. */
	readonly abandons?: string;
	/** Yields for up to `seconds` between two tries. */
	readonly park: (seconds: number) => void;
	/** Cuts that pause short. */
	readonly wake: () => void;
	/** Why the lock is no longer wanted; undefined while it is. Asked before every further try. */
	readonly unwanted: () => BatonError | undefined;
}

/** The watch over another server whose lock a load has met. */
interface Met {
	watch?: HolderWatch;
	/** When it began to ask, on the platform's clock. */
	since?: number;
	/** When its last pause ended. */
	triedAt?: number;
}

/** What a try needs of the wait that it is part of. */
interface Wait<T extends object> {
	readonly clearing: Clearing<T>;
	/** The seconds that the try may take. */
	readonly seconds: number;
	/** For the drop-in, whose newest load wins: this load's place among the others. */
	readonly order?: ForeignWait;
}

/** Whether a load has got its lock, for its tries that land late. */
interface Got {
	isTaken?: true;
	/** What the last try that wrote has found. Its answer may be lost. */
	readonly entered: LandedRun<Entered>;
}

type Decision = AcquireDecision | { readonly write?: undefined; readonly keep: "superseded"; readonly asker: string };

/** A lock that was taken, and what it was taken on. */
export interface Acquisition {
	readonly lock: HeldLock;
	readonly record: StoredRecord;
	/** Seconds since the write before this one; undefined if there was none, or the store tells no time. */
	readonly idleSeconds?: number;
}

/** Takes session locks, waits for them, and gives back what is not wanted. */
export class Acquirer<T extends object> {
	/** The locks that are on their way back. */
	private returning: ReadonlyArray<BackOff> = [];
	private isClosing = false;
	private readonly returned: Changes;
	private readonly hurried: Changes;

	public constructor(private readonly context: LockContext<T>) {
		this.returned = new Changes(context.store.platform);
		this.hurried = new Changes(context.store.platform);
	}

	/**
	 * Takes the lock of a record; yields. A try that was not answered recognizes itself in the next one. Where the load
	 * fails, whatever it has taken or may have taken is given back in the background.
	 */
	public acquire(request: LockRequest): Result<Acquisition> {
		const { store } = this.context;
		const pace = new LoadPace(store);
		const got: Got = { entered: new LandedRun() };
		const taken = this.whenFree<StoredRecord>(
			request,
			(known, wait) => this.attempt(request, known, wait, pace, got),
			true,
			pace,
		);
		if (!taken.success) return taken;
		const { Token, Turn, Seq, Presence } = taken.value.Lock!;
		got.isTaken = true;
		const [now, before] = [store.now(), pace.found?.writtenAt];
		const idleSeconds = now !== undefined && before !== undefined ? now - before : undefined;
		return ok({
			record: taken.value,
			lock: { token: Token, turn: Turn, seq: Seq, presence: Presence },
			idleSeconds,
		});
	}

	/**
	 * Repeats a write until the record is free for it, and waits as a load does. `takesLock`: whether that write takes the
	 * lock, which has to be given back after a failure. Yields.
	 */
	public whenFree<R>(
		request: LockRequest,
		attempt: (known: Known, wait: Wait<T>) => Result<Tried<R>>,
		takesLock = false,
		pace = new LoadPace(this.context.store),
	): Result<R> {
		const { context } = this;
		const { key, abandons, unwanted } = request;
		const token = context.store.platform.http.GenerateGUID(false);
		let spacing = FIRST_SPACING;
		let mayLand = false;
		// The first try that hangs must not use up the time of a player who waits; a slow store gets longer ones.
		let patience = context.foreign?.fallsBack === true ? DROP_IN_TRY_SECONDS : LAST_TRY_SECONDS;
		const met: Met = {};
		const foreign =
			request.waitsForLock && context.foreign !== undefined ? new ForeignWait(context.foreign, key) : undefined;
		const order = context.foreign?.fallsBack === true ? foreign : undefined;
		const fallback = order !== undefined ? new FallbackWait(context, context.foreign!, order, key) : undefined;
		const ownDeadline = (): number => request.deadline + pace.extraSeconds();
		const meet = (lock: StoredLock): void => {
			// A session that has begun since is a newer load's, and is not to be asked for.
			if (lock.Tx === true || order?.waitsFor(lock.Token) !== false)
				this.meet({ ...request, deadline: ownDeadline() }, met, lock);
		};
		const clearing: Clearing<T> = new Clearing(context, {
			key,
			userIds: request.userIds,
			purpose: "load",
			memory: new KeyMemory(context),
			token,
			abandons,
			deadline: ownDeadline,
			meet: request.waitsForLock && context.handoff !== undefined ? meet : undefined,
			isProved: () => (met.watch?.prove() ?? fallback?.prove()) !== undefined,
			goesOn: (why, following) => {
				// What the store refuses for good has not landed, and will not.
				if (following.obstacle === undefined && why.retryable === false) return why;
				if (following.obstacle === undefined) {
					mayLand = true;
					patience = math.min(patience * 2, WRITE_SECONDS);
				}
				pace.failed(why);
				if (pace.waitsForLimitOnly()) {
					// Each request makes the last holder read the record, which would use up the key's reads as well.
					met.watch?.stop();
					met.watch = undefined;
				}
				const found = following.obstacle?.record;
				const isWanted = unwanted() === undefined;
				const isUnproven = isWanted && following.obstacle?.keep === "held" && met.watch?.prove() === undefined;
				const pause = math.max(
					found?.Lock?.Foreign === true && isWanted ? (foreign?.meet(found) ?? 0) : 0,
					fallback?.meet(isUnproven ? found : undefined) ?? 0,
				);
				if (order?.isSuperseded === true) return why;
				const overdue = fallback?.prove();
				const deadline = math.max(request.deadline, foreign?.deadline ?? 0);
				const park = (seconds: number): void =>
					found === undefined ? pace.queueing(() => request.park(seconds)) : request.park(seconds);
				const paced = { ...request, park, deadline: deadline + pace.extraSeconds() };
				const ended =
					overdue === undefined
						? this.rest(
								paced,
								met,
								why,
								following,
								math.max(this.spacingFor(met, following, spacing), pace.leastPause(), pause),
							)
						: undefined;
				if (!following.atOnce) spacing = math.min(spacing * 2, LAST_SPACING);
				// Taking the lock only to give it back would cost two writes.
				const problem = unwanted() ?? ended;
				const stopped = problem === undefined ? (met.watch?.prove() ?? overdue) : undefined;
				if (stopped !== undefined) [clearing.tail, clearing.gap] = [stopped.tail, stopped.gap];
				clearing.proof = stopped?.proof;
				return problem;
			},
		});
		const taken = clearing.run<R>((known) =>
			pace.queueing(() => {
				const left = ownDeadline() - context.store.platform.clock();
				const seconds = math.clamp(left, LAST_TRY_SECONDS, patience);
				return attempt(known, { clearing, seconds, order });
			}),
		);
		met.watch?.stop();
		if (taken.success) return taken;
		if (mayLand && takesLock) this.giveBack(key, token, { ...context.gate.rules, elsewhere: clearing.elsewhere });
		if (clearing.orphan !== undefined) this.giveBack(key, clearing.orphan);
		return taken;
	}

	/**
	 * Gives a lock back without touching the data: in the background, until it is answered. `fresh` where it is not known
	 * to have been taken: then it must not be taken later either. Does not yield.
	 */
	public giveBack(key: string, token: string, fresh?: GiveBackRequest["fresh"]): void {
		this.tryUntilDone(key, (value, _, keyInfo) =>
			giveBack(value, { token, fresh: fresh !== undefined ? { ...fresh, keyInfo } : undefined }),
		);
	}

	/**
	 * Clears a lock of this server that nothing here owns. Yields until the first try is answered or has failed. Returns
	 * whether it was there, or may have been.
	 */
	public clearOrphan(key: string, token: string): boolean {
		const decide = (value: unknown): GiveBackDecision => clearLock(value, token, this.context.jobId);
		const backOff = this.begin();
		const answer = this.context.store.update(key, LAST_TRY_SECONDS, asTransform(decide));
		this.finish(backOff);
		if (answer.success) return answer.value.report.write !== undefined;
		if (answer.error.retryable !== false) this.tryUntilDone(key, decide);
		return true;
	}

	/** Whether a lock is still on its way back. */
	public isGivingBack(): boolean {
		return !this.returning.isEmpty();
	}

	/** The server closes: tries of giving back come faster from now on. Does not yield. */
	public close(): void {
		this.isClosing = true;
		for (const backOff of this.returning) backOff.close();
		this.hurried.tell();
	}

	/** Yields until every lock is given back, or `deadline` on the platform's clock has passed. */
	public waitUntilGivenBack(deadline: number): void {
		this.returned.until(() => !this.isGivingBack(), deadline);
	}

	/** Asks a lock's holder for it, and watches if the holder lives. Does not yield. As `meet` of a clearing's request. */
	private meet({ key, isForNobody, deadline, unwanted, wake }: LockRequest, met: Met, lock: StoredLock): void {
		const { store, handoff } = this.context;
		if (lock.Foreign === true) {
			met.watch?.stop();
			met.watch = undefined;
			return;
		}
		const isWanted = () => unwanted() === undefined;
		met.since ??= store.platform.clock();
		met.watch ??= new HolderWatch(store.platform, handoff!, {
			driverName: store.place,
			key,
			isForNobody,
			isWanted,
			deadline,
			wake,
		});
		met.watch.meet(lock);
	}

	private attempt(
		request: LockRequest,
		known: Known,
		{ clearing, seconds, order }: Wait<T>,
		pace: LoadPace,
		got: Got,
	): Result<Tried<StoredRecord>> {
		const { store, gate, handoff } = this.context;
		const inputs = { ...known, ...gate.rules, time: store.platform.time(), presence: handoff?.presence.flag() };
		const decide = (value: unknown, updatedTime: number | undefined, keyInfo?: RecordInfo): Decision => {
			pace.found = { value, writtenAt: updatedTime };
			const decision = acquire(value, updatedTime, { ...inputs, keyInfo, isTaken: got.isTaken });
			if (decision.write === undefined) return decision;
			const asker = order?.laterAsker(decision.write);
			if (asker !== undefined) return { keep: "superseded", asker };
			got.entered.note(decision.entered, keyInfo);
			return decision;
		};
		const isWanted = (): boolean => request.unwanted() === undefined;
		const answer = pace.update(request.key, store.patient(seconds), asTransform(decide, request.userIds), isWanted);
		if (!answer.success) return answer;
		const { report } = answer.value;
		if (report.write !== undefined || report.keep === "mine") {
			clearing.reportEntered(report.write !== undefined ? report.entered : got.entered.decided!);
			return ok({ through: report.write ?? report.record });
		}
		// A give-back of this token has come first: nothing can be taken under it any more.
		if (report.keep === "released") return ok({ failed: givenBack(store.name, request.key) });
		if (report.keep === "superseded") return ok({ failed: superseded(store.name, request.key, report.asker) });
		return ok({ obstacle: report });
	}

	/** Shortens the pause after a try that has met a lock, while the release is most likely and requests are to spare. */
	private spacingFor(met: Met, { obstacle }: NextTry, spacing: number): number {
		const { watch, since, triedAt = 0 } = met;
		const { platform, traits } = this.context.store;
		// A lock that claims no heartbeat is of a server that hears no request, or is in trouble.
		const mayAnswer = obstacle?.keep === "held" && obstacle.lock.Presence === true;
		if (watch === undefined || !mayAnswer || traits.usesHttp || watch.isNear()) return spacing;
		const now = platform.clock();
		if (now > since! + BRISK.to || !requestBudgetOf(platform).hasPlenty()) return spacing;
		met.triedAt = math.clamp(math.max(since! + BRISK.from, triedAt + BRISK.period), now, now + spacing);
		return met.triedAt - now;
	}

	/** Pauses between two tries. Yields. Returns the error to end with, or undefined. */
	private rest(
		{ waitsForLock, deadline, park }: LockRequest,
		{ watch }: Met,
		why: BatonError,
		{ obstacle, atOnce }: NextTry,
		spacing: number,
	): BatonError | undefined {
		if (atOnce) return undefined;
		const isLocked = obstacle !== undefined && (obstacle.keep === "held" || obstacle.keep === "legacy");
		if (isLocked && !waitsForLock) return why;
		const left = deadline - this.context.store.platform.clock();
		this.context.metric("load.retried", 1, { type: why.type });
		if (left > 0) {
			const { traits, platform } = this.context.store;
			// The holder's reply or the proof of its stop ends the pause, so a crowd need not poll.
			const isPaced = traits.usesHttp && isLocked && watch !== undefined && watch.prove() === undefined;
			park(math.min(math.max(spacing, isPaced ? reserveHttpPoll(platform) : 0), left));
			return undefined;
		}
		// A proof that began in time is finished. One try is made with it, and none before.
		const { clock } = this.context.store.platform;
		while (watch?.isNear() === true && watch.prove() === undefined && clock() < deadline + PROOF.whole) {
			park(FIRST_SPACING);
		}
		return watch?.prove() === undefined ? why : undefined;
	}

	private begin(): BackOff {
		const backOff = new BackOff();
		if (this.isClosing) backOff.close();
		this.returning = [...this.returning, backOff];
		return backOff;
	}

	private finish(backOff: BackOff): void {
		this.returning = this.returning.filter((other) => other !== backOff);
		this.returned.tell();
	}

	private tryUntilDone(
		key: string,
		decide: (value: unknown, heldTime?: number, keyInfo?: RecordInfo) => GiveBackDecision,
	): void {
		const { store } = this.context;
		const backOff = this.begin();
		store.platform.task.spawn(() => {
			let isReported = false;
			for (;;) {
				const answer = store.update(key, WRITE_SECONDS, asTransform(decide));
				if (answer.success) break;
				const { kind, retryable, message } = answer.error;
				// Without access, or with the server torn down, nothing of it can be on the record, or be mended.
				if (kind === "noAccess" || kind === "closing") break;
				if (backOff.failed(retryable !== false) && !isReported) {
					isReported = true;
					store.platform.warn(
						`Baton: the lock of "${key}" in store "${store.name}", taken for a load that failed, cannot be given ` +
							`back yet; Baton keeps trying. ${message}`,
					);
				}
				this.hurried.wait(backOff.seconds());
			}
			this.finish(backOff);
		});
	}
}
