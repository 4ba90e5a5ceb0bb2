import { BEAT_SECONDS, Changes, collectsOf, perPlatform, Platform } from "../frontEnd/entry";

/** The share of the server's time that passes may take. */
const TIME_SHARE = 0.02;
/** Seconds between passes on a server without heartbeats, and the longest pause: old servers steal after 45 s. */
const IDLE_SECONDS = 10;
/** Heartbeats are answered at uneven intervals. */
const MARGIN_SECONDS = 0.1;

/** A session, as the scanner sees it. Neither method yields. */
export interface Scanned {
	/** Takes a snapshot of the game's tables, and holds it back. */
	scan(pass: number): void;
	/** Hands that snapshot to the session. */
	commit(): void;
}

/**
 * Scans all profiles of a server in passes. Sessions get new data only at the end of a whole pass, so whatever tails and
 * saves pick from them is of one instant: a gift is in both profiles or in neither.
 */
export class Scanner {
	/** A pass yields to the next frame after so many seconds. */
	public frameSeconds = 0.004;
	private sessions: ReadonlyArray<Scanned> = [];
	private readonly changes: Changes;
	private started = 0;
	private finished = 0;
	/** When the last pass began, its CPU seconds, and its duration if it took several frames. */
	private last: { readonly at: number; readonly cost: number; readonly spread?: number } = { at: 0, cost: 0 };
	private isWatching = false;
	private isClosing = false;
	private hasWarned = false;

	public constructor(private readonly platform: Pick<Platform, "task" | "clock" | "warn">) {
		this.changes = new Changes(platform);
	}

	public add(session: Scanned): void {
		this.sessions = [...this.sessions, session];
		if (!this.isWatching) this.platform.task.spawn(() => this.watch());
	}

	public remove(session: Scanned): void {
		this.sessions = this.sessions.filter((other) => other !== session);
	}

	/** The number of the first pass that sees everything up to now. */
	public nextPass(): number {
		return this.started + 1;
	}

	/** Yields until that pass is committed. All who wait share it. */
	public awaitPass(pass: number): void {
		while (this.finished < pass) {
			const pause = this.pause();
			if (pause <= 0) this.run();
			else this.changes.wait(pause < math.huge ? pause : undefined);
		}
	}

	/** The tails are about to be collected. Does not yield. */
	public onCollect(): void {
		const { task: taskLibrary, clock } = this.platform;
		const nextBeat = clock() + BEAT_SECONDS;
		taskLibrary.spawn(() => {
			if (this.last.spread === undefined && this.pause() <= 0) this.run();
			const { spread } = this.last;
			if (spread === undefined) return;
			// A pass of several frames is too late for this heartbeat, so one aims at the next.
			taskLibrary.wait(math.max(0, nextBeat - clock() - 2 * spread - MARGIN_SECONDS));
			if (this.pause() <= 0) this.run();
		});
	}

	/** Frames no longer matter. Does not yield. */
	public close(): void {
		this.isClosing = true;
		this.changes.tell();
	}

	/** Seconds until a pass may start. */
	private pause(): number {
		if (this.started > this.finished) return math.huge;
		const { at, cost } = this.last;
		return this.isClosing ? 0 : at + math.min(cost / TIME_SHARE, cost + IDLE_SECONDS) - this.platform.clock();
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

	private run(): void {
		const { clock, task: taskLibrary } = this.platform;
		const pass = ++this.started;
		const at = clock();
		let [frameAt, cost, frames] = [at, 0, 1];
		const { sessions } = this;
		for (const session of sessions) {
			if (clock() - frameAt > this.frameSeconds && !this.isClosing) {
				cost += clock() - frameAt;
				taskLibrary.wait();
				frameAt = clock();
				frames += 1;
			}
			const [fine, problem] = pcall(() => session.scan(pass));
			if (!fine) this.platform.warn(`Baton: a scan threw, so one profile keeps its last data: ${problem}`);
		}
		for (const session of sessions) session.commit();
		cost += clock() - frameAt;
		this.last = { at, cost, spread: frames > 1 ? clock() - at : undefined };
		this.finished = pass;
		if (frames > 1 && !this.hasWarned) {
			this.hasWarned = true;
			this.platform.warn(
				`Baton: scanning ${sessions.size()} profiles took ${math.ceil(cost * 1000)} ms in ${frames} frames. A crash can ` +
					`tear a gift that is made during such a scan. SetConstant("SCAN_FRAME_SECONDS", …) allows longer frames`,
			);
		}
		this.changes.tell();
	}
}

export const scannerOf = perPlatform((platform) => {
	const scanner = new Scanner(platform);
	collectsOf(platform).connect(() => scanner.onCollect());
	return scanner;
});
