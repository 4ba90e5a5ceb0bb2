import { Platform } from "../../platform/platform";
import { Job, SchedulerLike } from "../../util/threads/scheduler";
import { runSteps } from "../../util/threads/scriptTimeouts";
import { ExtraSaved, extraSavesOf } from "./extraSaves";
import { WriteQueue } from "./writeQueue";

/** Seconds between checks for due profiles. */
const TICK_SECONDS = 1;
/** The fractional part of the golden ratio. Its multiples spread any number of profiles evenly over the save period. */
const SPREAD = 0.6180339887;

/**
 * A lock is renewed only if it is older than `renewSeconds` times this factor. Without the margin, a lock that one
 * check has renewed could count as too old again at the next check.
 */
const TURN_SLACK = 1.02;

/** The members of a profile that {@link Autosave} uses. */
export interface AutosaveTarget extends ExtraSaved {
	/** `lastWritten` is when the profile's last successful write was acknowledged, on the platform's clock. */
	readonly sequence: { readonly lastWritten: number };
	readonly queue: Pick<WriteQueue, "keepUp" | "isWorking">;
	/**
	 * Returns true if the write-ahead log has the profile's changes, so that saves can be less frequent. Absent for
	 * profiles that have no log.
	 */
	isCovered?(): boolean;
	isDirty(): boolean;
	/** Returns true if some changes cannot be saved yet, because they wait for a trade or transaction to be stored. */
	isHeldBack?(): boolean;
	/** Returns false if a save would use the key's write quota that the release needs. Absent without a lock. */
	hasSpareQuota?(): boolean;
}

/** The settings of an {@link Autosave}. */
export interface AutosaveOptions {
	readonly name: string;
	/** Seconds between the saves of a profile with unsaved changes. */
	readonly periodSeconds: number;
	/**
	 * Each profile's lock is checked at this interval, and renewed if it is older than that. So a lock never gets much
	 * older than twice this. Infinite for profiles without a lock.
	 */
	readonly renewSeconds: number;
	/**
	 * A profile whose changes are in the write-ahead log needs fewer saves. It is saved only once its last write is
	 * this many seconds old.
	 */
	readonly coveredSeconds?: number;
	/** Replaces the word `autosave` in the name of the scheduler job. */
	readonly what?: string;
}

/**
 * Saves changed profiles periodically, and renews the locks of unchanged ones. Each profile has its own offset in the
 * period.
 *
 * Invariant: it only starts saves and never waits for one, so a save that hangs or fails delays no other.
 */
export class Autosave {
	/** If true, a changed profile requests an extra save in each period that `coveredSeconds` would skip. */
	public makesExtraSaves = false;
	private readonly turns = new Map<AutosaveTarget, Turn>();
	/** The profiles by the second in which each is due next, so that a tick need not check hundreds of them. */
	private readonly due = new Map<number, Array<Turn>>();
	/** The earliest second in `due` that may still have entries. */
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

	/** Schedules the autosave job on `scheduler`. The job runs only while there are profiles. */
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

