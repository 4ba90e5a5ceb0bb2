import {
	collectsOf,
	ConditionVariable,
	deferRestartable,
	errorText,
	HEARTBEAT,
	logWarning,
	perPlatform,
	Platform,
	runRestartable,
	scriptTimeoutsOf,
	unwrapResult,
	useScanner,
	Waiter,
	warnOnce,
	withCleanup,
} from "../core";
import { LastLook } from "./lastLook";

/**
 * The share of the server's time that scanning all profiles may use, for scans before a save (`saves`) and before a
 * write of the write-ahead log (`tails`). The latter is higher, so that frequent saves cannot crowd out the log.
 */
const TIME_SHARE = { saves: 0.05, tails: 0.1 };
/**
 * Seconds between scans if neither saves nor the write-ahead log trigger any, and the longest pause that `TIME_SHARE`
 * may impose. It must stay well below the 45 s after which ProfileStore takes a lock that was not released.
 */
const IDLE_SECONDS = 10;
/** Seconds between scans while a hanging request delays the log's. `health()` counts a change only once it is found. */
const OVERDUE_SECONDS = HEARTBEAT.period + 0.5;
/**
 * Extra seconds by which a scan that needs several frames starts early. It must finish before the next heartbeat writes
 * the write-ahead log, and heartbeats are not evenly spaced.
 */
const MARGIN_SECONDS = 0.1;
const FRAME_SECONDS = 1 / 60;
/**
 * How many closed sessions are remembered, and for how long, so that a commit can detect that its function has changed
 * one of their profiles. With weak references, that would depend on garbage collection.
 */
const REMOVED = { max: 20, seconds: 300 };

/** The interface through which the scanner reads one session. Neither method yields. */
export interface ScanTarget {
	/**
	 * Takes a snapshot of the game's tables. The session does not get it until {@link commit}. A pass that spans frames
	 * calls this twice, with the same `look`.
	 */
	scan(pass: number, look?: LastLook): void;
	/** Gives the session the snapshot from {@link scan}, so that it is logged and saved. */
	commit(): void;
}

/** The progress of a *pass*, which scans every profile on the server. */
interface Pass {
	readonly sessions: ReadonlyArray<ScanTarget>;
	readonly at: number;
	readonly look: LastLook;
	/** The number of sessions scanned so far, and the CPU seconds and frames that this took. */
	done: number;
	cost: number;
	frames: number;
}

/**
 * Finds the changes that the game has made in place to drop-in profiles. A *pass* scans all profiles of the server.
 *
 * Invariant (rule S33): sessions get their snapshots only at the end of a whole pass, whose last frame reads every
 * profile. A transfer is therefore in both profiles or in neither, unless it is inside an item of a skimmed table.
 */
export class Scanner {
	/** The CPU seconds that a pass may use in one frame before it continues in the next. */
	public frameSeconds = 0.025;
	public sessions: ReadonlyArray<ScanTarget> = [];
	/** The number of sessions that have just ended, and are about to ask for a scan. */
	private ending = 0;
	/** True if one of those sessions has reused the latest scan. */
	private isReused = false;
	/** The recently closed sessions, newest first, with times on the platform's clock. */
	private removed: ReadonlyArray<{ readonly session: ScanTarget; readonly at: number }> = [];
	private readonly changes: ConditionVariable;
	private started = 0;
	private finished = 0;
	private pass?: Pass;
	/** When the last scan of all profiles began, and how many CPU seconds it took. */
	private last = { at: 0, cost: 0 };
	/** The CPU seconds of each session's last scan. */
	private readonly costs = new WeakMap<ScanTarget, number>();
	private isScanning = false;
	private isWatching = false;
	private hasLog = false;
	private isHurried = false;
	private isClosing = false;

	public constructor(private readonly platform: Platform) {
		this.changes = new ConditionVariable(platform);
	}

	public add(session: ScanTarget): void {
		this.sessions = [...this.sessions, session];
		const { task: taskLibrary } = this.platform;
		if (!this.isWatching) taskLibrary.spawn(() => runRestartable(taskLibrary, () => this.watch()));
	}

	public remove(session: ScanTarget): void {
		this.sessions = this.sessions.filter((other) => other !== session);
		this.removed = [{ session, at: this.platform.clock() }, ...this.removed];
		this.forgetRemoved();
		// A closed profile's listeners can capture any number of others, so forget it even if nobody else leaves.
		this.platform.task.delay(REMOVED.seconds + 1, () => this.forgetRemoved());
	}

