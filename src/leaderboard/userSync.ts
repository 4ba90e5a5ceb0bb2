import { Platform } from "../platform/platform";
import { Result } from "../result";
import { reportBug } from "../util/diagnostics/invariant";
import { runAll } from "../util/threads/parallel";
import { BackOff } from "../util/threads/retry";
import { TrackedEntry, UserEntries } from "./userEntries";

/** After this long, a failed write is assumed to be no longer in flight. */
const LATE_SECONDS = 120;
/** The delay before repeating a read that raced with a save. */
const REREAD_SECONDS = 10;
/** The limit on consecutive corrections. A score function that reads the clock would otherwise loop forever. */
const MAX_CORRECTIONS = 5;

/** What a {@link UserSync} needs of its driver. */
export interface SyncContext {
	readonly platform: Platform;
	/** Reads the stored data with its inbox applied, or returns undefined if there is no record. Yields. */
	readonly read: () => Result<object | undefined>;
	/** Called when a write finishes after its timeout. */
	readonly onLate: (entry: TrackedEntry, isStored: boolean) => void;
	/** The shortest pause after a failure, in seconds. */
	readonly retrySeconds: () => number;
	readonly onIdle: () => void;
}

/**
 * Syncs the leaderboards with one user's record. Each *round* writes the scores, then rereads the record.
 *
 * An OrderedDataStore cannot hold a version beside the score, so stale writes cannot be rejected. Scores still
 * converge: the last server to write one then reads the record and corrects it, and any server that changes the record
 * after that read writes the score later still.
 */
export class UserSync {
	/** On the platform's clock: when the last round began, when the next is due, and when one is due for late writes. */
	private lastAt = -math.huge;
	private dueAt = math.huge;
	private recheckAt = math.huge;
	/** What the failed writes that `recheckAt` waits for may still store: entries, or the record. */
	private readonly doubtful = new Set<TrackedEntry | "record">();
	private timer?: thread;
	private isRunning = false;
	private isClosing = false;
	/** Whether the entries come from the newest data that this server knows to be stored. */
	private isCurrent = false;
	/** Whether the record was read after the last write of a board. */
	private isVerified = true;
	/** Incremented by `changed`, so that a concurrent read can detect that it may be stale. */
	private news = 0;
	private corrections = 0;
	private readonly backOff = new BackOff();

	public constructor(
		private readonly context: SyncContext,
		private readonly userId: number,
		public readonly entries: UserEntries,
	) {}

	/** Records that this server has saved `data`, or erased the record if that is undefined. */
	public stored(data: object | undefined): void {
		this.changed();
		this.entries.observe(data);
		this.isCurrent = true;
	}

	/** Marks the entries as stale, because the record may have changed. */
	public changed(): void {
		this.news += 1;
		this.corrections = 0;
		this.isCurrent = false;
	}

	/** Schedules another round, because a failed write of an entry or of the record may still be applied. */
	public recheckLater(written: TrackedEntry | "record"): void {
		this.doubtful.add(written);
		if (!this.isClosing) this.recheckAt = this.context.platform.clock() + LATE_SECONDS;
	}

	/** Asks for a round within `seconds`. */
	public runIn(seconds: number): void {
		this.dueAt = math.min(this.dueAt, this.context.platform.clock() + seconds);
		this.arm();
	}

	/** Schedules a sync for at most `seconds` after the last one began, or at once if the driver is closing. */
	public runAtPace(seconds: number): void {
		this.runIn(this.isClosing ? 0 : this.lastAt + seconds - this.context.platform.clock());
	}

	/** Brings pending rounds forward to within `seconds` and shortens retry delays, because the driver is closing. */
	public close(seconds: number): void {
		this.isClosing = true;
		this.backOff.close();
		const latest = this.context.platform.clock() + seconds;
		if (this.recheckAt < math.huge) this.recheckAt = latest;
		if (this.dueAt < math.huge) this.dueAt = math.min(this.dueAt, latest);
		this.arm();
	}

	public isIdle(): boolean {
		return !this.isRunning && this.timer === undefined;
	}

	private arm(): void {
		const { task: tasks, clock } = this.context.platform;
		const at = math.min(this.dueAt, this.recheckAt);
		if (this.isRunning || at === math.huge) return;
		if (this.timer !== undefined) tasks.cancel(this.timer);
		this.timer = tasks.delay(math.max(at - clock(), 0), () => this.run());
	}

	private run(): void {
		if (this.recheckAt <= this.dueAt) {
			this.recheckAt = math.huge;
			// A late write of a score that is still current does no harm. Rewriting every board after each failure
			// would keep a backlog from draining.
			if ([...this.doubtful].some((each) => each === "record" || !this.entries.has(each)))
				this.entries.invalidate();
			this.doubtful.clear();
			this.changed();
		}
		this.timer = undefined;
		this.dueAt = math.huge;
		this.lastAt = this.context.platform.clock();
		this.isRunning = true;
		const [isOk, hasWorked] = pcall(
			() => (this.isCurrent || this.read()) && this.write() && (this.isVerified || this.read()),
		);
		if (!isOk) reportBug(this.context.platform, hasWorked);
		this.isRunning = false;
		if (isOk && hasWorked) this.afterSuccess();
		else this.afterFailure();
		this.arm();
		if (this.isIdle()) this.context.onIdle();
	}

	private afterSuccess(): void {
		this.backOff.reset();
		const isSettled = this.isVerified && this.entries.unsent().isEmpty();
		if (isSettled || this.dueAt < math.huge || this.corrections === MAX_CORRECTIONS) return;
		this.corrections += 1;
		this.runIn(this.isVerified || this.isClosing ? 0 : REREAD_SECONDS);
	}

	private afterFailure(): void {
		// By the next try, another server may have the record.
		this.isCurrent = false;
		this.backOff.failed(true);
		this.runIn(math.max(this.backOff.seconds(), this.isClosing ? 0 : this.context.retrySeconds()));
		this.recheckAt = math.max(this.recheckAt, this.dueAt);
	}

	/** Recomputes the entries from the record. Returns false if the read must be retried. Yields. */
	private read(): boolean {
		const { news } = this;
		const found = this.context.read();
		if (!found.success && found.error.type === "roblox" && found.error.retryable !== false) return false;
		if (news !== this.news) return true;
		this.isVerified = true;
		this.isCurrent = found.success;
		// A record that this server cannot open, such as that of a newer version, is left to a server that can.
		if (found.success) this.entries.observe(found.value);
		else this.entries.abandon();
		return true;
	}

	/** Writes the unsent entries in parallel. Returns false if any must be retried. Yields. */
	private write(): boolean {
		const { platform, onLate } = this.context;
		let hasWorked = true;
		const writes = this.entries.unsent().map((entry) => (): void => {
			entry.isSent = true;
			this.isVerified = false;
			if (entry.board.write(this.userId, entry, (isStored) => onLate(entry, isStored))) return;
			entry.isSent = false;
			hasWorked = false;
			this.recheckLater(entry);
		});
		runAll(platform, writes);
		return hasWorked;
	}
}
