import { BatonError } from "../../errors";
import { Platform } from "../../platform/platform";
import { Err, Result } from "../../result";
import { MOMENT_SECONDS } from "../timing";
import { ConditionVariable } from "./conditionVariable";
import { pauseAfter, Retry } from "./retry";

/** What ends an {@link Operation} early. */
export interface OperationLimits {
	/** No retry starts after this time, on the platform's clock. */
	readonly deadline?: number;
	/** Must not yield. */
	readonly isCancelled?: () => boolean;
	/** Signals that `isCancelled` may have changed, so that cancelling interrupts a pause. */
	readonly changes?: ConditionVariable;
	/** Called after a failed attempt that will be retried. Must not yield. */
	readonly onRetry?: (cause: BatonError) => void;
}

type Host = Pick<Platform, "task" | "clock">;

/**
 * The deadline, cancellation and retry delays that the steps of one call share.
 *
 * No attempt starts after the deadline or a cancel. Neither ends a request in flight, so a call can outlast its
 * deadline. `retry` starts no delay that would reach the deadline, but `pause` ignores the deadline. A cancel
 * interrupts a delay only if someone calls `wake`, or notifies the `changes` of its `OperationLimits`.
 */
export class Operation {
	/** As in {@link OperationLimits}. Its owner may move it. */
	public deadline: number;
	/** The number of requests that have timed out. `Store` lengthens the next timeout accordingly. */
	public timeouts = 0;
	/** True once `run` has returned. `Store` then skips any late run of the operation's transforms. */
	public isOver = false;
	private isWoken = false;
	private changes?: ConditionVariable;

	public constructor(
		private readonly platform: Host,
		private readonly terms: OperationLimits = {},
	) {
		this.deadline = terms.deadline ?? math.huge;
		this.changes = terms.changes;
	}

	/** Runs `body`, which may yield, and then marks the operation as over. */
	public run<R>(body: (operation: Operation) => R): R {
		const result = body(this);
		this.isOver = true;
		return result;
	}

	public isCancelled(): boolean {
		return this.terms.isCancelled?.() === true;
	}

	/** Seconds until the deadline. */
	public left(): number {
		return this.deadline - this.platform.clock();
	}

	/** Yields for `seconds`, or until it is woken or cancelled. Returns false if it is cancelled. */
	public pause(seconds: number): boolean {
		const over = this.platform.clock() + seconds;
		this.changes ??= new ConditionVariable(this.platform);
		for (let left = seconds; !this.isCancelled(); left = over - this.platform.clock()) {
			if (this.isWoken || left < MOMENT_SECONDS) {
				this.isWoken = false;
				return true;
			}
			this.changes.wait(left);
		}
		return false;
	}

	/** Ends the current pause, or else the next one, since an attempt in flight may miss the event. Does not yield. */
	public wake(): void {
		this.isWoken = true;
		this.changes?.tell();
	}

	/**
	 * Retries an idempotent call until it succeeds, is cancelled, or runs out of attempts or time. Yields.
	 *
	 * An error that is not `retryable` also ends it, but proves only that this attempt had no effect. An earlier
	 * attempt may still be stored, so the earlier error is returned if there is one.
	 */
	public retry<T>(retry: Retry, call: (operation: Operation) => Result<T>): Result<T> {
		const { clock } = this.platform;
		const lastAt = clock() + (retry.seconds ?? math.huge);
		let unanswered: Err | undefined;
		for (let failures = 1; ; failures++) {
			const answer = call(this);
			if (answer.success) return answer;
			if (answer.error.retryable === false) return unanswered ?? answer;
			unanswered = answer;
			const seconds = pauseAfter(retry, failures);
			const isLast = failures >= retry.attempts || clock() + seconds >= math.min(lastAt, this.deadline);
			if (isLast || this.isCancelled()) return answer;
			this.terms.onRetry?.(answer.error);
			if (!this.pause(seconds)) return answer;
		}
	}
}

/** An operation that repeats one call, as {@link Operation.retry} does. Yields. */
export function retried<T>(
	platform: Host,
	retry: Retry,
	call: (operation: Operation) => Result<T>,
	limits?: OperationLimits,
): Result<T> {
	return new Operation(platform, limits).run((operation) => operation.retry(retry, call));
}