	/** Returns the recently closed sessions. */
	public lastRemoved(): ReadonlyArray<ScanTarget> {
		this.forgetRemoved();
		return this.removed.map(({ session }) => session);
	}

	private forgetRemoved(): void {
		const since = this.platform.clock() - REMOVED.seconds;
		this.removed = this.removed.filter(({ at }, index) => index < REMOVED.max && at >= since);
	}

	/**
	 * Returns the number of the next scan of all profiles, which is the first that will see every change made so far.
	 */
	public nextPass(): number {
		return this.started + 1;
	}

	/**
	 * Calls `release` in the next frame, for a session that has just ended. If any of the sessions that end together
	 * has reused a scan, the last one starts another, which finds the game's late writes to all. Does not yield.
	 */
	public planRelease(release: () => void): void {
		const { task: taskLibrary } = this.platform;
		this.ending += 1;
		taskLibrary.delay(0, () => {
			this.ending -= 1;
			if (this.ending === 0 && this.isReused) taskLibrary.spawn(() => this.awaitScan());
			release();
		});
	}

	/** Lets an ended session rely on the finished scan `pass`, if that is the latest and another will follow. */
	public tryReuse(pass: number): boolean {
		const mayReuse = this.ending > 0 && this.finished === pass && this.started === pass;
		this.isReused ||= mayReuse;
		return mayReuse;
	}

	/** Yields until the scan numbered `pass` has finished, and starts it if needed. Concurrent callers share it. */
	public awaitPass(pass: number): void {
		while (this.finished < pass) {
			const pause = this.pause(TIME_SHARE.saves);
			if (pause <= 0) this.run();
			else this.changes.wait(pause < math.huge ? pause : undefined);
		}
	}

	/** Yields until all profiles have been scanned for the changes made so far. */
	public awaitScan(): void {
		if (!this.sessions.isEmpty()) this.awaitShared(this.nextPass());
	}

	/**
	 * Like {@link awaitPass}, but from the end of the frame, so that all callers in this frame share one scan. It is
	 * skipped if `isNeedless` then returns true. The caller survives a script timeout in any profile's `OnSave`.
	 */
	public awaitShared(pass: number, isNeedless?: () => boolean): void {
		const done = new Waiter<true>(this.platform);
		deferRestartable(this.platform.task, () => {
			if (isNeedless?.() !== true) this.awaitPass(pass);
			done.resolve(true);
		});
		done.wait();
	}

	/** Lets the next scan of all profiles start without the usual pause. Does not yield. */
	public hurry(): void {
		this.isHurried = true;
	}

	/** Scans and commits all profiles in this frame, however long that takes. Does not yield. */
	public runNow(): void {
		this.advance(math.huge);
		if (this.pass === undefined) this.begin();
		this.advance(math.huge);
	}

	/** Scans all profiles just before the write-ahead log is written, if the CPU budget allows it. Does not yield. */
	public onCollect(): void {
		const { task: taskLibrary, clock } = this.platform;
		const nextBeat = clock() + HEARTBEAT.period;
		this.hasLog = true;
		const fitsFrame = this.last.cost <= this.frameSeconds;
		if (fitsFrame && this.pause(TIME_SHARE.tails) <= 0) this.begin();
		// Finish the running scan in this frame. Otherwise this log write would lack the changes of the last 3 s.
		this.advance(math.huge);
		const { cost } = this.last;
		if (cost <= this.frameSeconds) return;
		// Scanning takes several frames, so start the next scan early enough to finish before the next heartbeat, which
		// writes the log.
		const frames = math.min(this.sessions.size(), (2 * cost) / this.frameSeconds) + 1;
		taskLibrary.delay(math.max(0, nextBeat - clock() - cost - frames * FRAME_SECONDS - MARGIN_SECONDS), () => {
			if (this.pause(TIME_SHARE.tails) <= 0) this.run();
		});
	}

	/** Removes all CPU limits on scans, because the server is shutting down. Does not yield. */
	public close(): void {
		this.isClosing = true;
		this.changes.tell();
	}

