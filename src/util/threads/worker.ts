import { Platform } from "../../platform/platform";
import { reportBug } from "../diagnostics/invariant";
import { BodyResult, MAX_TIMEOUTS, scriptTimeoutsOf, withCleanup } from "./scriptTimeouts";

/** Calls `turn` until it returns false. An error is reported as a bug, and the loop resumes after 1 s. Yields. */
export function keepWorking(platform: Platform, turn: () => boolean): void {
	for (;;) {
		const [isOk, hasMore] = pcall(turn);
		if (isOk && !hasMore) return;
		if (isOk) continue;
		reportBug(platform, hasMore);
		platform.task.wait(1);
	}
}

/**
 * Runs {@link keepWorking} in at most one thread at a time. It restarts after a script timeout, since other callers
 * may be waiting. After a second one it waits for the next `start`, or it could freeze the server again and again.
 */
export class Worker {
	public isRunning = false;
	private thread?: thread;
	/** The number of threads in a row that a script timeout has ended. */
	private timeouts = 0;

	public constructor(
		private readonly platform: Platform,
		private readonly turn: () => boolean,
	) {}

	/** Starts the thread, unless it runs. Does not yield. */
	public start(): void {
		const { platform, thread } = this;
		if (thread !== undefined && coroutine.status(thread) === "dead") scriptTimeoutsOf(platform).repair();
		if (this.isRunning) return;
		const work = (): void => {
			this.isRunning = true;
			this.thread = coroutine.running();
			keepWorking(platform, this.turn);
		};
		const stop = ({ ok }: BodyResult<void>): void => {
			this.isRunning = false;
			this.thread = undefined;
			this.timeouts = ok ? 0 : this.timeouts + 1;
			if (!ok && this.timeouts < MAX_TIMEOUTS) this.start();
		};
		platform.task.spawn(() => withCleanup(platform, work, stop));
	}
}
