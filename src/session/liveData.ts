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
	/** As `Backlogged.reportPass`. */
	readonly onPassed: () => void;
	/** As `Backlogged.isScanned`, `willMarkers` and `touchWill`. */
	readonly isScanned?: () => boolean;
	readonly willMarkers?: () => object | undefined;
	readonly onWill?: () => void;
	/** Writes may have newer data from now on than a will of its last commit. Must run no code of the game. */
	readonly onPastWill?: () => void;
	/** As `CommitView.reportStuck`. */
	readonly onStuck: (cause: BatonError) => void;
}

/** One profile's part of the will. */
export interface Bequest {
	readonly data: object;
	/** What its commit may write to the record. */
	readonly bases: ReadonlyArray<object>;
	/** How many profiles the will has. */
	readonly of: number;
	readonly ids?: ReadonlyArray<string>;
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
	/** Whether it has left a commit, and its stable data are still those of then. */
	private hasJustLeft = false;
	/** Whether a will of its last commit has had other data of it than the outcome. */
	private hasWilledEdits = false;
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
		this.hasJustLeft = true;
		this.backlog.leave(this);
	}

	/** Whether another server may store changes that are not stable here. */
	public isWilled(): boolean {
		return this.commit !== undefined && (this.commit.isWilled || this.hasWilledEdits);
	}

	/** Its part of the will, if there is one, which others may store from then on. Does not yield. */
	public bequeath(): Bequest | undefined {
		const { commit, backlog } = this;
		if (commit?.stage !== "passed") return undefined;
		const of = backlog.willSize();
		if (of === 0) {
			// The guarantee stops holding once a will is taken back, or can no longer be made.
			if (commit.wasFit) this.reportPass();
			return undefined;
		}
		const { before, base } = this.marks!;
		commit.noteWill();
		const { data } = backlog.parkedOf(this) ?? base;
		this.hasWilledEdits ||= data !== base.data;
		return {
			data,
			bases: [before.data, base.data],
			of,
			ids: commit.idsOf(this),
		};
	}

	// See `CommitView` and `Backlogged`.

	public show(commit: Commit, outcome: object): void {
		const before: Snapshot<D> = { data: this.latest, version: this.version };
		const base = outcome === before.data ? before : { data: outcome as D, version: before.version + 1 };
		this.passWill();
		this.hasWilledEdits = false;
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
		// Tables that a game changes in place count as edited also if they are not (rule E12).
		if (hasNewData || this.hasWilledEdits) this.passWill();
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

	public reportPass(): void {
		if (this.commit !== undefined) this.commit.wasFit ||= this.backlog.willSize() > 0;
		this.listener.onPassed();
	}

	public isScanned(): boolean {
		return this.listener.isScanned?.() === true;
	}

	public willMarkers(): object | undefined {
		return this.listener.willMarkers?.();
	}

	public touchWill(): void {
		this.listener.onWill?.();
	}

	public reportStuck(cause: BatonError): void {
		this.listener.onStuck(cause);
	}

	/** No sooner: a write that ends the will would end it for its partners, whose edits may be nowhere else (rule E17). */
	private passWill(): void {
		if (this.hasJustLeft) this.listener.onPastWill?.();
		this.hasJustLeft = false;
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
