import { Platform } from "../platform/platform";
import { ConditionVariable } from "../util/threads/conditionVariable";

/**
 * Counts a driver's sessions that are in a trade, transaction or purchase, so that a shutdown can wait for them.
 *
 * Invariant (rule 3.4): a closing server removes its heartbeat only if none of these commits is running, and none has
 * an unacknowledged write that may still be applied.
 */
export class OpenTrades {
	private running = 0;
	private isUnanswered = false;
	private readonly changes: ConditionVariable;

	public constructor(platform: Pick<Platform, "task" | "clock">) {
		this.changes = new ConditionVariable(platform);
	}

	/** Call this when a session enters a commit, or the removal of a trade's journal begins. Does not yield. */
	public begin(): void {
		this.running += 1;
	}

	/** Call this once for each {@link begin}, when that work will send no more writes. Does not yield. */
	public end(): void {
		this.running -= 1;
		if (this.running === 0) this.changes.tell();
	}

	/**
	 * Records that a write of a commit's decision failed without a response, and so may still be applied. Does not
	 * yield.
	 */
	public noteUnanswered(): void {
		this.isUnanswered = true;
	}

	public isRunning(): boolean {
		return this.running > 0;
	}

	/** Returns true if a write of a finished commit may still be applied. */
	public mayLand(): boolean {
		return this.isUnanswered;
	}

	/** Yields until no commit is running, or until `deadline` on the platform's clock. */
	public waitUntilThrough(deadline: number): void {
		this.changes.until(() => this.running === 0, deadline);
	}
}
