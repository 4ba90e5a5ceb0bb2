import { afterRollback } from "../editing/functionRun";
import { BatonError } from "../errors";
import { Platform } from "../platform/platform";
import { Waiter } from "../util/waiter";
import { Backlog, BacklogMember, backlogOf, Snapshot } from "./commits/backlog";
import { Commit, CommitView } from "./commits/commit";

/** The callbacks from {@link LiveData} to its session. None yields. */
export interface LiveListener<D> {
	/**
	 * The game sees `data` from now on. `replaced` is the previous data if this change may have to wait for a commit,
	 * since the previous data can then still be stored later. Must not run game code.
	 */
	readonly onLive: (data: D, replaced: D | undefined) => void;
	/**
	 * Called when `stable` has advanced, so that more changes may be stored. `wasDelayed` means they had to wait for a
	 * commit. Must not run game code.
	 */
	readonly onStable: (hasNewData: boolean, wasDelayed: boolean) => void;
	/**
	 * Called once a change has reached all profiles that it affects, so that the game's handlers may run and writes may
	 * start.
	 */
	readonly onAnnounce: () => void;
	/** Called when edits were discarded, because the commit that they were based on was undone or could not finish. */
	readonly onDropped: () => void;
	/** The session is about to show the outcome of `commit`. Must not run game code. */
	readonly onCommitBegan: (commit: Commit) => void;
	/** Called on one participant once its commit is late (rule E7). */
	readonly onCommitLate: () => void;
	/**
	 * The session's part in its commit is over, whether the commit was stored or rolled back. Must not run game code.
	 */
	readonly onCommitEnded: () => void;
	/** Returns true for a session of a drop-in, whose changes are found by scanning its tables. */
	readonly isScanned?: () => boolean;
	/** Called when a write of the session's commit has failed for its whole time limit, and is being retried. */
	readonly onStuck: (cause: BatonError) => void;
}

interface StableWait {
	readonly version: number;
	readonly ended: Waiter<BatonError | undefined>;
}

/**
 * Holds two versions of a session's data. The game sees and edits `latest`. The log and saves store `stable`.
 *
 * Invariant (rule E3): `stable` is an earlier or equal version of `latest`, and never depends on a commit that is not
 * stored yet. They differ only while changes wait in the `Backlog`.
 */
export class LiveData<D extends object> implements BacklogMember, CommitView {
	public latest: D;
	public stable: D;
	/** The number of changes that `latest` includes. `stableVersion` counts those of `stable`. */
	public version = 0;
	public stableVersion = 0;
	public commit?: Commit;
	/** How often a commit has been rolled back together with changes of this session. */
	public rollbacks = 0;
	/**
	 * Set during a commit. `before` is the data to restore on a rollback. `base` is the data that later edits build on:
	 * the commit's outcome, unless it was undone.
	 */
	private savepoint?: { readonly before: Snapshot<D>; readonly base: Snapshot<D> };
	private hasUntoldDrop = false;
	private isChanging = false;
	private waits: Array<StableWait> = [];
	private readonly backlog: Backlog;

	public constructor(
		private readonly platform: Platform,
		data: D,
		private readonly listener: LiveListener<D>,
	) {
		this.latest = data;
		this.stable = data;
		this.backlog = backlogOf(platform);
	}

	/** Applies an edit or a message. With `isSilent`, the caller must fire the handlers. Does not yield. */
	public change(data: D, isSilent?: boolean): void {
		const change: Snapshot<D> = { data, version: this.version + 1 };
		const isIdle = this.backlog.isIdle();
		this.isChanging = true;
		this.setLatest(change, isIdle);
		if (isIdle) this.stabilize(change, false);
		else this.backlog.add(this, change);
		this.isChanging = false;
		if (!isSilent) this.backlog.announce(this);
	}

	/** Completes a change that a script timeout has interrupted, or a save or release would wait for it forever. */
	public completeChange(): void {
		if (this.isChanging) this.change(this.latest, true);
	}

	/**
	 * Records an empty edit on top of the commit that has just begun. The game changes a drop-in profile's tables in
	 * place, so later edits cannot be ruled out, and the commit must keep retrying instead of giving up and losing them
	 * (rule E12). Does not yield.
	 */
	public assumeEdit(): void {
		this.change(this.latest);
	}

	/** Undoes an edit by applying the data from `before` it as a new change. Does not yield. */
	public revert(before: D): void {
		this.change(before, true);
		afterRollback(() => this.backlog.announce(this));
	}

	public isStable(): boolean {
		return this.version === this.stableVersion;
	}

