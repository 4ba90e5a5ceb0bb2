import { Platform } from "../../platform/platform";
import { perPlatform } from "../../util/perPlatform";
import { ConditionVariable } from "../../util/threads/conditionVariable";
import { deferWithFallback } from "../../util/threads/defer";
import { runRestartable } from "../../util/threads/restartable";
import { COMMIT, USUAL_SECONDS } from "../../util/timing";
import { Waiter } from "../../util/waiter";
import { RedoTracker, redoTrackerOf } from "../redo/tracker";
import { CommitRate, commitRateOf } from "./commitRate";

/** From this many queued rounds of commits on, a further one could become late although the DataStore is healthy. */
const LONG_QUEUE = 2;

/** A profile's data after `version` changes. */
export interface Snapshot<D extends object = object> {
	readonly data: D;
	readonly version: number;
}

/** A trade, transaction or purchase, as an item in the {@link Backlog} queue. */
export interface QueuedCommit {
	/**
	 * `queued`: the commit waits for earlier changes to leave the queue. `writing`: it is being stored. `late`: it is
	 * being stored, but delays only the changes of its own participants (rule E7).
	 */
	stage: "queued" | "writing" | "late";
	readonly isPurchase: boolean;
	isStuck(): boolean;
	/** Returns true if a redo record could protect the participants' edits once the commit is `late`. */
	isRedoable(): boolean;
}

/** Purchases have no backpressure, so calls that waited for them could starve. */
const isPaced = (commit: QueuedCommit): boolean => !commit.isPurchase;

/** The interface through which the backlog controls one session's data. No method yields. */
export interface BacklogMember {
	/**
	 * Called when `change` leaves the queue, so that the log and saves may store it. `wasDelayed` means it had to wait
	 * for a commit. Must not run game code.
	 */
	stabilize(change: Snapshot, wasDelayed: boolean): void;
	/**
	 * Fires the game's handlers and wakes waiting saves. Called once `stabilize` has run for all profiles that changed
	 * together.
	 */
	announce(): void;
	/** Called on one participant once its commit has become `late`. */
	reportLate(): void;
	/**
	 * Returns true for a session of the ProfileStore or ProfileService drop-in, whose changes are found by scanning its
	 * tables.
	 */
	isScanned(): boolean;
}

/** Finds the changes that a game has made in place to the tables of drop-in profiles. */
export interface ChangeScanner {
	/** Scans all profiles in this frame. Does not yield. */
	runNow(): void;
	/** Yields until the periodic scan has found all changes that were made before this call. */
	awaitScan(): void;
}

/**
 * Changes that leave the queue together. A batch keeps only the latest change of each profile, so it does not grow over
 * time.
 */
interface Batch {
	readonly since: number;
	/** The keys of `changes` in insertion order. The map's own order would differ between runs. */
	readonly profiles: Array<BacklogMember>;
	readonly changes: Map<BacklogMember, Snapshot>;
	wasDelayed: boolean;
	/**
	 * True if the batch holds one change that waited in `Backlog.parked` until its commit ended. Other profiles'
	 * changes from the same moment may already be stored, so no later change may join this batch and delay it further.
	 */
	readonly wasParked: boolean;
}

/**
 * Queues a server's changes and commits in order while a commit is being stored. The game already sees all of them. A
 * change is *stable* once it leaves the queue, and only stable data reaches the log and saves.
 *
 * Invariants (rules E3 and E4): a change becomes stable only after the commits before it, since it may depend on their
 * outcome. The changes of a batch become stable together, since any two may be the halves of a transfer. After 5 s only
 * a commit's own participants keep waiting (rule E7).
 */
export class Backlog {
	public scanner?: ChangeScanner;
	/**
	 * True if the drop-in profiles must be scanned before the queue advances. A queued change may be half of a transfer
	 * between two profiles, whose other half only a scan can find.
	 */
	private owesScan = false;
	private readonly items = new Array<Batch | QueuedCommit>();
	/** The commit that each participant is in. */
	private readonly commits = new Map<BacklogMember, QueuedCommit>();
	/**
	 * The latest change of each participant in a `late` commit. It waits here until that commit ends, so that it does
	 * not block the queue.
	 */
	private readonly parked = new Map<BacklogMember, Snapshot>();
	private readonly turns: ConditionVariable;
	/** The batch that is waiting for a commit. A timer lets it leave the queue once that is late (rule E7). */
	private timed?: Batch;
	/**
	 * The last item, if it is a batch of this frame with only edits that commits made to their own participants in
	 * {@link announceOutcome}. Those cannot be half of a transfer with another profile, so a new commit goes before
	 * them, and the commits of one frame are stored in parallel (rule E5).
	 */
	private ownEdits?: Batch;
	/** The commit whose participants' edits may now go into `ownEdits`. */
	private announcing?: QueuedCommit;
	private isStartingGroup = false;
	private drainAt = math.huge;
	/** The number of edits whose `onChanged` handlers are running. */
	private telling = 0;

