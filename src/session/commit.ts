import { BatonError } from "../errors";
import { Platform } from "../platform/platform";
import { err, Result } from "../result";
import { retried } from "../util/operation";
import { doubling } from "../util/retry";
import { COMMIT } from "../util/timing";
import { backlogOf, QueuedCommit } from "./backlog";
import { RedoCommit, redoTrackerOf } from "./redo/tracker";

/** The data that the game sees of one participant. Nothing here yields. */
export interface CommitView {
	/** The commit that it shows. */
	readonly commit?: Commit;
	/** Shows the outcome. Must run no code of the game. */
	show(commit: Commit, outcome: object): void;
	/** Shows the data from before the commit again. Must run no code of the game. */
	undo(): void;
	/** Tells the game what `show` or `undo` has changed. */
	announce(): void;
	/** Whether the game has changed the data since. */
	hasEditsOnTop(): boolean;
	/** A round of tries has failed, and another follows. */
	reportStuck?(cause: BatonError): void;
}

/** A trade, transaction or purchase, from the moment when the game sees its outcome until that is stored or undone. */
export class Commit implements QueuedCommit, RedoCommit {
	/** Without a session it never enters the backlog. */
	public stage: QueuedCommit["stage"] = "writing";
	public isUndone = false;
	private ids = new Map<CommitView, ReadonlyArray<string> | undefined>();
	private views: ReadonlyArray<CommitView> = [];
	private isOverdue = false;

	public constructor(
		private readonly platform: Platform,
		/** Whether it writes more than the data and ids of sessions, which is all that a will can. */
		private readonly reachesOut = false,
	) {}

	/** Shows each participant its outcome, all of them before any handler runs. Does not yield. */
	public begin(
		outcomes: ReadonlyArray<readonly [view: CommitView, outcome: object, ids?: ReadonlyArray<string>]>,
	): void {
		this.ids = new Map(outcomes.map(([view, , ids]) => [view, ids]));
		this.views = outcomes.map(([view]) => view);
		for (const [view, outcome] of outcomes) view.show(this, outcome);
		if (this.stage === "queued") backlogOf(this.platform).drain();
		for (const view of this.views) view.announce();
	}

	/** Yields until all changes before it are stable, 5 s at most. */
	public awaitTurn(): void {
		backlogOf(this.platform).awaitTurn(this);
	}

	/** Its abort is certain. Call it in that very frame, before more edits build on the outcome. Does not yield. */
	public undo(): void {
		if (this.isUndone) return;
		this.isUndone = true;
		this.ids.clear();
		if (this.stage === "late") redoTrackerOf(this.platform).touch();
		const views = this.showing();
		for (const view of views) view.undo();
		for (const view of views) view.announce();
	}

	/** Whether edits wait for its end. */
	public hasEditsOnTop(): boolean {
		return this.views.some((view) => view.commit === this && view.hasEditsOnTop());
	}

	/** Whether an abort would take edits with it. */
	public mustCommit(): boolean {
		return !this.isUndone && this.hasEditsOnTop();
	}

	public isRedoable(): boolean {
		// Once it is undone, a will has only the later edits, which need nothing else of it.
		return this.isUndone || (!this.reachesOut && this.showing().size() === this.views.size());
	}

	/** Returns true if the outcome was in a redo record. Another server may then store it even after an abort (rule E20). */
	public mayBeReplayed(): boolean {
		return redoTrackerOf(this.platform).hasIssuedOutcome(this);
	}

	/** The ids that it gives a participant's record. */
	public idsOf(view: CommitView): ReadonlyArray<string> | undefined {
		return this.ids.get(view);
	}

	public isStuck(): boolean {
		return this.isOverdue && this.hasEditsOnTop();
	}

	/**
	 * Runs a step that has a time limit of its own, and repeats it while `isNeeded`. Yields. Errors: those of `step`, and
	 * as in `retried`, that of a try that may still land goes first.
	 */
	public insist<R>(step: () => Result<R>, isNeeded: () => boolean = () => this.mustCommit()): Result<R> {
		const terms = { isCancelled: () => !isNeeded(), onRetry: (cause: BatonError) => this.reportOverdue(cause) };
		const round = (): Result<R> => {
			const answer = step();
			if (answer.success || answer.error.kind !== "closing" || !isNeeded()) return answer;
			// Roblox has ended this server's requests. Giving up would drop edits that a will can keep (rule E21).
			const { error: cause } = answer;
			return err(new BatonError(cause.type, cause.message, { ...cause, retryable: true }));
		};
		return retried(this.platform, doubling(COMMIT.round, COMMIT.round), round, terms);
	}

	/** Waits `seconds` before the next try of an overdue step, or less once edits are on top. Yields. */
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
