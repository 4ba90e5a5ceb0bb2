import { Platform } from "../platform/platform";
import { reportBug } from "./invariant";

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

/** Runs {@link keepWorking} in at most one thread at a time. */
export class Worker {
	public isRunning = false;

	public constructor(
		private readonly platform: Platform,
		private readonly turn: () => boolean,
	) {}

	/** Starts the thread, unless it runs. Does not yield. */
	public start(): void {
		if (this.isRunning) return;
		this.isRunning = true;
		this.platform.task.spawn(() => {
			keepWorking(this.platform, this.turn);
			this.isRunning = false;
		});
	}
}