	public constructor(
		private readonly platform: Pick<Platform, "task" | "clock">,
		private readonly redo: Pick<RedoTracker, "touch" | "couldRedo" | "couldRedoAll" | "isLogSlow" | "logPeriod">,
		private readonly pace: Pick<CommitRate, "isExceeded">,
	) {
		this.turns = new ConditionVariable(platform);
	}

	/**
	 * Returns true if nothing is queued and no commit is running, so that a new change may be stored without waiting.
	 */
	public isIdle(): boolean {
		return this.items.isEmpty() && this.commits.isEmpty();
	}

	/** Returns true if a commit is being retried beyond its usual time limit, because later edits depend on it. */
	public isStuck(): boolean {
		for (const [, commit] of this.commits) if (commit.isStuck()) return true;
		return false;
	}

	/**
	 * Returns the latest change that was set aside because the profile's commit is `late`, if any. It is from the same
	 * moment as the data that other profiles may store.
	 */
	public parkedOf(profile: BacklogMember): Snapshot | undefined {
		return this.parked.get(profile);
	}

	/** Returns true if a commit that begins now would have to wait for an earlier one. */
	public isBlocked(): boolean {
		return this.items.some((item) => "stage" in item || !this.blockersOf(item).isEmpty());
	}

	/** Returns true if a trade or transaction is waiting for an earlier commit. */
	public hasQueued(): boolean {
		return this.countRounds(isPaced) > 0;
	}

	/** Returns true if a longer queue would exceed the quota, or could make a commit late without a redo record. */
	public isFull(): boolean {
		return this.pace.isExceeded() || this.isAtRisk(this.countRounds(isPaced));
	}

	/** Returns true if a queued trade or transaction has a dependent edit, so that a new commit would wait for it too. */
	public hasEditOfQueued(): boolean {
		const queued = new Set<QueuedCommit | undefined>();
		for (const item of this.items) {
			if ("stage" in item) {
				if (isPaced(item)) queued.add(item);
			} else if (item !== this.ownEdits && item.profiles.some((each) => queued.has(this.commits.get(each))))
				return true;
		}
		return false;
	}

	/** Runs `start`, which begins the commits of calls that have been waiting (rule E27). Does not yield. */
	public startGroup(start: () => void): void {
		this.isStartingGroup = true;
		start();
		this.endGroup();
	}

	/** Also call this if a script timeout has interrupted {@link startGroup}. */
	public endGroup(): void {
		this.isStartingGroup = false;
		this.announcing = undefined;
		this.ownEdits = undefined;
	}

	/**
	 * Runs the two steps that may edit the participants of a commit that has just begun. Any commit may overtake the
	 * empty edits of drop-in profiles. Only the rest of a group may overtake the edits of listeners, because a call that
	 * is made after those edits may depend on them. Does not yield.
	 */
	public announceOutcome(commit: QueuedCommit, fireListeners: () => void, addEmptyEdits?: () => void): void {
		this.announcing = this.isStartingGroup ? commit : undefined;
		fireListeners();
		this.announcing = commit;
		addEmptyEdits?.();
		this.announcing = undefined;
	}

	/** Queues a change. Does not yield. */
	public add(profile: BacklogMember, change: Snapshot): void {
		const isOwn = this.announcing !== undefined && this.commits.get(profile) === this.announcing;
		if (!isOwn) this.ownEdits = undefined;
		this.owesScan ||= this.scanner !== undefined && !profile.isScanned();
		const last = this.items[this.items.size() - 1] as Batch | QueuedCommit | undefined;
		if (last === undefined || "stage" in last || last.wasParked) {
			const batch = this.batchOf(profile, change, false);
			this.items.push(batch);
			if (isOwn) this.ownEdits = batch;
			// If the flush must scan the drop-in profiles during a commit, delay it by half a second. A scan in every
			// frame would cost too much.
			return this.planDrain(this.owesScan && !this.commits.isEmpty() ? USUAL_SECONDS : 0);
		}
		if (!last.changes.has(profile)) last.profiles.push(profile);
		last.changes.set(profile, change);
	}