	public add(profile: AutosaveTarget): void {
		if (this.job === undefined && this.scheduler !== undefined) this.start(this.scheduler);
		this.count += 1;
		// Each profile's offset in the save period is relative to the clock, not to its player's join. Otherwise
		// players who join at a steady pace could all be saved in the same second.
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

	public remove(profile: AutosaveTarget): void {
		const turn = this.turns.get(profile);
		this.turns.delete(profile);
		// A planned turn would keep the profile in memory until it is due, or for good if the server empties first.
		if (turn !== undefined) this.unplan(turn);
		extraSavesOf(this.platform).cancel(profile);
	}

	private start(scheduler: SchedulerLike): void {
		const { name, what = "autosave" } = this.options;
		this.job = scheduler.schedule({ name: `Baton ${what} of ${name}`, periodSeconds: TICK_SECONDS }, () =>
			this.tick(),
		);
	}

	private plan(turn: Turn): void {
		const second = secondOf(turn);
		const others = this.due.get(second);
		if (others !== undefined) others.push(turn);
		else this.due.set(second, [turn]);
	}

	private unplan(turn: Turn): void {
		const others = this.due.get(secondOf(turn))?.filter((other) => other !== turn) ?? [];
		if (others.isEmpty()) this.due.delete(secondOf(turn));
		else this.due.set(secondOf(turn), others);
	}

	private tick(): void {
		if (this.turns.isEmpty()) {
			// Cancel the autosave job here, and not as soon as the last profile is removed. If every short visit
			// restarted the job's timer, the job might never run.
			this.job?.cancel();
			this.job = undefined;
		}
		const now = this.platform.clock();
		const first = this.second;
		this.second = math.floor(now);
		// Plan all turns before any save starts, since a save can run the game's code and hit a script timeout.
		const saves = new Array<() => void>();
		for (let second = first; second <= this.second; second++) {
			const turns = this.due.get(second);
			this.due.delete(second);
			for (const turn of turns ?? []) {
				if (now >= math.min(turn.saveAt, turn.renewAt, turn.owedAt) && this.take(turn, now))
					saves.push(() => turn.profile.queue.keepUp());
				this.plan(turn);
			}
		}
		runSteps(this.platform, saves);
		extraSavesOf(this.platform).start();
	}

	/** Advances a turn that is due. Returns true if its profile needs a save or a lock renewal. */
	private take(turn: Turn, now: number): boolean {
		const { periodSeconds, renewSeconds, coveredSeconds } = this.options;
		const { profile, phase } = turn;
		const isSaveDue = now >= turn.saveAt;
		const isRenewalDue = now >= turn.renewAt;
		const isOwed = now >= turn.owedAt;
		turn.owedAt = math.huge;
		if (isSaveDue) turn.saveAt = this.nextAt(phase, periodSeconds);
		if (isRenewalDue) turn.renewAt = this.nextAt(phase, renewSeconds);
		const age = now - profile.sequence.lastWritten;
		if (coveredSeconds !== undefined && profile.isCovered?.() === true && age < coveredSeconds) {
			if (isSaveDue && this.makesExtraSaves && profile.isDirty()) extraSavesOf(this.platform).request(profile);
			return false;
		}
		const isHeldBack = (isSaveDue || isOwed) && profile.isHeldBack?.() === true;
		const isWanted = (isSaveDue || (isOwed && !isHeldBack)) && profile.isDirty();
		const lacksQuota = isWanted && profile.hasSpareQuota?.() === false;
		if (isHeldBack || lacksQuota) turn.owedAt = now + TICK_SECONDS;
		// A lock needs no separate renewal while a write is running or being retried, because that write renews it.
		const isAged = age > renewSeconds * TURN_SLACK && !profile.queue.isWorking();
		return (isWanted && !lacksQuota) || (isRenewalDue && isAged);
	}

	/**
	 * Returns the next time with offset `phase` in a period of `seconds`, on the platform's clock. It is always in the
	 * future.
	 */
	private nextAt(phase: number, seconds: number): number {
		const now = this.platform.clock();
		return now + seconds - ((now - phase * seconds) % seconds);
	}
}

/** Returns the second in which a turn is due next. */
function secondOf({ saveAt, renewAt, owedAt }: Turn): number {
	return math.floor(math.min(saveAt, renewAt, owedAt));
}

/** One profile's next save and renewal, on the platform's clock. */
interface Turn {
	readonly profile: AutosaveTarget;
	/** The profile's offset in each period, from 0 to 1. */
	readonly phase: number;
	saveAt: number;
	renewAt: number;
	/**
	 * When to try again, because a running trade or transaction kept some changes out of the last save, or the key's
	 * quota was short. Infinite otherwise.
	 */
	owedAt: number;
}
