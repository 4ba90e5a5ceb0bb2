import { Platform } from "../../platform/platform";
import { checkColon } from "../callStyle";
import { logWarning } from "../diagnostics/warnings";
import { errorText } from "../errorText";
import { runRestartable } from "./restartable";

/**
 * The order in which due jobs run. Once a frame's jobs have taken {@link SchedulerOptions.frameSeconds}, the rest are
 * postponed by up to one period. A `Critical` job is never postponed.
 */
export type JobPriority = "Critical" | "Normal" | "Background";

/** The options of a periodic job. */
export interface JobOptions {
	/** The job's name in warnings. */
	readonly name: string;
	/** Seconds from one run to the next. */
	readonly periodSeconds: number;
	/** Default: `Normal`. */
	readonly priority?: JobPriority;
	/** Seconds until the first run. Default: `periodSeconds`. */
	readonly startSeconds?: number;
	/** Each run starts up to this many seconds late, at random. The delays do not add up. Default: 0. */
	readonly jitterSeconds?: number;
}

/** A scheduled job. */
export interface Job {
	readonly name: string;
	readonly cancelled: boolean;
	/** Stops the job. A run that has already started continues. Does not yield. */
	cancel(): void;
}

/** Runs periodic jobs. Baton's {@link Scheduler} implements it, and a game framework can supply its own. */
export interface SchedulerLike {
	/**
	 * Runs `body` periodically until the job is cancelled. `body` may yield; a run is skipped if the previous one has
	 * not finished. If it throws, a warning is logged and the job continues. Does not yield.
	 */
	schedule(options: JobOptions, body: () => void): Job;
}

/** The options of a {@link Scheduler}. */
export interface SchedulerOptions {
	/** Seconds that jobs may take in one frame before the rest are postponed. Default: 0.004. */
	readonly frameSeconds?: number;
}

const RANKS: Record<JobPriority, number> = { Critical: 0, Normal: 1, Background: 2 };
/** A timer may wake this much early by the rounding of seconds. */
const ROUNDING_SECONDS = 1e-6;

class PlannedJob implements Job {
	public readonly name: string;
	public cancelled = false;
	/** The thread of the unfinished run, if any. It is dead if a script timeout has ended that run. */
	public thread?: thread;
	public readonly rank: number;
	public readonly periodSeconds: number;
	/** When the next run was planned, without jitter, so that neither jitter nor delays add up. */
	public planned: number;
	/** When the next run is due. */
	public due: number;
	private readonly jitterSeconds: number;

	public constructor(
		options: JobOptions,
		now: number,
		private readonly random: () => number,
		public readonly body: () => void,
		private readonly onCancel: (job: PlannedJob) => void,
	) {
		this.name = options.name;
		this.rank = RANKS[options.priority ?? "Normal"];
		this.periodSeconds = options.periodSeconds;
		this.jitterSeconds = options.jitterSeconds ?? 0;
		this.planned = now + (options.startSeconds ?? options.periodSeconds);
		this.due = this.withJitter();
	}

	/** Plans the first run after `now` in step with the earlier ones. */
	public planAfter(now: number): void {
		const missed = math.max(0, math.floor((now + ROUNDING_SECONDS - this.planned) / this.periodSeconds));
		this.planned += (missed + 1) * this.periodSeconds;
		this.due = this.withJitter();
	}

	public cancel(): void {
		checkColon(this, PlannedJob);
		if (this.cancelled) return;
		this.cancelled = true;
		this.onCancel(this);
	}

	private withJitter(): number {
		return this.jitterSeconds > 0 ? this.planned + this.jitterSeconds * this.random() : this.planned;
	}
}

/** Runs periodic jobs, each run in a new thread. */
export class Scheduler implements SchedulerLike {
	private readonly frameSeconds: number;
	/** In the order of scheduling. */
	private jobs: Array<PlannedJob> = [];
	private timer?: thread;
	private timerDue = math.huge;

	public constructor(
		private readonly platform: Platform,
		options: SchedulerOptions = {},
	) {
		this.frameSeconds = options.frameSeconds ?? 0.004;
	}

	public schedule(options: JobOptions, body: () => void): Job {
		checkColon(this, Scheduler);
		if (!(options.periodSeconds > 0))
			error(`Baton: job "${options.name}" needs a period of more than 0 seconds`, 2);
		const job = new PlannedJob(options, this.platform.clock(), this.platform.random, body, (cancelled) => {
			this.jobs = this.jobs.filter((other) => other !== cancelled);
			// The timer may now wake for nothing, which costs less than setting it anew.
		});
		this.jobs.push(job);
		this.arm();
		return job;
	}

	/** Cancels every job. Does not yield. */
	public stop(): void {
		checkColon(this, Scheduler);
		for (const job of [...this.jobs]) job.cancel();
		if (this.timer !== undefined) this.platform.task.cancel(this.timer);
		this.timer = undefined;
		this.timerDue = math.huge;
	}

	/** Sets the timer for the next job, unless it already wakes by then. */
	private arm(): void {
		let due = math.huge;
		for (const job of this.jobs) due = math.min(due, job.due);
		if (due >= this.timerDue || due === math.huge) return;
		if (this.timer !== undefined) this.platform.task.cancel(this.timer);
		this.timer = this.platform.task.delay(math.max(0, due - this.platform.clock()), () => {
			this.timer = undefined;
			this.timerDue = math.huge;
			// After a job's script timeout, finish this round first. That job may be due again, and starve the others.
			const dueBy = this.platform.clock() + ROUNDING_SECONDS;
			runRestartable(this.platform.task, () => {
				this.runDue(dueBy);
				this.arm();
			});
		});
		// Set this last, so that a script timeout cannot leave it without a timer.
		this.timerDue = due;
	}

	private runDue(dueBy: number): void {
		const began = this.platform.clock();
		const ready = this.jobs.filter((job) => job.due <= dueBy);
		// Use a bucket sort to keep the order within a rank, because `table.sort` is not stable.
		const byRank: Array<Array<PlannedJob>> = [[], [], []];
		for (const job of ready) byRank[job.rank].push(job);
		for (const jobs of byRank) {
			for (const job of jobs) {
				if (job.cancelled) continue;
				const now = this.platform.clock();
				const frameIsFull = now - began >= this.frameSeconds;
				const canWait = job.rank > RANKS.Critical && now < job.due + job.periodSeconds;
				if (!frameIsFull || !canWait) this.runJob(job, now);
			}
		}
	}

	private runJob(job: PlannedJob, now: number): void {
		job.planAfter(now);
		if (job.thread !== undefined && coroutine.status(job.thread) !== "dead") {
			logWarning(
				this.platform,
				"job_late",
				`Baton: job "${job.name}" is still running after its period of ${job.periodSeconds} s, so ` +
					"one run was skipped. This is normal while Roblox's services are slow.",
			);
			return;
		}
		this.platform.task.spawn(() => {
			job.thread = coroutine.running();
			const [success, problem] = pcall(job.body);
			job.thread = undefined;
			if (!success)
				logWarning(
					this.platform,
					"background_error",
					`Baton: job "${job.name}" threw, and runs again as scheduled. Unless the ` +
						`line is in your own code, please report this: ${errorText(problem)}`,
				);
		});
	}
}
