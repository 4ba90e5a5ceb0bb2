import { Answer, Transform } from "../backend/backend";
import { Store } from "../backend/store";
import { timeoutOf, Waiting } from "../backend/timeouts";
import { BatonError, signed } from "../errors";
import { Platform } from "../platform/platform";
import { err, ok, Result } from "../result";
import { Changes } from "../util/changes";
import { invariant, isBroken, reportBug } from "../util/invariant";
import { Operation } from "../util/operation";
import { BackOff, Retry } from "../util/retry";
import { MOMENT_SECONDS } from "../util/timing";
import { Waiter } from "../util/waiter";
import { Worker } from "../util/worker";
import { WriteKind } from "./state";

/** Whether a write gives up the lock. */
export function isRelease(kind: WriteKind): boolean {
	return kind === "release" || kind === "releaseOnly";
}

/** How one try ended. */
export type Outcome =
	/** It is stored. */
	| { readonly kind: "written" }
	/** It is not known to be stored; `isDefinite` where no quick try can change that. */
	| { readonly kind: "failed"; readonly error: BatonError; readonly isDefinite?: boolean }
	/** Something else goes first: the write is made again after that. */
	| { readonly kind: "interrupted" }
	/** Nothing more is to be written. */
	| { readonly kind: "over" };

/** Whose writes a {@link WriteQueue} makes. */
export interface QueueHost {
	/** The write that the state allows and asks for. `isWanted`: somebody has asked for one, or a try has failed. */
	due(isWanted: boolean): WriteKind | undefined;
	/** Makes one try; yields. */
	attempt(kind: WriteKind): Outcome;
	/** Whether something is not known to be stored. */
	isDirty(): boolean;
	/** Whether the stored lock may say something about this server that is no longer so. */
	isFlaggedWrongly(): boolean;
	/** A try failed. `isLasting`: told once in a row of failures, when the quick tries are over. */
	onFailed(kind: WriteKind, cause: BatonError, isLasting: boolean): void;
	/** A try has ended, and those whose answer it was have not been woken yet. */
	onTried(): void;
	/** An invariant is broken. Nothing more may be written. */
	onBroken(cause: BatonError): void;
}

/** After how long a write that hangs is overtaken for somebody. */
export type Patience = Extract<Waiting, "save" | "patient">;

/** Somebody who waits for a save, or for the lock to be given up. */
interface Asked {
	readonly reply: Waiter<Result<undefined>>;
	readonly isRelease: boolean;
	readonly patience: Patience;
	/** The number of the last write that had begun by then. Only a later one counts for this caller. */
	readonly after: number;
	/** Failed tries so far that would have answered it. */
	tries: number;
}

/** A call that is at the store. */
interface Sending {
	readonly store: Store;
	readonly at: number;
	/** Whoever resolves it waits for the call no longer. */
	readonly ended: Waiter<undefined>;
}

/** Where its own writes stand. The steps of commits come between them. */
type QueueState =
	| { readonly kind: "idle" }
	| { readonly kind: "writing" }
	/** The last try has failed. No other begins before `dueAt` on the platform's clock. */
	| { readonly kind: "failed"; readonly dueAt: number };

const [IDLE, WRITING]: ReadonlyArray<QueueState> = [{ kind: "idle" }, { kind: "writing" }];

/**
 * Makes all writes of one profile, one after the other. What is asked for meanwhile becomes one more save, and a write
 * that failed is tried until it lands or the server ends.
 *
 * For somebody who waits the queue overtakes a write that hangs: the next one has the higher number, and the answer of
 * the one that was overtaken is dropped.
 */
export class WriteQueue {
	private readonly backOff: BackOff;
	private readonly woken: Changes;
	private asked = new Array<Asked>();
	/** How many writes have begun. */
	private begun = 0;
	private steps: ReadonlyArray<() => void> = [];
	private sending?: Sending;
	/** Whether a write is wanted that nobody waits for. */
	private isWanted = false;
	private state = IDLE;
	private readonly worker: Worker;
	private isReported = false;
	private isClosing = false;
	/** How many writes in a row were slow. The next is overtaken later, since the store may be slow. */
	private timeouts = 0;

	public constructor(
		private readonly platform: Platform,
		private readonly host: QueueHost,
		retry?: Retry,
	) {
		this.backOff = new BackOff(retry);
		this.woken = new Changes(platform);
		this.worker = new Worker(platform, () => this.turn());
	}

	/** Whether the last try failed, and no other is at the store. */
	public isFailing(): boolean {
		return this.state.kind === "failed" && this.sending === undefined;
	}

	/** Whether a write is under way, at the store or between two tries. */
	public isWorking(): boolean {
		return this.worker.isRunning;
	}

