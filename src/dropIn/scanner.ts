import { Changes, collectsOf, HEARTBEAT, logWarning, perPlatform, Platform, useScanner, warnOnce } from "../frontEnd";

/**
 * The share of the server's time that passes may use. Those for the log get more, so that a save's pass does not
 * displace one.
 */
const TIME_SHARE = { saves: 0.05, tails: 0.1 };
/**
 * Seconds between passes without heartbeats, and the longest pause. It must stay well below ProfileStore's steal time
 * of 45 s.
 */
const IDLE_SECONDS = 10;
/** How much earlier a long pass starts, since heartbeats return at uneven intervals. */
const MARGIN_SECONDS = 0.1;
const FRAME_SECONDS = 1 / 60;
/**
 * Commits also check this many recently closed sessions, for this long. With weak references, the result would depend
 * on garbage collection.
 */
const REMOVED = { max: 20, seconds: 300 };

/** The interface through which the scanner reads one session. Neither method yields. */
export interface Scanned {
	/** Takes a snapshot of the game's tables, without passing it to the session yet. */
	scan(pass: number): void;
	/** Passes that snapshot to the session. */
	commit(): void;
}

/** The state of a running pass. */
interface Pass {
	readonly sessions: ReadonlyArray<Scanned>;
	readonly at: number;
	/** The number of sessions scanned so far, and the CPU seconds and frames that this took. */
	done: number;
	cost: number;
	frames: number;
}

/**
 * Finds the changes that the game has made in place to drop-in profiles. A *pass* scans all profiles of the server.
 *
 * Invariant: sessions get their snapshots only at the end of a whole pass. If that fits one frame, a transfer is
 * therefore in both profiles or in neither.
 */
export class Scanner {
	/** The CPU seconds that a pass may use in one frame before it continues in the next. */
	public frameSeconds = 0.025;
	public sessions: ReadonlyArray<Scanned> = [];
	/** The recently closed sessions, newest first, with times on the platform's clock. */
	private removed: ReadonlyArray<{ readonly session: Scanned; readonly at: number }> = [];
	private readonly changes: Changes;
	private started = 0;
	private finished = 0;
	private pass?: Pass;
	/** When the last pass began, and its CPU seconds. */
	private last = { at: 0, cost: 0 };
	/** The CPU seconds of each session's last scan. */
	private readonly costs = new WeakMap<Scanned, number>();
	private isScanning = false;
	private isWatching = false;
	private isHurried = false;
	private isClosing = false;

	public constructor(private readonly platform: Platform) {
		this.changes = new Changes(platform);
	}

	public add(session: Scanned): void {
		this.sessions = [...this.sessions, session];
		if (!this.isWatching) this.platform.task.spawn(() => this.watch());
	}

	public remove(session: Scanned): void {
		this.sessions = this.sessions.filter((other) => other !== session);
		this.removed = [{ session, at: this.platform.clock() }, ...this.removed];
		this.forgetRemoved();
	}

	/** Returns the recently closed sessions. */
	public lastRemoved(): ReadonlyArray<Scanned> {
		this.forgetRemoved();
		return this.removed.map(({ session }) => session);
	}

	private forgetRemoved(): void {
		const since = this.platform.clock() - REMOVED.seconds;
		this.removed = this.removed.filter(({ at }, index) => index < REMOVED.max && at >= since);
	}

	/** Returns the number of the first pass that will see all changes made so far. */
	public nextPass(): number {
		return this.started + 1;
	}

	/** Yields until pass number `pass` has finished, and runs it if needed. Concurrent callers share it. */
	public awaitPass(pass: number): void {
		while (this.finished < pass) {
			const pause = this.pause(TIME_SHARE.saves);
			if (pause <= 0) this.run();
			else this.changes.wait(pause < math.huge ? pause : undefined);
		}
	}

	/** Yields until a pass has seen all changes made so far. */
	public awaitScan(): void {
		if (this.sessions.isEmpty()) return;
		const pass = this.nextPass();
		// Wait until the end of the frame, so that all callers in it share one pass.
		this.platform.task.defer(coroutine.running());
		coroutine.yield();
		this.awaitPass(pass);
	}

	/** Lets the next pass begin without the usual pause. Does not yield. */
	public hurry(): void {
		this.isHurried = true;
	}

	/** Scans and commits all profiles in this frame, however long that takes. Does not yield. */
	public runNow(): void {
		this.advance(math.huge);
		if (this.pass === undefined) this.begin();
		this.advance(math.huge);
	}

