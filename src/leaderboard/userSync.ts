import { Platform } from "../platform/platform";
import { Result } from "../result";
import { reportBug } from "../util/invariant";
import { runAll } from "../util/parallel";
import { BackOff } from "../util/retry";
import { UserEntries } from "./userEntries";

/** Seconds after a failed write from which it is taken not to land any more. */
const LATE_SECONDS = 120;
/** Seconds until a read is repeated that a save has overtaken. */
const REREAD_SECONDS = 10;
/** Rounds in a row that may find another score than they wrote. A function that reads the clock would never settle. */
const MAX_CORRECTIONS = 5;

/** What a {@link UserSync} needs of its driver. */
export interface SyncContext {
	readonly platform: Platform;
	/** The stored data, with the messages that wait; undefined without a record. Yields. */
	readonly read: () => Result<object | undefined>;
	/** A write that was given up has ended after all. */
	readonly onLate: () => void;
	/** The shortest pause after a failure, in seconds. */
	readonly retrySeconds: () => number;
	readonly onIdle: () => void;
}

/**
 * Makes the boards equal one user's record, in rounds: write the scores, then read the record.
 *
 * An ordered store has no room for a version beside the score, so no write can be fenced. But whoever writes a board last
 * reads the record afterwards, and corrects the score. Whoever changes the record after that read writes later still.
 */
export class UserSync {
	/** On the platform's clock: when the last round began, when the next is due, and when one is due for late writes. */
	private lastAt = -math.huge;
	private dueAt = math.huge;
	private recheckAt = math.huge;
	private timer?: thread;
	private isRunning = false;
	private isClosing = false;
	/** Whether the entries come from the newest data that this server knows to be stored. */
	private isCurrent = false;
	/** Whether the record was read after the last write of a board. */
	private isVerified = true;
	/** Counts news of the record: a read that began before any of them may be older. */
	private news = 0;
	private corrections = 0;
	private readonly backOff = new BackOff();

	public constructor(
		private readonly context: SyncContext,
		private readonly userId: number,
		public readonly entries: UserEntries,
	) {}

	/** This server has stored `data`, or erased them. */
	public stored(data: object | undefined): void {
		this.changed();
		this.entries.observe(data);
		this.isCurrent = true;
	}

	/** The record may hold other data now. */
	public changed(): void {
		this.news += 1;
		this.corrections = 0;
		this.isCurrent = false;
	}

	/** A write has failed and may land yet: one more round follows, which trusts nothing. */
	public recheckLater(): void {
		if (!this.isClosing) this.recheckAt = this.context.platform.clock() + LATE_SECONDS;
	}

	/** Asks for a round within `seconds`. */
	public runIn(seconds: number): void {
		this.dueAt = math.min(this.dueAt, this.context.platform.clock() + seconds);
		this.arm();
	}

	/** Asks for a round `seconds` after the last one. */
	public runAtPace(seconds: number): void {
		this.runIn(this.isClosing ? 0 : this.lastAt + seconds - this.context.platform.clock());
	}

	/** The driver closes: what is due runs within `seconds`, and pauses are short from now on. */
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
			this.entries.invalidate();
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

	/** Returns false if it has to be tried again. Yields. */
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

	/** Returns false if it has to be tried again. Yields. */
	private write(): boolean {
		const { platform, onLate } = this.context;
		let hasWorked = true;
		const writes = this.entries.unsent().map((entry) => (): void => {
			entry.isSent = true;
			this.isVerified = false;
			if (entry.board.write(this.userId, entry, onLate)) return;
			entry.isSent = false;
			hasWorked = false;
			this.recheckLater();
		});
		runAll(platform, writes);
		return hasWorked;
	}
}
