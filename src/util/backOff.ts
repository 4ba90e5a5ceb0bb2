import { DEFAULT_RETRY, pausesOf, Retry } from "./retry";
import { SHUTDOWN } from "./timing";

/** The pause in seconds after the quick tries, and after an error that a quick retry cannot mend. */
const BACKGROUND_SECONDS = 30;

/** Quick tries, and the pause in seconds after them where that is not the usual one. */
export interface EndlessRetry extends Retry {
	readonly backgroundSeconds?: number;
}

/** The pauses between the tries of a write that has to land: some quick tries first, then a slow rate without end. */
export class BackOff {
	/** How many quick tries there are. */
	public readonly tries: number;
	private failures = 0;
	private closing = false;
	/** Pauses in seconds after the first failures; together they outlast a short outage of the store. */
	private readonly pauses: ReadonlyArray<number>;

	public constructor(private readonly retry: EndlessRetry = DEFAULT_RETRY) {
		this.pauses = pausesOf(retry);
		this.tries = retry.attempts;
	}

	/** Counts a failed try. Returns whether the quick tries are over. An error that is not `retryable` ends them. */
	public failed(retryable: boolean): boolean {
		this.failures = retryable ? this.failures + 1 : math.max(this.failures, this.tries - 1) + 1;
		return this.failures >= this.tries;
	}

	/** The quick tries begin anew. */
	public reset(): void {
		this.failures = 0;
	}

	/** How long to pause now, in seconds. */
	public seconds(): number {
		const pause = this.pauses[math.max(this.failures, 1) - 1] ?? this.retry.backgroundSeconds ?? BACKGROUND_SECONDS;
		return this.closing ? math.min(pause, SHUTDOWN.pause) : pause;
	}

	/** From now on no pause is longer than a closing server can afford. */
	public close(): void {
		this.closing = true;
	}
}