	/** Whether somebody waits for a save or for the release. */
	public isAwaited(): boolean {
		return !this.asked.isEmpty();
	}

	/** Whether somebody waits for a save. */
	public hasSaves(): boolean {
		return this.asked.some((each) => !each.isRelease);
	}

	/** Stores the data as of now. Yields until that is answered, or the quick tries are over. */
	public save(patience: Patience = "save"): Result<undefined> {
		return this.ask(false, patience);
	}

	/** Calls `leave`, after which the lock is to be given up. Yields until it is, or the quick tries are over. */
	public release(leave: () => void): Result<undefined> {
		return this.ask(true, "save", leave);
	}

	/**
	 * Asks for a save, or for a renewed lock if nothing is unsaved; nobody waits for it. If a write is under way and
	 * stores everything, no other one follows. Does not yield.
	 */
	public keepUp(): void {
		this.isWanted = true;
		this.wake();
	}

	/** The same, and not later: it cuts a pause short and gets all the quick tries. Does not yield. */
	public renewNow(): void {
		this.isWanted = true;
		this.hurry();
	}

	/** Somebody waits: ends a pause, begins the quick tries anew, and overtakes a write that hangs. Does not yield. */
	public hurry(patience: Patience = "save"): void {
		this.backOff.reset();
		this.retryBy(0);
		this.overtakeIfLate(patience);
		this.wake();
	}

	/** Cuts the pause after a failed write down to so many seconds. Returns whether there is one. Does not yield. */
	public retryIn(seconds: number): boolean {
		if (this.state.kind !== "failed") return false;
		this.retryBy(this.platform.clock() + seconds);
		this.wake();
		return true;
	}

	/** The server closes: pauses are short from now on, and every write that hangs is overtaken. Does not yield. */
	public close(): void {
		this.isClosing = true;
		this.backOff.close();
		this.hurry();
	}

	/** The state may ask for something else now. Does not yield. */
	public wake(): void {
		this.woken.tell();
		this.worker.start();
	}

	/**
	 * Removes those from the list who wait for a save, or for the release, or all. Returns a function that answers
	 * them. Neither yields.
	 */
	public dismiss(who: "saves" | "releases" | "all"): (answer: Result<undefined>) => void {
		return this.dismissed((each) => who === "all" || each.isRelease === (who === "releases"));
	}

	/**
	 * Runs `work` while nothing else of this key is at the store, ahead of the writes that follow from the state; a write
	 * that hangs is overtaken. Yields. Throws what `work` throws.
	 */
	public take<R>(work: () => R, patience: Patience = "save"): R {
		const ended = new Waiter<() => R>(this.platform);
		const step = (): void => {
			const [fine, result] = pcall(work);
			if (!fine) this.endIfBroken(result);
			ended.resolve(() => (fine ? result : error(result, 0)));
		};
		this.steps = [...this.steps, step];
		this.overtakeIfLate(patience);
		this.wake();
		return ended.wait()!();
	}

	/** Makes one update of the store. Yields until it is answered, overtaken or timed out. */
	public send<R>(
		store: Store,
		key: string,
		waiting: Waiting,
		transform: Transform<R>,
		operation?: Operation,
	): Result<Answer<R>> {
		invariant(
			this.sending === undefined && this.worker.isRunning,
			"a profile makes one write at a time, in its queue",
		);
		const { platform } = this;
		const at = platform.clock();
		const ended = new Waiter<undefined>(platform);
		this.sending = { store, at, ended };
		// Those who wait already have asked before this write was sent, and nobody may ask again. A step has its own timeout.
		if (this.state.kind === "writing" && (this.isClosing || !this.asked.isEmpty()))
			this.overtakeIfLate(this.asked.every(({ patience }) => patience === "patient") ? "patient" : "save");
		const answer = store.update(key, waiting, transform, operation, ended);
		this.sending = undefined;
		const isSlow = platform.clock() - at >= timeoutOf("save") - MOMENT_SECONDS;
		this.timeouts = isSlow ? this.timeouts + 1 : 0;
		if (!answer.success) this.endIfBroken(answer.error.message);
		return answer;
	}

	/** Waits no longer for the call that is at the store. Does not yield. */
	public overtake(): void {
		this.sending?.ended.resolve(undefined);
	}

	/** The same once that call is late. An answer to an earlier one may put that moment off. Does not yield. */
	private overtakeIfLate(patience: Patience): void {
		const { sending, platform } = this;
		if (sending === undefined) return;
		const { store, at, ended } = sending;
		platform.task.spawn(() => {
			while (!ended.resolved) {
				const left =
					at +
					store.timeout(this.isClosing ? "closing" : patience, { timeouts: this.timeouts }) -
					platform.clock();
				if (left < MOMENT_SECONDS) ended.resolve(undefined);
				else ended.wait(left);
			}
		});
	}