	/** Returns the seconds until the next scan may start without using more than `share` of the server's time. */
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
			const overdueIn = math.max(0, this.last.at + OVERDUE_SECONDS - this.platform.clock());
			this.platform.task.wait(this.hasLog ? overdueIn : IDLE_SECONDS);
			this.awaitPass(pass);
		}
		this.isWatching = false;
	}

	private begin(): void {
		this.started += 1;
		this.isHurried = false;
		this.isReused = false;
		const at = this.platform.clock();
		this.pass = { sessions: this.sessions, at, look: new LastLook(), done: 0, cost: 0, frames: 0 };
	}

	/** Scans every profile, over as many frames as needed. Yields. */
	private run(): void {
		this.begin();
		const { pass } = this;
		while (this.pass === pass) {
			this.advance(this.isClosing ? math.huge : this.frameSeconds);
			if (this.pass === pass) this.platform.task.wait();
		}
	}

	/**
	 * Scans more profiles for about `seconds`, and at least one. After the last one, and the last look if the pass
	 * has spanned frames, gives all sessions their snapshots. Does not yield.
	 */
	private advance(seconds: number): void {
		// Drop an interrupted scan first, and undo an interrupted trade, whose changes must not be logged.
		scriptTimeoutsOf(this.platform).repair();
		const { pass } = this;
		// A scan runs the game's listeners, which may call back into this method.
		if (pass === undefined || this.isScanning) return;
		const scan = (): boolean => this.scanMore(pass, seconds);
		if (unwrapResult(withCleanup(this.platform, scan, ({ ok }) => ok || this.dropPass()))) this.conclude(pass);
	}

	/** Gives up the pass that an error or a script timeout has interrupted. Its waiters start another. */
	private dropPass(): void {
		this.isScanning = false;
		this.pass = undefined;
		this.changes.tell();
	}

	/** Does the work of {@link advance}. Returns true if the pass is complete. */
	private scanMore(pass: Pass, seconds: number): boolean {
		const { costs } = this;
		const { clock } = this.platform;
		const { sessions, done: first } = pass;
		const frameAt = clock();
		const mustFinish = seconds === math.huge;
		this.isScanning = true;
		while (pass.done < sessions.size()) {
			const session = sessions[pass.done];
			const at = clock();
			if (pass.done > first && at - frameAt + (costs.get(session) ?? 0) > seconds) break;
			this.read(session, mustFinish ? undefined : pass.look);
			costs.set(session, clock() - at);
			pass.done += 1;
		}
		const isSpread = pass.frames > 0;
		// The last look gets a frame of its own, unless the pass must finish in this one.
		const isWhole = pass.done === sessions.size() && (!isSpread || mustFinish || first === pass.done);
		if (isWhole && isSpread) this.lookAgain(pass, first);
		if (isWhole) for (const session of isSpread ? this.sessions : sessions) session.commit();
		this.isScanning = false;
		pass.cost += clock() - frameAt;
		pass.frames += 1;
		return isWhole;
	}

	/**
	 * Takes the last look at every open session, including those that have begun during the pass. It omits the pass's
	 * sessions from index `first` on, which this frame has already read.
	 */
	private lookAgain({ sessions, look, cost }: Pass, first: number): void {
		const current = new Set(sessions.filter((_, index) => index >= first));
		look.begin(cost, this.frameSeconds);
		for (const session of this.sessions) if (!current.has(session)) this.read(session, look);
	}

	private read(session: ScanTarget, look: LastLook | undefined): void {
		const [isOk, problem] = pcall(() => session.scan(this.started, look));
		if (isOk) return;
		logWarning(
			this.platform,
			"background_error",
			"Baton: a scan for changes threw, so one profile's latest changes were not picked up. " +
				`Unless the line is in your own code, please report this: ${errorText(problem)}`,
		);
	}

	private conclude({ sessions, at, cost, frames }: Pass): void {
		this.pass = undefined;
		this.last = { at, cost };
		this.finished = this.started;
		if (frames > 1) {
			warnOnce(
				this.platform,
				"slow_scan",
				`Baton: scanning ${sessions.size()} profiles for changes took ` +
					`${math.ceil(cost * 1000)} ms in ${frames} frames. A crash can split a transfer that only ` +
					"changes a field inside an item of a large table, such as a stack's count. Use TradeAsync " +
					"for those, or replace the item's table. Or store less, or allow longer frames with " +
					'SetConstant("SCAN_FRAME_SECONDS", …). Items with a metatable, math.huge, NaN or number keys ' +
					"are slow to scan if they change or move often, or hold a buffer. So is any item with a value " +
					"that cannot be stored",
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
		// If a `DataDriver`'s profile has changed, scan regardless of the CPU budget. That change may be one half of a
		// transfer with a drop-in profile, and both halves must be logged together.
		if (hasOthers) scanner.runNow();
		scanner.onCollect();
	});
	return scanner;
});