	/** Scans before the log collects a generation, as far as the time budget allows. Does not yield. */
	public onCollect(): void {
		const { task: taskLibrary, clock } = this.platform;
		const nextBeat = clock() + HEARTBEAT.period;
		const fitsFrame = this.last.cost <= this.frameSeconds;
		if (fitsFrame && this.pause(TIME_SHARE.tails) <= 0) this.begin();
		// Finish the running pass in this frame. One long frame is better than a log that lacks the last 3 s.
		this.advance(math.huge);
		const { cost } = this.last;
		if (cost <= this.frameSeconds) return;
		// A pass of several frames would be too late for the next heartbeat, so it starts ahead of it.
		const frames = math.min(this.sessions.size(), (2 * cost) / this.frameSeconds);
		taskLibrary.delay(math.max(0, nextBeat - clock() - cost - frames * FRAME_SECONDS - MARGIN_SECONDS), () => {
			if (this.pause(TIME_SHARE.tails) <= 0) this.run();
		});
	}

	/** Removes all time limits for passes, because the server is closing. Does not yield. */
	public close(): void {
		this.isClosing = true;
		this.changes.tell();
	}

	/** Returns the seconds until a pass may start without exceeding `share` of the server's time. */
	private pause(share: number): number {
		if (this.pass !== undefined) return math.huge;
		const { at, cost } = this.last;
		if (this.isClosing || this.isHurried) return 0;
		return at + math.min(cost / share, cost + IDLE_SECONDS) - this.platform.clock();
	}

	private watch(): void {
		this.isWatching = true;
		while (!this.sessions.isEmpty()) {
			const pass = this.nextPass();
			this.platform.task.wait(IDLE_SECONDS);
			this.awaitPass(pass);
		}
		this.isWatching = false;
	}

	private begin(): void {
		this.started += 1;
		this.isHurried = false;
		this.pass = { sessions: this.sessions, at: this.platform.clock(), done: 0, cost: 0, frames: 0 };
	}

	/** Runs a new pass, over as many frames as it needs. Yields. */
	private run(): void {
		this.begin();
		const { pass } = this;
		while (this.pass === pass) {
			this.advance(this.isClosing ? math.huge : this.frameSeconds);
			if (this.pass === pass) this.platform.task.wait();
		}
	}

	/**
	 * Continues the running pass for about `seconds`, and at least one session. Commits the pass once it is complete.
	 * Does not yield.
	 */
	private advance(seconds: number): void {
		const { pass, costs } = this;
		const { clock } = this.platform;
		// A scan runs the game's listeners, which may call back into this method.
		if (pass === undefined || this.isScanning) return;
		const { sessions, done: first } = pass;
		const frameAt = clock();
		this.isScanning = true;
		while (pass.done < sessions.size()) {
			const session = sessions[pass.done];
			const at = clock();
			if (pass.done > first && at - frameAt + (costs.get(session) ?? 0) > seconds) break;
			const [isOk, problem] = pcall(() => session.scan(this.started));
			if (!isOk)
				logWarning(
					this.platform,
					"background_error",
					`Baton: a scan threw, so one profile keeps its last data: ${problem}`,
				);
			costs.set(session, clock() - at);
			pass.done += 1;
		}
		const isWhole = pass.done === sessions.size();
		if (isWhole) for (const session of sessions) session.commit();
		this.isScanning = false;
		pass.cost += clock() - frameAt;
		pass.frames += 1;
		if (isWhole) this.conclude(pass);
	}

	private conclude({ sessions, at, cost, frames }: Pass): void {
		this.pass = undefined;
		this.last = { at, cost };
		this.finished = this.started;
		if (frames > 1) {
			warnOnce(
				this.platform,
				"slow_scan",
				`Baton: scanning ${sessions.size()} profiles took ${math.ceil(cost * 1000)} ms in ${frames} frames. A crash can ` +
					`tear a gift that is made during such a scan. SetConstant("SCAN_FRAME_SECONDS", …) allows longer frames`,
				{},
				"slow scan",
			);
		}
		this.changes.tell();
	}
}

export const scannerOf = perPlatform((platform) => {
	const scanner = new Scanner(platform);
	useScanner(platform, scanner);
	collectsOf(platform).connect((hasOthers) => {
		// Scan at once if a driver's profile has changed, since that may be the other half of a transfer.
		if (hasOthers) scanner.runNow();
		scanner.onCollect();
	});
	return scanner;
});