	private retryBy(at: number): void {
		if (this.state.kind === "failed") this.state = { kind: "failed", dueAt: math.min(this.state.dueAt, at) };
	}

	/** Runs a change of the profile's state. If that throws, so does this, and the profile ends in the same frame. No yield. */
	public guard<R>(change: () => R): R {
		const [fine, result] = pcall(change);
		if (fine) return result;
		// Deferred, since a change of state may be one step of several.
		this.platform.task.defer(() => this.endIfBroken(result));
		error(result, 0);
	}

	private endIfBroken(problem: unknown): void {
		if (!isBroken(problem)) return;
		reportBug(this.platform, problem);
		this.host.onBroken(new BatonError("lock_lost", signed(`a bug has ended this session: ${problem}`)));
	}

	private ask(isRelease: boolean, patience: Patience, begin?: () => void): Result<undefined> {
		const reply = new Waiter<Result<undefined>>(this.platform);
		this.asked.push({ reply, isRelease, patience, after: this.begun, tries: 0 });
		begin?.();
		this.hurry(patience);
		return reply.wait()!;
	}

	/** One write, or one pause; false where there is nothing to do. */
	private turn(): boolean {
		const [step] = this.steps;
		if (step !== undefined) {
			this.steps = this.steps.filter((other) => other !== step);
			step();
			return true;
		}
		const kind = this.host.due(this.isWanted || this.hasSaves());
		if (kind === undefined) return false;
		const pause = this.state.kind === "failed" ? this.state.dueAt - this.platform.clock() : 0;
		if (pause > 0) this.woken.wait(pause);
		else this.write(kind);
		return true;
	}

	private write(kind: WriteKind): void {
		this.begun += 1;
		this.isWanted = false;
		this.state = WRITING;
		// A custom backend may throw although it must not: this thread has to live on, or nothing is ever saved again.
		const [fine, result] = pcall(() => this.host.attempt(kind));
		const outcome: Outcome = fine
			? result
			: {
					kind: "failed",
					error: new BatonError("roblox", `Baton: a save threw: ${result}`, { retryable: true }),
				};
		this.state = IDLE;
		if (!fine) this.endIfBroken(result);
		if (outcome.kind === "failed") return this.failed(kind, outcome.error, outcome.isDefinite === true);
		this.backOff.reset();
		if (outcome.kind === "interrupted") this.isWanted = true;
		if (outcome.kind === "interrupted" || outcome.kind === "over") return this.host.onTried();
		this.isReported = false;
		// Where nothing is unsaved now, this write was also what others have asked for meanwhile.
		const isClean = !this.host.isDirty();
		if (isClean) this.isWanted = this.host.isFlaggedWrongly();
		this.host.onTried();
		this.dismissed((each) => !each.isRelease && (isClean || each.after < this.begun))(ok(undefined));
	}

	/** Answers those whose quick tries are over, and sets the time of the next try. */
	private failed(kind: WriteKind, cause: BatonError, isDefinite: boolean): void {
		this.isWanted = true;
		const isOver = this.backOff.failed(cause.retryable !== false && !isDefinite);
		this.state = { kind: "failed", dueAt: this.platform.clock() + this.backOff.seconds() };
		// Each caller has its own count. Otherwise every new call would delay the answers to earlier ones.
		const isTried = (each: Asked) => each.after < this.begun && (!each.isRelease || isRelease(kind));
		for (const each of this.asked) if (isTried(each)) each.tries += 1;
		const isAnswered = (each: Asked) => isTried(each) && (isOver || each.tries >= this.backOff.retry.attempts);
		const isLasting = !this.isReported && (isOver || this.asked.some(isAnswered));
		if (isLasting) this.isReported = true;
		this.host.onFailed(kind, cause, isLasting);
		// Giving up the lock alone is another write, which the store may take at once.
		if (this.host.due(true) !== kind) this.retryBy(0);
		this.host.onTried();
		// Last, so that whoever acts on the answer waits for the next try, and not for this one.
		this.dismissed(isAnswered)(err(cause));
	}

	private dismissed(isMeant: (each: Asked) => boolean): (answer: Result<undefined>) => void {
		const meant = new Array<Asked>();
		const others = new Array<Asked>();
		for (const each of this.asked) (isMeant(each) ? meant : others).push(each);
		this.asked = others;
		return (answer) => {
			for (const { reply } of meant) reply.resolve(answer);
		};
	}
}
