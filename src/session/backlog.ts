import { Platform } from "../platform/platform";
import { Changes } from "../util/changes";
import { perPlatform } from "../util/perPlatform";
import { COMMIT, USUAL_SECONDS } from "../util/timing";
import { Waiter } from "../util/waiter";
import { redoTrackerOf } from "./redo/tracker";

/** A profile's data after so many changes. */
export interface Snapshot<D extends object = object> {
	readonly data: D;
	readonly version: number;
}

/** A commit's place in the backlog. */
export interface QueuedCommit {
	/** `queued` behind changes that are not stable; `writing`; or `passed`: only its participants still wait for it. */
	stage: "queued" | "writing" | "late";
	isStuck(): boolean;
}

/** A session's data, as the backlog sees them. Nothing here yields. */
export interface Backlogged {
	/** Tails and saves may have this change now. `isLate`: it has waited for a commit. Must run no code of the game. */
	stabilize(change: Snapshot, isLate: boolean): void;
	/** Wakes whoever waits for stable data, once all profiles of a batch have theirs. */
	announce(): void;
	/** Other profiles' changes no longer wait for its commit. */
	reportLate(): void;
	/** Whether its changes come from scans. */
	isScanned(): boolean;
}

/** Finds the changes of stores whose games change their tables in place. */
export interface ChangeScanner {
	/** Does not yield. */
	runNow(): void;
	/** The same at its own pace. Yields. */
	awaitScan(): void;
}

/** Changes that become stable at one instant. It holds only the last one of each profile, so it does not grow with time. */
interface Batch {
	readonly since: number;
	/** Beside the map, whose order would differ from run to run. */
	readonly profiles: Array<Backlogged>;
	readonly changes: Map<Backlogged, Snapshot>;
	isLate: boolean;
	/** Its other halves are stable and its will is over, so no later change may join it and hold it up. */
	readonly wasParked: boolean;
}

/**
 * What the game sees already and storage may not have yet: a server's changes and commits, in their order. An edit may
 * rest on a commit's outcome, and may be one half of a gift to anybody. So it waits here with all changes around it.
 */
export class Backlog {
	public scanner?: ChangeScanner;
	/** Whether a queued change may have its other half in tables that are not scanned yet. */
	private owesScan = false;
	private readonly items = new Array<Batch | QueuedCommit>();
	/** The commit of each participant. */
	private readonly commits = new Map<Backlogged, QueuedCommit>();
	/** The last change of each participant whose commit was passed. */
	private readonly parked = new Map<Backlogged, Snapshot>();
	private readonly turns: Changes;
	/** The batch whose time limit is running. */
	private timed?: Batch;
	private drainAt = math.huge;
	/** How many edits are telling their handlers just now. */
	private telling = 0;

	/** @param onParked Called when a participant of a late commit has a newer change. Must not run game code. */
	public constructor(
		private readonly platform: Pick<Platform, "task" | "clock">,
		private readonly onParked: () => void,
	) {
		this.turns = new Changes(platform);
	}

	/** Whether a change is stable as soon as it is made. */
	public isIdle(): boolean {
		return this.items.isEmpty() && this.commits.isEmpty();
	}

	/** Whether a commit is being retried beyond its time limit. */
	public isStuck(): boolean {
		for (const [, commit] of this.commits) if (commit.isStuck()) return true;
		return false;
	}

	/** The last change of a participant that is of one instant with the stable data of all others. */
	public parkedOf(profile: Backlogged): Snapshot | undefined {
		return this.parked.get(profile);
	}

	/** Whether a commit that begins now would have to wait for its turn. */
	public isBlocked(): boolean {
		return this.items.some((item) => "stage" in item || !this.blockersOf(item).isEmpty());
	}

	/** Queues a change. Does not yield. */
	public add(profile: Backlogged, change: Snapshot): void {
		this.owesScan ||= this.scanner !== undefined && !profile.isScanned();
		const last = this.items[this.items.size() - 1] as Batch | QueuedCommit | undefined;
		if (last === undefined || "stage" in last || last.wasParked) {
			this.items.push(this.batchOf(profile, change, false));
			// A scan in every frame would cost too much.
			return this.planDrain(this.owesScan && !this.commits.isEmpty() ? USUAL_SECONDS : 0);
		}
		if (!last.changes.has(profile)) last.profiles.push(profile);
		last.changes.set(profile, change);
	}

	/** Tells the game of an edit. Does not yield. */
	public announce(profile: Backlogged): void {
		this.telling += 1;
		profile.announce();
		this.telling -= 1;
	}

	/**
	 * In an edit's handler, yields until the editing thread has yielded: it may be between the halves of a gift, which a
	 * write must not part. Returns whether it has waited.
	 */
	public awaitEditor(): boolean {
		if (this.telling === 0) return false;
		const over = new Waiter<true>(this.platform);
		this.platform.task.defer(() => over.resolve(true));
		return over.wait()!;
	}

