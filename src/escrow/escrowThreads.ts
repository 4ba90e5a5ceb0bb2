import { serverState } from "../driver/serverState";
import { Platform } from "../platform/platform";
import { perPlatform } from "../util/perPlatform";
import { ConditionVariable } from "../util/threads/conditionVariable";
import { SHUTDOWN } from "../util/timing";

/** Tracks a server's escrow threads, so that shutdown can wait for them. */
export class EscrowThreads {
	public isClosing = false;
	/** What wakes each running thread. A set of tables would iterate in a different order on each run. */
	private readonly running = new Array<{ readonly wake?: () => void }>();
	private readonly ended: ConditionVariable;

	public constructor(private readonly platform: Platform) {
		this.ended = new ConditionVariable(platform);
		serverState(platform).enter(undefined, (deadline) => {
			this.isClosing = true;
			for (const { wake } of table.clone(this.running)) wake?.();
			this.ended.until(() => this.running.isEmpty(), math.min(deadline, platform.clock() + SHUTDOWN.escrows));
			// Report success even after a timeout, because no session lock depends on these writes.
			return true;
		});
	}

	/** Runs `body` at once, in a thread that a closing server waits for. Does not yield. */
	public start(body: () => void, wake?: () => void): void {
		const job = { wake };
		this.running.push(job);
		this.platform.task.spawn(() => {
			body();
			this.running.remove(this.running.indexOf(job));
			this.ended.tell();
		});
	}
}

export const escrowThreadsOf = perPlatform((platform) => new EscrowThreads(platform));
