import { BatonError } from "../errors";
import { Platform } from "../platform/platform";
import { Err, Result } from "../result";
import { Changes } from "./changes";
import { pauseAfter, Retry } from "./retry";
import { MOMENT_SECONDS } from "./timing";

/** What ends an {@link Operation} early. */
export interface Terms {
	/** On the platform's clock: no try begins after it. */
	readonly deadline?: number;
	/** Whether nobody wants it any more. Must not yield. */
	readonly isCancelled?: () => boolean;
	/** Tells when `isCancelled` may have changed, which ends a pause at once. */
	readonly changes?: Changes;
	/** A try has failed, and another follows. Must not yield. */
	readonly onRetry?: (cause: BatonError) => void;
}

type Host = Pick<Platform, "task" | "clock">;

/** One call of several steps: its deadline, its cancellation and its pauses. */
export class Operation {
	/** As in {@link Terms}. Its owner may move it. */
	public deadline: number;
	/** How many of its requests have got no answer in time. The store gives the next one longer. */
	public timeouts = 0;
	/** Its caller has its answer, so the store runs no late transform of it. */
	public isOver = false;
	private isWoken = false;
	private changes?: Changes;

	public constructor(
		private readonly platform: Host,
		private readonly terms: Terms = {},
	) {
		this.deadline = terms.deadline ?? math.huge;
		this.changes = terms.changes;
	}

	/** Runs `body`, after which the operation is over. Yields as that does. */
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
		this.changes ??= new Changes(this.platform);
		for (let left = seconds; !this.isCancelled(); left = over - this.platform.clock()) {
			if (this.isWoken || left < MOMENT_SECONDS) {
				this.isWoken = false;
				return true;
			}
			this.changes.wait(left);
		}
		return false;
	}

	/** Ends its pause, or the next one: the news may be newer than what a try under way has seen. Does not yield. */
	public wake(): void {
		this.isWoken = true;
		this.changes?.tell();
	}

	/**
	 * Repeats a call that can recognize its own earlier try, until that is answered or no further try is due. Yields.
	 *
	 * An error that is not `retryable` says that this try has not landed. An earlier try may still land, so its error is
	 * returned then.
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
	terms?: Terms,
): Result<T> {
	return new Operation(platform, terms).run((operation) => operation.retry(retry, call));
}
