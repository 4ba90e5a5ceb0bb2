import { BatonError } from "../errors";
import { Platform } from "../platform/platform";
import { Waiter } from "../util/waiter";
import { Backlog, Backlogged, backlogOf, Snapshot } from "./backlog";
import { Commit, CommitView } from "./commit";

/** What {@link LiveData} tell their session. Nothing here yields. */
export interface LiveListener<D> {
	/** The game sees these data from now on. Must run no code of the game. */
	readonly onLive: (data: D) => void;
	/** More changes are stable. `isLate`: they have waited for a commit. Must run no code of the game. */
	readonly onStable: (hasNewData: boolean, isLate: boolean) => void;
	/** All profiles that change together have changed, so handlers may run and writes may start. */
	readonly onAnnounce: () => void;
	/** Edits on top of a commit were dropped with it. */
	readonly onDropped: () => void;
	/** The session is about to show the outcome of `commit`. Must not run game code. */
	readonly onCommitBegan: (commit: Commit) => void;
	/** See `Backlogged.reportLate`. */
	readonly onCommitLate: () => void;
	/** The session has left its commit. Must not run game code. */
	readonly onCommitEnded: () => void;
	/** See `Backlogged.isScanned`. */
	readonly isScanned?: () => boolean;
	/** As `CommitView.reportStuck`. */
	readonly onStuck: (cause: BatonError) => void;
}

interface StableWait {
	readonly version: number;
	readonly ended: Waiter<BatonError | undefined>;
}

/**
 * A session's data in two versions: the latest, which the game sees and changes at once, and the stable ones, which
 * tails and saves may store. They differ only while changes wait in the server's backlog.
 */
export class LiveData<D extends object> implements Backlogged, CommitView {
	public latest: D;
	public stable: D;
	/** How many changes the latest data have, and how many of them the stable ones. */
	public version = 0;
	public stableVersion = 0;
	public commit?: Commit;
	/** During a commit: the data before it, and those that edits go on from, which are its outcome until an undo. */
	private marks?: { readonly before: Snapshot<D>; readonly base: Snapshot<D> };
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

	/** An edit or a message. Does not yield. */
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

	/** Whether it has changes that are not stable, other than a commit's outcome. */
	public hasUnstableEdits(): boolean {
		return this.hasEditsOnTop() || (this.marks?.before ?? this).version > this.stableVersion;
	}

	/** Yields until the changes so far are stable or rolled back. Returns the error of {@link dismiss}, if that is first. */
	public awaitStable(): BatonError | undefined {
		if (this.isStable()) return undefined;
		const ended = new Waiter<BatonError | undefined>(this.platform);
		this.waits.push({ version: this.version, ended });
		return ended.wait();
	}

	/** Ends all waits for stable data. Does not yield. */
	public dismiss(why: BatonError): void {
		const { waits } = this;
		this.waits = [];
		for (const { ended } of waits) ended.resolve(why);
	}

	/** The record has the result of a commit. The session may have left that commit already. Does not yield. */
	public settle(data: D): void {
		const stored: Snapshot<D> = { data, version: (this.marks?.base ?? this).version };
		if (this.marks === undefined) this.setLatest(stored);
		this.stabilize(stored, false);
		this.announce();
	}

	/**
	 * The commit is over for this session. Edits on top stay if their base is stored and the session `canSave` them. Runs no
	 * code of the game: call {@link announce} afterwards.
	 */
	public leaveCommit(canSave: boolean): void {
		if (this.marks === undefined) return;
		const { before, base } = this.marks;
		const kept = this.stableVersion === base.version ? base : before;
		if (kept !== base || !canSave) this.rollBack(kept);
		this.commit = undefined;
		this.marks = undefined;
		this.listener.onCommitEnded();
		this.backlog.leave(this);
	}

	/**
	 * Returns the data before the session's late commit, and after it. `latest` includes the edits on top, up to the moment
	 * that the other sessions' stable data has reached.
	 */
	public lateVersions(): { readonly before: object; readonly outcome: object; readonly latest: object } {
		const { before, base } = this.marks!;
		return { before: before.data, outcome: base.data, latest: (this.backlog.parkedOf(this) ?? base).data };
	}

	// See `CommitView` and `Backlogged`.

	public show(commit: Commit, outcome: object): void {
		const before: Snapshot<D> = { data: this.latest, version: this.version };
		const base = outcome === before.data ? before : { data: outcome as D, version: before.version + 1 };
		this.listener.onCommitBegan(commit);
		this.commit = commit;
		this.marks = { before, base };
		this.setLatest(base);
		this.backlog.join(this, commit);
	}

	public undo(): void {
		const { before, base } = this.marks!;
		// The edits of a participant that was only read do not rest on the outcome.
		if (base !== before) this.rollBack(before);
		this.marks = { before, base: before };
	}

	public hasEditsOnTop(): boolean {
		return this.marks !== undefined && this.version > this.marks.base.version;
	}

	public stabilize({ data, version }: Snapshot, isLate: boolean): void {
		const hasNewData = data !== this.stable;
		this.stable = data as D;
		this.stableVersion = version;
		this.listener.onStable(hasNewData, isLate);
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
