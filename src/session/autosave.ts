import { Job, SchedulerLike } from "../util/scheduler";
import { Platform } from "../platform/platform";
import { WriteQueue } from "./queue";

/** How often due profiles are looked for, in seconds. */
const TICK_SECONDS = 1;
/** Successive multiples of it, modulo 1, spread as evenly as any number of them can (the golden ratio's fraction). */
const SPREAD = 0.6180339887;

/** A lock renewed at the last turn may be a moment older than the time between two turns: it is not due at this one. */
const TURN_SLACK = 1.02;

/** A profile as autosave sees it. */
export interface Autosaved {
	/** When its lock was last written, on the platform's clock. */
	readonly ledger: { readonly lastWritten: number };
	readonly queue: Pick<WriteQueue, "keepUp" | "isWorking">;
	/** Whether tails keep its changes. Left out if they never do. */
	isCovered?(): boolean;
	isDirty(): boolean;
	/** Whether a commit holds changes back from its saves. */
	isHeldBack?(): boolean;
}

/** What autosave goes by. */
export interface AutosaveOptions {
	readonly name: string;
	/** Seconds between the saves of a profile with unsaved changes. */
	readonly periodSeconds: number;
	/**
	 * A clean profile's lock is renewed when it is older than so many seconds, at the profile's own moment of as many: it
	 * never gets older than twice as many, and a turn of the clock. Infinite where there is no lock.
	 */
	readonly renewSeconds: number;
	/** A profile whose changes MemoryStore keeps is written only when its lock is older than this many seconds. */
	readonly coveredSeconds?: number;
	/** As in `autosave`, for the job's name. */
	readonly what?: string;
}

/**
 * Saves profiles with unsaved changes every period, each at its own moment of it, and renews the locks of clean ones.
 * Only starts saves: one that hangs or fails holds up no other.
 */
export class Autosave {
	private readonly turns = new Map<Autosaved, Turn>();
	/** The turns by the second in which each is due next: a large server has hundreds, and few of them in one second. */
	private readonly due = new Map<number, Array<Turn>>();
	/** The first second whose turns may not all be taken. */
	private second: number;
	private count = 0;
	private job?: Job;
	private scheduler?: SchedulerLike;

	public constructor(
		private readonly platform: Platform,
		private readonly options: AutosaveOptions,
	) {
		this.second = math.floor(platform.clock());
	}

	/** Runs on `scheduler` from now on, while there are profiles. */
	public runOn(scheduler: SchedulerLike): void {
		if (this.scheduler === scheduler) return;
		this.stop();
		this.scheduler = scheduler;
		if (!this.turns.isEmpty()) this.start(scheduler);
	}

	public stop(): void {
		this.job?.cancel();
		this.job = undefined;
		this.scheduler = undefined;
	}

	public add(profile: Autosaved): void {
		if (this.job === undefined && this.scheduler !== undefined) this.start(this.scheduler);
		this.count += 1;
		// Phases are of the clock, not of the join: players who come at a steady pace must not end up in one second.
		const phase = (this.count * SPREAD) % 1;
		const { periodSeconds, renewSeconds } = this.options;
		const turn = {
			profile,
			phase,
			saveAt: this.nextAt(phase, periodSeconds),
			owedAt: math.huge,
			renewAt: renewSeconds < math.huge ? this.nextAt(phase, renewSeconds) : math.huge,
		};
		this.turns.set(profile, turn);
		this.plan(turn);
	}

	public remove(profile: Autosaved): void {
		this.turns.delete(profile);
	}

	private start(scheduler: SchedulerLike): void {
		const { name, what = "autosave" } = this.options;
		this.job = scheduler.schedule({ name: `Baton ${what} of ${name}`, periodSeconds: TICK_SECONDS }, () =>
			this.tick(),
		);
	}

	private plan(turn: Turn): void {
		const second = math.floor(math.min(turn.saveAt, turn.renewAt, turn.owedAt));
		const others = this.due.get(second);
		if (others !== undefined) others.push(turn);
		else this.due.set(second, [turn]);
	}

	private tick(): void {
		if (this.turns.isEmpty()) {
			// Only now: a job that is made anew for each short visit would never come to run.
			this.job?.cancel();
			this.job = undefined;
		}
		const now = this.platform.clock();
		const first = this.second;
		this.second = math.floor(now);
		for (let second = first; second <= this.second; second++) {
			const turns = this.due.get(second);
			this.due.delete(second);
			for (const turn of turns ?? []) {
				if (this.turns.get(turn.profile) !== turn) continue;
				if (now >= math.min(turn.saveAt, turn.renewAt, turn.owedAt)) this.take(turn, now);
				this.plan(turn);
			}
		}
	}

	private take(turn: Turn, now: number): void {
		const { periodSeconds, renewSeconds, coveredSeconds } = this.options;
		const { profile, phase } = turn;
		const isSaveDue = now >= turn.saveAt;
		const isRenewalDue = now >= turn.renewAt;
		const isOwed = now >= turn.owedAt;
		turn.owedAt = math.huge;
		if (isSaveDue) turn.saveAt = this.nextAt(phase, periodSeconds);
		if (isRenewalDue) turn.renewAt = this.nextAt(phase, renewSeconds);
		const age = now - profile.ledger.lastWritten;
		if (coveredSeconds !== undefined && profile.isCovered?.() === true && age < coveredSeconds) return;
		const isHeldBack = (isSaveDue || isOwed) && profile.isHeldBack?.() === true;
		if (isHeldBack) turn.owedAt = now + TICK_SECONDS;
		const isWanted = (isSaveDue || (isOwed && !isHeldBack)) && profile.isDirty();
		// A write that is under way, or is tried again, renews the lock as well.
		const isAged = age > renewSeconds * TURN_SLACK && !profile.queue.isWorking();
		if (isWanted || (isRenewalDue && isAged)) profile.queue.keepUp();
	}

	/** The next time of a phase of a period on the platform's clock: always later than now, a period at most. */
	private nextAt(phase: number, seconds: number): number {
		const now = this.platform.clock();
		return now + seconds - ((now - phase * seconds) % seconds);
	}
}

/** When a profile's turns are, on the platform's clock. */
interface Turn {
	readonly profile: Autosaved;
	/** Its moment of every period, from 0 to 1. */
	readonly phase: number;
	saveAt: number;
	renewAt: number;
	/** Its last save has lacked changes that a commit held back. Another follows once they are stable. */
	owedAt: number;
}