	/** Fires the profile's change handlers for an edit. Does not yield. */
	public announce(profile: BacklogMember): void {
		this.telling += 1;
		profile.announce();
		this.telling -= 1;
	}

	/**
	 * If called from an edit's `onChanged` handler, yields until the editing thread has yielded. That thread may be
	 * between the two halves of a transfer, and a write must not store only one. Returns true if it yielded.
	 */
	public awaitEditor(): boolean {
		if (this.telling === 0) return false;
		const over = new Waiter<true>(this.platform);
		deferWithFallback(this.platform.task, () => over.resolve(true));
		over.wait();
		// No handler is running now, but one that had a script timeout is still counted.
		this.telling = 0;
		return true;
	}

	/**
	 * Adds the profile to `commit`, so that the profile's later changes are not stored before that commit is. Does not
	 * yield.
	 */
	public join(profile: BacklogMember, commit: QueuedCommit): void {
		// A commit that a listener starts may depend on that listener's edits.
		if (this.announcing !== undefined) this.ownEdits = undefined;
		const { items, ownEdits } = this;
		this.commits.set(profile, commit);
		if (items.includes(commit)) return;
		commit.stage = "queued";
		if (ownEdits !== undefined && items[items.size() - 1] === ownEdits) items.insert(items.size() - 1, commit);
		else items.push(commit);
	}

	/**
	 * Removes the profile from its commit, and lets the changes that waited for that commit leave the queue. Does not
	 * yield.
	 */
	public leave(profile: BacklogMember): void {
		const parked = this.parked.get(profile);
		this.ownEdits = undefined;
		this.commits.delete(profile);
		this.parked.delete(profile);
		if (parked !== undefined) this.items.unshift(this.batchOf(profile, parked, true));
		this.planDrain();
	}

	/** Drops the profile's queued changes after `version`, for a rollback. Does not yield. */
	public discard(profile: BacklogMember, version: number): void {
		this.parked.delete(profile);
		for (const item of this.items) {
			if ("stage" in item || (item.changes.get(profile)?.version ?? 0) <= version) continue;
			item.changes.delete(profile);
			item.profiles.remove(item.profiles.indexOf(profile));
		}
		this.planDrain();
	}

	/** Yields until all changes that were made before `commit` have left the queue. */
	public awaitTurn(commit: QueuedCommit): void {
		this.turns.until(() => commit.stage !== "queued");
	}

	/**
	 * Scans the tables of all drop-in profiles now, so that their changes join the same batch as other profiles'
	 * changes from this moment (rule E23).
	 */
	public scan(): void {
		this.scanner?.runNow();
		this.owesScan = false;
	}

	/**
	 * Scans the drop-in profiles if `owesScan` is set, then calls {@link drain}. Call this only while no game code is
	 * running. Does not yield.
	 */
	public flush(force = false): void {
		this.ownEdits = undefined;
		// The scan can fire `OnSave`. After a script timeout there, nothing else would drain the queue.
		let tries = 0;
		runRestartable(this.platform.task, () => {
			tries += 1;
			if (this.owesScan) this.scan();
			// By a second try, the commit that `force` was meant for may have ended.
			if (!this.items.isEmpty()) this.drain(force && tries === 1);
		});
	}

	/**
	 * Yields until every change so far has left the queue, or was set aside to wait for a late commit. That takes at
	 * most the time of rule E7, usually 7 s, plus one scan of the drop-in tables.
	 */
	public awaitEarlier(): void {
		this.awaitEditor();
		this.scanner?.awaitScan();
		const last = this.items[this.items.size() - 1];
		if (last !== undefined) this.turns.until(() => !this.items.includes(last));
	}