	/**
	 * Returns true if some edits or messages still wait for a commit before they may be stored. The commit's own
	 * outcome does not count.
	 */
	public hasUnstableEdits(): boolean {
		return this.hasEditsOnTop() || (this.savepoint?.before ?? this).version > this.stableVersion;
	}

	/**
	 * Yields until the changes so far may be stored, or are rolled back. Returns an error instead if {@link dismiss} is
	 * called first.
	 */
	public awaitStable(): BatonError | undefined {
		if (this.isStable()) return undefined;
		const ended = new Waiter<BatonError | undefined>(this.platform);
		this.waits.push({ version: this.version, ended });
		return ended.wait();
	}

	/** Makes all waiting calls of {@link awaitStable} return `why`. Does not yield. */
	public dismiss(why: BatonError): void {
		const { waits } = this;
		this.waits = [];
		for (const { ended } of waits) ended.resolve(why);
	}

	/**
	 * Sets `stable` to `data`, a commit's outcome that is now stored. If the session has already left that commit, it
	 * sets `latest` too. Does not yield.
	 */
	public settle(data: D): void {
		const stored: Snapshot<D> = { data, version: (this.savepoint?.base ?? this).version };
		if (this.savepoint === undefined) this.setLatest(stored);
		this.stabilize(stored, false);
		this.announce();
	}

	/**
	 * Ends the session's part in its commit. Edits made since the commit began are kept if `canSave` is true and the
	 * data that they build on has become `stable`. Otherwise they are rolled back. Runs no game code, so call
	 * {@link announce} afterwards.
	 */
	public leaveCommit(canSave: boolean): void {
		if (this.savepoint === undefined) return;
		const { before, base } = this.savepoint;
		const kept = this.stableVersion === base.version ? base : before;
		if (kept !== base || !canSave) this.rollBack(kept);
		this.commit = undefined;
		this.savepoint = undefined;
		this.listener.onCommitEnded();
		this.backlog.leave(this);
	}

	/**
	 * For a session whose commit is late (rule E7), returns its data `before` that commit and the commit's `outcome`.
	 * `latest` is the outcome plus later edits, as of the same moment as the data that other sessions may store.
	 */
	public lateVersions(): { readonly before: object; readonly outcome: object; readonly latest: object } {
		const { before, base } = this.savepoint!;
		return { before: before.data, outcome: base.data, latest: (this.backlog.parkedOf(this) ?? base).data };
	}

	// `CommitView` and `BacklogMember` document the following methods.

	public show(commit: Commit, outcome: object): void {
		const before: Snapshot<D> = { data: this.latest, version: this.version };
		const base = outcome === before.data ? before : { data: outcome as D, version: before.version + 1 };
		this.listener.onCommitBegan(commit);
		this.commit = commit;
		this.savepoint = { before, base };
		this.setLatest(base);
		this.backlog.join(this, commit);
	}

	public undo(): void {
		const { before, base } = this.savepoint!;
		// If the commit did not change this profile's data, later edits do not depend on its outcome and can stay.
		if (base !== before) this.rollBack(before);
		this.savepoint = { before, base: before };
	}

	public hasEditsOnTop(): boolean {
		return this.savepoint !== undefined && this.version > this.savepoint.base.version;
	}

	public stabilize({ data, version }: Snapshot, wasDelayed: boolean): void {
		const hasNewData = data !== this.stable;
		this.stable = data as D;
		this.stableVersion = version;
		this.listener.onStable(hasNewData, wasDelayed);
	}

	public announce(): void {
		if (this.hasUntoldDrop) {
			this.hasUntoldDrop = false;
			this.listener.onDropped();
		}
		this.listener.onAnnounce();
		while (!this.waits.isEmpty() && (this.waits[0].version <= this.stableVersion || this.isStable())) {
			this.waits.shift()!.ended.resolve(undefined);
		}
	}

	public reportLate(): void {
		this.listener.onCommitLate();
	}

	public isScanned(): boolean {
		return this.listener.isScanned?.() === true;
	}

	public reportStuck(cause: BatonError): void {
		this.listener.onStuck(cause);
	}

	private rollBack(to: Snapshot<D>): void {
		this.hasUntoldDrop ||= this.hasEditsOnTop();
		if (to.version < this.version) this.rollbacks += 1;
		this.backlog.discard(this, to.version);
		this.setLatest(to);
	}

	private setLatest({ data, version }: Snapshot<D>, isStableAtOnce?: boolean): void {
		const replaced = this.latest;
		this.latest = data;
		this.version = version;
		if (data !== replaced) this.listener.onLive(data, isStableAtOnce ? undefined : replaced);
	}
}