	/** The profile's changes from now on depend on `commit`. Does not yield. */
	public join(profile: Backlogged, commit: QueuedCommit): void {
		this.commits.set(profile, commit);
		if (this.items[this.items.size() - 1] === commit) return;
		commit.stage = "queued";
		this.items.push(commit);
	}

	/** The profile's commit is over for it. Does not yield. */
	public leave(profile: Backlogged): void {
		const parked = this.parked.get(profile);
		this.commits.delete(profile);
		this.parked.delete(profile);
		if (parked !== undefined) this.items.unshift(this.batchOf(profile, parked, true));
		this.planDrain();
	}

	/** Forgets the profile's changes after `version`. Does not yield. */
	public discard(profile: Backlogged, version: number): void {
		this.parked.delete(profile);
		for (const item of this.items) {
			if ("stage" in item || (item.changes.get(profile)?.version ?? 0) <= version) continue;
			item.changes.delete(profile);
			item.profiles.remove(item.profiles.indexOf(profile));
		}
		this.planDrain();
	}

	/** Yields until all changes before the commit are stable. */
	public awaitTurn(commit: QueuedCommit): void {
		this.turns.until(() => commit.stage !== "queued");
	}

	/** Has the scanned stores hand their changes over, so that they stay with those of the same instant (rule E23). */
	public scan(): void {
		this.scanner?.runNow();
		this.owesScan = false;
	}

	/** As {@link drain}, between the game's threads. Does not yield. */
	public flush(passes = false): void {
		if (this.owesScan) this.scan();
		if (!this.items.isEmpty()) this.drain(passes);
	}

	/** Yields until every change so far is stable, or waits only for a passed commit: 5 s and a scan at most. */
	public awaitEarlier(): void {
		this.awaitEditor();
		this.scanner?.awaitScan();
		const last = this.items[this.items.size() - 1];
		if (last !== undefined) this.turns.until(() => !this.items.includes(last));
	}

	/** Makes stable what no commit holds back; with `passes`, all but the participants' own changes. Does not yield. */
	public drain(passes = false): void {
		const { items, commits } = this;
		const late = new Array<Backlogged>();
		const stabilized = new Array<Backlogged>();
		let hasParked = false;
		for (; !items.isEmpty(); items.shift()) {
			const [head] = items;
			if ("stage" in head) {
				head.stage = "writing";
				continue;
			}
			const blockers = this.blockersOf(head);
			if (!blockers.isEmpty() && !passes) {
				this.hold(head);
				break;
			}
			for (const profile of blockers) {
				const commit = commits.get(profile)!;
				if (commit.stage !== "late") late.push(profile);
				commit.stage = "late";
			}
			for (const profile of head.profiles) {
				const change = head.changes.get(profile)!;
				if (commits.get(profile)?.stage === "late") {
					this.parked.set(profile, change);
					hasParked = true;
				} else {
					profile.stabilize(change, head.isLate);
					stabilized.push(profile);
				}
			}
		}
		if (hasParked) this.onParked();
		// Only now: whoever is woken may save, or run code of the game.
		for (const profile of late) profile.reportLate();
		for (const profile of stabilized) profile.announce();
		this.turns.tell();
	}

	private blockersOf({ profiles }: Batch): Array<Backlogged> {
		return profiles.filter((profile) => this.commits.get(profile)?.stage === "writing");
	}

	private batchOf(profile: Backlogged, change: Snapshot, wasParked: boolean): Batch {
		return {
			since: this.platform.clock(),
			profiles: [profile],
			changes: new Map([[profile, change]]),
			isLate: wasParked,
			wasParked,
		};
	}

	private hold(batch: Batch): void {
		if (this.timed === batch) return;
		this.timed = batch;
		batch.isLate = true;
		this.platform.task.delay(batch.since + COMMIT.hold - this.platform.clock(), () => {
			if (this.timed === batch) this.timed = undefined;
			// Its commit may have ended in this very frame.
			this.flush();
			if (this.items[0] === batch) this.flush(true);
		});
	}

	/** Not at once: the calling thread may be between the halves of a gift. Not deferred: Roblox limits their nesting. */
	private planDrain(seconds = 0): void {
		const at = this.platform.clock() + seconds;
		if (this.drainAt <= at || this.items.isEmpty()) return;
		this.drainAt = at;
		this.platform.task.delay(seconds, () => {
			if (this.drainAt !== at) return;
			this.drainAt = math.huge;
			this.flush();
		});
	}
}

/** The backlog of a server. */
export const backlogOf = perPlatform((platform) => new Backlog(platform, () => redoTrackerOf(platform).touch()));
