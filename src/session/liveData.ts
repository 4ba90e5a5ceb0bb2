import { BatonError } from "../errors";
import { Platform } from "../platform/platform";
import { Waiter } from "../util/waiter";
import { Backlog, Backlogged, backlogOf, Snapshot } from "./backlog";
import { Commit, CommitView } from "./commit";

/** The callbacks from {@link LiveData} to its session. None yields. */
export interface LiveListener<D> {
	/** The game sees `data` from now on. Must not run game code. */
	readonly onLive: (data: D) => void;
	/** More changes are stable. `wasDelayed` means they waited for a commit. Must not run game code. */
	readonly onStable: (hasNewData: boolean, wasDelayed: boolean) => void;
	/** All profiles that change together have changed, so handlers may run and writes may start. */
	readonly onAnnounce: () => void;
	/** Edits on top of a commit were dropped, because that commit was undone or could not finish. */
	readonly onDropped: () => void;
	/** The session is about to show the outcome of `commit`. Must not run game code. */
	readonly onCommitBegan: (commit: Commit) => void;
	/** See `Backlogged.reportLate`. */
	readonly onCommitLate: () => void;
	/** The session has left its commit. Must not run game code. */
	readonly onCommitEnded: () => void;
	/** See `Backlogged.isScanned`. */
	readonly isScanned?: () => boolean;
	/** See `CommitView.reportStuck`. */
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
export class LiveData<D extends object> implements Backlogged, CommitView {
	public latest: D;
	public stable: D;
	/** The number of changes in `latest`, and in `stable`. */
	public version = 0;
	public stableVersion = 0;
	public commit?: Commit;
	/**
	 * Set during a commit: the data before it, and the `base` of later edits, which is the outcome unless it was
	 * undone.
	 */
	private savepoint?: { readonly before: Snapshot<D>; readonly base: Snapshot<D> };
	private hasUntoldDrop = false;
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

	/** Applies an edit or a message. Does not yield. */
	public change(data: D): void {
		const change: Snapshot<D> = { data, version: this.version + 1 };
		this.setLatest(change);
		if (this.backlog.isIdle()) this.stabilize(change, false);
		else this.backlog.add(this, change);
		this.backlog.announce(this);
	}

	public isStable(): boolean {
		return this.version === this.stableVersion;
	}

	/** Returns true if edits or messages are not stable yet. A commit's outcome does not count. */
	public hasUnstableEdits(): boolean {
		return this.hasEditsOnTop() || (this.savepoint?.before ?? this).version > this.stableVersion;
	}

	/**
	 * Yields until the changes so far are stable or rolled back. Returns the error of {@link dismiss} if that comes
	 * first.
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

	/** Makes a commit's stored outcome stable. The session may have left that commit already. Does not yield. */
	public settle(data: D): void {
		const stored: Snapshot<D> = { data, version: (this.savepoint?.base ?? this).version };
		if (this.savepoint === undefined) this.setLatest(stored);
		this.stabilize(stored, false);
		this.announce();
	}

	/**
	 * Ends the session's part in its commit. Edits on top are kept if their base is stored and the session `canSave`
	 * them, and are rolled back otherwise. Runs no game code, so call {@link announce} afterwards.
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
	 * Returns the data before the session's late commit, and after it. `latest` includes the edits on top, up to the moment
	 * that the other sessions' stable data has reached.
	 */
	public lateVersions(): { readonly before: object; readonly outcome: object; readonly latest: object } {
		const { before, base } = this.savepoint!;
		return { before: before.data, outcome: base.data, latest: (this.backlog.parkedOf(this) ?? base).data };
	}

	// `CommitView` and `Backlogged` document the following methods.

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
		// If the commit only read this participant, its edits do not depend on the outcome and can stay.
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
		this.backlog.discard(this, to.version);
		this.setLatest(to);
	}

	private setLatest({ data, version }: Snapshot<D>): void {
		const isNew = data !== this.latest;
		this.latest = data;
		this.version = version;
		if (isNew) this.listener.onLive(data);
	}
}