	/**
	 * Removes changes from the queue in order, so that they may be stored. Stops at a batch that changes a participant
	 * of a running commit. With `force`, or if {@link skipsEarly} says so, it instead marks that commit `late`, moves
	 * the participants' changes to `parked`, and continues. Does not yield.
	 */
	public drain(force = false): void {
		const { items, commits } = this;
		const late = new Array<BacklogMember>();
		const stabilized = new Array<BacklogMember>();
		let hasParked = false;
		for (; !items.isEmpty(); items.shift()) {
			const [head] = items;
			if ("stage" in head) {
				head.stage = "writing";
				continue;
			}
			const blockers = this.blockersOf(head);
			if (!blockers.isEmpty() && !force && !this.skipsEarly(blockers)) {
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
					profile.stabilize(change, head.wasDelayed);
					stabilized.push(profile);
				}
			}
		}
		if (hasParked) this.redo.touch();
		// Notify only after the loop, since these calls can start saves or run game code.
		runRestartable(this.platform.task, () => {
			while (!late.isEmpty()) late.shift()!.reportLate();
			while (!stabilized.isEmpty()) stabilized.shift()!.announce();
			this.turns.tell();
		});
	}

	/** Counts the queued rounds that have a matching commit. Commits with no change between them form one round. */
	private countRounds(matches: (commit: QueuedCommit) => boolean = () => true): number {
		let [rounds, isCounted] = [0, false];
		for (const item of this.items) {
			if (!("stage" in item)) isCounted = false;
			else if (!isCounted && matches(item)) [rounds, isCounted] = [rounds + 1, true];
		}
		return rounds;
	}

	/** Returns true if one more round behind the queued `rounds` could become late without a redo record. */
	private isAtRisk(rounds: number): boolean {
		if (rounds >= LONG_QUEUE) return !this.redo.couldRedoAll();
		// With the log in the DataStore, only two rounds fit into the 7 s of rule E7.
		return this.redo.isLogSlow() && this.countRounds((commit) => !commit.isRedoable()) > 0;
	}

	/**
	 * Returns true if the commits of `blockers` should become late now to shorten the queue, which needs a redo record
	 * for them (rule E7). Otherwise the whole queue could become late after 5 s, including a commit that rules out that
	 * record, and a crowd's first calls would delay everybody for that long.
	 */
	private skipsEarly(blockers: ReadonlyArray<BacklogMember>): boolean {
		const { pace, redo, commits } = this;
		const rounds = this.countRounds();
		const isTooLong = (rounds >= LONG_QUEUE && pace.isExceeded()) || this.isAtRisk(rounds);
		return isTooLong && redo.couldRedo(blockers.map((profile) => commits.get(profile)!));
	}

	private blockersOf({ profiles }: Batch): Array<BacklogMember> {
		return profiles.filter((profile) => this.commits.get(profile)?.stage === "writing");
	}

	private batchOf(profile: BacklogMember, change: Snapshot, wasParked: boolean): Batch {
		return {
			since: this.platform.clock(),
			profiles: [profile],
			changes: new Map([[profile, change]]),
			wasDelayed: wasParked,
			wasParked,
		};
	}

	private hold(batch: Batch): void {
		if (this.timed === batch) return;
		this.timed = batch;
		batch.wasDelayed = true;
		const { clock, task: taskLibrary } = this.platform;
		const [queuedSeconds, firstPeriod] = [clock() - batch.since, this.redo.logPeriod()];
		taskLibrary.delay(batch.since + COMMIT.hold - clock(), () => {
			// Two healthy commits in a row can take over 5 s. Without a redo record, a crash could then split a transfer,
			// so do not count the time behind the first, nor the time that each must wait for a paced log.
			if (this.items[0] === batch && [...this.commits].some(([, commit]) => !commit.isRedoable())) {
				const period = math.max(firstPeriod, this.redo.logPeriod());
				const uncounted = period + math.min(queuedSeconds, COMMIT.queuedHold - COMMIT.hold + period);
				taskLibrary.wait(batch.since + COMMIT.hold + uncounted - clock());
			}
			if (this.timed === batch) this.timed = undefined;
			// The commit that blocks `batch` may have ended in this frame, so try a normal flush before one that marks
			// the commit `late`.
			this.flush();
			if (this.items[0] === batch) this.flush(true);
		});
	}

	/**
	 * Schedules {@link flush}. It cannot run at once, since the caller may have edited only the first of a transfer's
	 * two profiles. It uses `task.delay`, since Roblox limits how deeply `task.defer` can nest.
	 */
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

/** Returns the server's only backlog. */
export const backlogOf = perPlatform(
	(platform) => new Backlog(platform, redoTrackerOf(platform), commitRateOf(platform)),
);
