import { Platform } from "../platform/platform";
import { Tails } from "../tails/tails";
import { Job, JobPriority, SchedulerLike } from "../util/scheduler";
import { HEARTBEAT } from "../util/timing";
import { Waiter } from "../util/waiter";
import { Presence } from "./presence";

/** A server's pulse: every 3 s it writes its presence, and then its tails. `Handoff` documents the calls. */
export class Heartbeat {
	/** Hears when the first beat begins, and when any has ended. Must not yield. */
	public onStarting?: (isStarting: boolean) => void;
	private readonly first: Waiter<true>;
	private job?: Job;
	private isStopped = false;

	public constructor(
		private readonly platform: Platform,
		private readonly presence: Presence,
		private readonly tails: Tails,
	) {
		this.first = new Waiter(platform);
	}

	public start(scheduler: SchedulerLike, priority: JobPriority): void {
		if (this.job !== undefined || this.isStopped) return;
		this.onStarting?.(true);
		const name = "Baton presence";
		this.job = scheduler.schedule({ name, periodSeconds: HEARTBEAT.period, priority }, () => this.beat());
		this.platform.task.spawn(() => this.beat());
	}

	public awaitFirst(seconds: number): void {
		if (this.job !== undefined && !this.first.resolved) this.first.wait(seconds);
	}

	public beat(): void {
		const answer = this.presence.beat();
		this.onStarting?.(false);
		this.first.resolve(true);
		if (this.presence.isFailing) this.tails.skip();
		if (answer === undefined || this.isStopped) return;
		// MemoryStore may have lost the beat before this one. Then it may have lost the tails, too.
		if (answer !== "replaced") this.tails.forget();
		// In a thread of its own: a slow answer must not delay the next beat.
		this.platform.task.spawn(() => {
			this.tails.write(true);
			if (this.tails.isFailing()) this.presence.stayWithdrawn();
		});
	}

	/** No beat or generation starts after this. Does not yield. */
	public stop(): void {
		this.isStopped = true;
		this.job?.cancel();
		this.presence.stop();
		this.tails.stop();
	}

	/** After {@link stop}: awaits the last beat, and removes what shows that this server has run if `nothingCanLand`. Yields. */
	public withdraw(nothingCanLand: boolean): void {
		// A beat under way could put the key back.
		if (this.presence.settle() && nothingCanLand) this.presence.remove();
		if (nothingCanLand) this.tails.remove();
	}
}
