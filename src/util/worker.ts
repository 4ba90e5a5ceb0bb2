import { Platform } from "../platform/platform";
import { reportBug } from "./invariant";
import { scriptTimeoutsOf, withCleanup } from "./scriptTimeouts";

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
 * Runs {@link keepWorking} in at most one thread at a time. After a script timeout it waits for the next `start`, or the
 * game's loop could freeze the server again and again.
 */
export class Worker {
	public isRunning = false;
	private thread?: thread;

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
		const stop = (): void => {
			this.isRunning = false;
			this.thread = undefined;
		};
		platform.task.spawn(() => withCleanup(platform, work, stop));
	}
}
