import { BatonError } from "../../errors";
import { Platform } from "../../platform/platform";
import { err, Result } from "../../result";
import { gameCallsOf } from "../../util/threads/gameCalls";
import { retried } from "../../util/threads/operation";
import { doubling } from "../../util/threads/retry";
import { COMMIT } from "../../util/timing";
import { RedoCommit, redoTrackerOf } from "../redo/tracker";
import { backlogOf, QueuedCommit } from "./backlog";
import { commitRateOf } from "./commitRate";

/**
 * The interface through which a {@link Commit} changes the data that the game sees of one profile. No method yields.
 */
export interface CommitView {
	/** The commit whose outcome this participant shows, if any. */
	readonly commit?: Commit;
	/** Makes `outcome` the data that the game sees. Must not run game code. */
	show(commit: Commit, outcome: object): void;
	/** Restores the data from before the commit. Must not run game code. */
	undo(): void;
	/** Fires the game's change handlers for what `show` or `undo` has changed. */
	announce(): void;
	/** Returns true if the game has edited the profile since it first saw the commit's outcome. */
	hasEditsOnTop(): boolean;
	/**
	 * Called when one of the commit's requests has failed for its whole time limit, and is still retried because later
	 * edits depend on the commit.
	 */
	reportStuck?(cause: BatonError): void;
}

/**
 * A trade, transaction or purchase, from the moment the game sees its outcome until that is stored or undone.
 *
 * Invariants: all participants show the outcome, or are restored, before any handler runs. Once the game has edited a
 * participant again, the commit has no time limit, since giving up would lose those edits (rule E2, rule E8).
 */
export class Commit implements QueuedCommit, RedoCommit {
	/**
	 * The commit's position in the server's queue of changes. It starts as `writing`, because a commit with only
	 * lockless profiles never enters that queue.
	 */
	public stage: QueuedCommit["stage"] = "writing";
	public isUndone = false;
	private ids = new Map<CommitView, ReadonlyArray<string> | undefined>();
	private views: ReadonlyArray<CommitView> = [];
	private isOverdue = false;

	public constructor(
		private readonly platform: Platform,
		/**
		 * True if the commit also writes a lockless key or sends a message. A redo record holds only sessions' data, so
		 * another server could not finish such a commit from the log after a crash.
		 */
		private readonly reachesOut = false,
		public readonly isPurchase = false,
	) {}

	/**
	 * Makes each participant's `profile.data` return the commit's outcome, before that is stored. Then fires their
	 * `onChanged` handlers, and calls `addEmptyEdits` for drop-in profiles. Does not yield.
	 */
	public begin(
		outcomes: ReadonlyArray<readonly [view: CommitView, outcome: object, ids?: ReadonlyArray<string>]>,
		addEmptyEdits?: () => void,
	): void {
		gameCallsOf(this.platform).outgoing += 1;
		this.ids = new Map(outcomes.map(([view, , ids]) => [view, ids]));
		this.views = outcomes.map(([view]) => view);
		for (const [view, outcome] of outcomes) view.show(this, outcome);
		if (this.stage === "queued") {
			if (!this.isPurchase) commitRateOf(this.platform).count();
			backlogOf(this.platform).drain();
		}
		backlogOf(this.platform).announceOutcome(
			this,
			() => this.views.forEach((view) => view.announce()),
			addEmptyEdits,
		);
	}

	/** Yields until all changes that were made before this commit may be stored, usually for up to 7 s. */
	public awaitTurn(): void {
		backlogOf(this.platform).awaitTurn(this);
	}

	/**
	 * Restores all participants. Call this as soon as an abort is certain, before more edits build on the outcome. Does
	 * not yield.
	 */
	public undo(): void {
		if (this.isUndone) return;
		this.isUndone = true;
		this.ids.clear();
		if (this.stage === "late") redoTrackerOf(this.platform).touch();
		const views = this.showing();
		for (const view of views) view.undo();
		for (const view of views) view.announce();
	}

	/** Returns true if the game has edited a participant since the outcome was shown. */
	public hasEditsOnTop(): boolean {
		return this.views.some((view) => view.commit === this && view.hasEditsOnTop());
	}

	/** Returns true if aborting would lose edits that the game has made since it saw the outcome. */
	public mustCommit(): boolean {
		return !this.isUndone && this.hasEditsOnTop();
	}

	public isRedoable(): boolean {
		// A redo record cannot hold a lockless key, a message or a participant that has left the commit. An undone
		// commit logs only the later edits, so those do not matter (rule E15).
		return this.isUndone || (!this.reachesOut && this.showing().size() === this.views.size());
	}

	/**
	 * Returns true if the commit's outcome went to the write-ahead log as a redo record. Another server may then store
	 * that outcome from the log, even if this one aborts the commit (rule E20).
	 */
	public mayBeReplayed(): boolean {
		return redoTrackerOf(this.platform).hasIssuedOutcome(this);
	}

	/** Returns the transaction ids that this commit adds to a participant's record. */
	public idsOf(view: CommitView): ReadonlyArray<string> | undefined {
		return this.ids.get(view);
	}

	public isStuck(): boolean {
		return this.isOverdue && this.hasEditsOnTop();
	}

	/**
	 * Runs `step`, a request of the commit with its own retries and time limit. Repeats it after a failure while
	 * `isNeeded` returns true. Yields. Errors: those of `step`, preferring one whose write may still be applied.
	 */
	public insist<R>(step: () => Result<R>, isNeeded: () => boolean = () => this.mustCommit()): Result<R> {
		const terms = { isCancelled: () => !isNeeded(), onRetry: (cause: BatonError) => this.reportOverdue(cause) };
		const round = (): Result<R> => {
			const answer = step();
			if (answer.success || answer.error.kind !== "closing" || !isNeeded()) return answer;
			// Roblox has stopped serving this closing server's requests. Keep retrying anyway: giving up would discard
			// later edits, which the next server can still recover from the log (rule E21).
			const { error: cause } = answer;
			return err(new BatonError(cause.type, cause.message, { ...cause, retryable: true }));
		};
		return retried(this.platform, doubling(COMMIT.round, COMMIT.round), round, terms);
	}

	/**
	 * Waits `seconds` before the retry of a request that has failed for its whole time limit. Returns early once the
	 * game has edited a participant, since those edits cannot be stored until the commit ends. Yields.
	 */
	public pause(seconds: number, cause: BatonError): void {
		this.reportOverdue(cause);
		let left = seconds;
		do {
			this.platform.task.wait(math.min(left, COMMIT.round));
			left -= COMMIT.round;
		} while (left > 0 && !this.hasEditsOnTop());
	}

	private reportOverdue(cause: BatonError): void {
		this.isOverdue = true;
		if (this.hasEditsOnTop()) for (const view of this.showing()) view.reportStuck?.(cause);
	}

	private showing(): Array<CommitView> {
		return this.views.filter((view) => view.commit === this);
	}
}
