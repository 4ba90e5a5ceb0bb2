import { SHUTDOWN } from "../timing";

/** A retry policy with exponential backoff. */
export interface Retry {
	/** The total number of attempts, at least 1. */
	readonly attempts: number;
	/** The pause in seconds after the first try. It doubles with every further one, up to `longest`. */
	readonly base: number;
	readonly longest?: number;
	/** No retry starts more than this many seconds after the first attempt. */
	readonly seconds?: number;
	/** For a write that is retried indefinitely, the delay in seconds once `attempts` are used up. Default: 30. */
	readonly backgroundSeconds?: number;
}

/** Five tries in 15 s: enough for a short failure of the data store. */
export const DEFAULT_RETRY: Retry = { attempts: 5, base: 1 };

/** For callers that make their own pauses between tries. */
export const ONE_TRY: Retry = { attempts: 1, base: 0 };

/** Returns a policy with unlimited attempts. */
export function doubling(base: number, longest?: number): Retry {
	return { attempts: math.huge, base, longest };
}

/** Returns a policy that retries quickly for `seconds`, for steps that block other work. */
export function quickFor(seconds: number): Retry {
	return { ...doubling(0.25, 2), seconds };
}

/** Returns the delay in seconds after `failures` consecutive failures. Pure. */
export function pauseAfter({ base, longest = math.huge }: Pick<Retry, "base" | "longest">, failures: number): number {
	return math.min(base * 2 ** (failures - 1), longest);
}

/** Counts the failures of something that is repeated until it works: some quick tries first, then a slow rate. */
export class BackOff {
	private failures = 0;
	private longest = math.huge;

	public constructor(public readonly retry: Retry = DEFAULT_RETRY) {}

	/** Counts a failed try. Returns whether the quick tries are over. An error that is not `retryable` ends them. */
	public failed(retryable: boolean): boolean {
		const { attempts } = this.retry;
		this.failures = retryable ? this.failures + 1 : math.max(this.failures + 1, attempts);
		return this.failures >= attempts;
	}

	public reset(): void {
		this.failures = 0;
	}

	/** How long to pause now, in seconds. */
	public seconds(): number {
		const { retry } = this;
		const failures = math.max(this.failures, 1);
		const pause = failures < retry.attempts ? pauseAfter(retry, failures) : (retry.backgroundSeconds ?? 30);
		return math.min(pause, this.longest);
	}

	/** Counts a retryable failure, and returns the seconds until the next attempt. */
	public next(): number {
		this.failed(true);
		return this.seconds();
	}

	/** Caps all later delays, for shutdown. */
	public close(): void {
		this.longest = SHUTDOWN.pause;
	}
}
