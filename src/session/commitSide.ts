import { DeepReadonly } from "../data/deepReadonly";
import { BatonError } from "../errors";
import { unresolvedTransaction } from "../record/recordErrors";
import { Decided } from "../record/shape";
import { DataPart, Lost, saving, standingOf, WriteDecision } from "../record/write";
import { err, ok, Result } from "../result";
import { Changes } from "../util/changes";
import { retried } from "../util/operation";
import { Retry } from "../util/retry";
import { Signal } from "../util/signal";
import { unprotectedReminderOf } from "../util/unprotected";
import { logWarning } from "../util/warnings";
import { Commit } from "./commit";
import { SessionContext } from "./context";
import { LiveData } from "./liveData";
import { Mailbox } from "./mailbox";
import { cutShort, leftToWill, leftTrade, ProfileName, stuckCommit } from "./profileErrors";
import { RedoParticipant } from "./redo/participant";
import { SessionWrite } from "./sender";
import { closedBy, hasEnded, isHeld, isWrittenByTrade, ReservedPhase, SessionEvent, SessionState } from "./state";
import { Writer } from "./writer";

/** What a {@link CommitSide} asks of its session. Nothing here yields. */
export interface CommitHost<T extends object> {
	readonly context: SessionContext<T>;
	readonly name: ProfileName;
	readonly state: SessionState;
	readonly changes: Changes;
	readonly profile: { readonly userIds?: ReadonlyArray<number>; readonly onSaved: Signal<[]> };
	readonly live: LiveData<DeepReadonly<T>>;
	readonly writes: Writer<T>;
	readonly redo: Pick<RedoParticipant, "issue">;
	dispatch(event: SessionEvent): void;
	reserveError(): BatonError | undefined;
	closedError(): BatonError | undefined;
	lose(lost: Lost): BatonError;
}

/** All that trades, transactions and purchases may do with a session. A method yields only if it says so. */
export class CommitSide<T extends object> {
	public readonly key: string;
	public readonly context: SessionContext<T>;
	public readonly live: LiveData<DeepReadonly<T>>;
	/** `settled`: its record has the result. `suspended`: the call has answered `undecided`, and a retry goes on. */
	private progress?: "settled" | "suspended";
	private hasWarned = false;

	public constructor(
		private readonly session: CommitHost<T>,
		private readonly mailbox: Pick<Mailbox<T>, "keptCount">,
		/** A trade left the session to the next load. */
		private readonly onBarred: () => void,
		/** Ids of the trades and transactions that the record has seen committed. */
		public ids: ReadonlyArray<string>,
	) {
		this.key = session.name.key;
		this.context = session.context;
		this.live = session.live;
	}

	public userIds(): ReadonlyArray<number> {
		return this.session.profile.userIds ?? [];
	}

	/** Why no commit can begin; undefined if one can. Throws inside an update's function. */
	public reserveError(): BatonError | undefined {
		return this.session.reserveError();
	}

	/** Why the session cannot be saved; undefined while it can. */
	public closedError(): BatonError | undefined {
		return this.session.closedError();
	}

	/** Yields until no other commit has it. */
	public awaitFree(): void {
		const { session } = this;
		session.changes.until(() => !isHeld(session.state));
	}

	/** Yields until an undecided commit with this id is decided, or the session ends. Returns whether the record has the id. */
	public awaitStored(id: string): boolean {
		const { session } = this;
		session.changes.until(() => this.ids.includes(id) || session.state.kind === "open" || this.hasEnded());
		return this.ids.includes(id);
	}

	/** Why the commit no longer has it; undefined while it does. */
	public leftError(): BatonError | undefined {
		return isHeld(this.session.state) ? undefined : this.session.closedError();
	}

	public hasEnded(): boolean {
		return hasEnded(this.session.state);
	}

	/** Yields until the lock is given up or lost. */
	public awaitEnd(): void {
		this.session.changes.until(() => this.hasEnded());
	}

	/** Whether the record may lack the latest data, or the lock's token. */
	public hasUnsaved(): boolean {
		const { writes } = this.session;
		return writes.hasChanges() || writes.ledger.isAdopting();
	}

	/** Seconds until the key's write quota has room for so many copies of the record, with these data. */
	public secondsUntilRoom(copies: number, data: object = this.live.latest): number {
		return this.session.writes.traffic.secondsUntilRoom(data, copies);
	}

	/** How many messages its record keeps for others. */
	public keptCount(): number {
		return this.mailbox.keptCount;
	}

	/** What a write stores of `data`. */
	public partOf(data: object): DataPart {
		return this.session.writes.partOf(data);
	}

	/** Takes the session for a commit; false where another has it, or it is closed. */
	public reserve(): boolean {
		if (this.session.state.kind !== "open") return false;
		this.progress = undefined;
		this.hasWarned = false;
		this.context.trades.begin();
		this.context.store.budget?.claim(1);
		this.session.dispatch({ kind: "reserve" });
		return true;
	}

	public setPhase(phase: ReservedPhase): void {
		this.session.dispatch({ kind: "phase", phase });
	}

	/** Yields until no write of it is at the store. */
	public awaitWrites(): void {
		this.session.writes.awaitQuiet();
	}

	/** Yields until its commit may write. Saves of earlier changes go on until then. */
	public awaitTurn(): void {
		const { commit } = this.live;
		if (commit?.stage === "queued") {
			this.setPhase("shared");
			commit.awaitTurn();
			this.setPhase("frozen");
		}
		this.awaitWrites();
	}

	/** Asks for the generation that the commit's first write would wait for. Does not yield. */
	public startWritingAhead(): void {
		this.session.writes.tail.startWritingAhead();
	}

	/**
	 * A write of the commit, tried as `retry` says, and on for as long as edits need it. `isLast`: it is needed after an
	 * abort too. Yields. Errors: that of a try that may have landed, or may yet; `profile_closed` or `lock_lost` if the session is over.
	 */
	public step(write: SessionWrite, retry: Retry, isLast = false): Result<WriteDecision> {
		const { session, live } = this;
		const { queue, tail, unsaved } = this.session.writes;
		return queue.take(() => {
			if (session.state.kind === "reserved" && !session.state.sent) {
				// After a crash, a commit keeps ProfileStore out of the record until a server on Baton has entered it.
				if (session.context.foreign !== undefined && unsaved.list()) tail.touch(true);
				tail.writeAheadOfTrade();
				unsaved.freeze(session.writes.partOf(live.stable));
			}
			if (!isHeld(session.state)) return err(this.whyLeft());
			session.dispatch({ kind: "send" });
			const answer = this.insist(retry, isLast, () => this.send(write));
			// Otherwise one trade after another could keep a save waiting.
			if (answer.success && answer.value.write !== undefined && write.part !== undefined) this.answerSaves();
			return answer;
		});
	}

	/** Reads whether the lock is still its own. Yields. Returns why that is not so, or not known. */
	public confirmLock(retry: Retry): BatonError | undefined {
		const found = this.insist(retry, false, () => this.context.store.read(this.key, "caller"));
		// Then a lock that is gone may be this server's own doing.
		if (!isHeld(this.session.state)) return this.whyLeft();
		if (!found.success) return found.error;
		const standing = standingOf(found.value?.value, this.session.writes.ledger.nextId());
		return standing.kind === "lost" ? this.lose(standing) : undefined;
	}

	/** A step has found that the record is somebody else's. */
	public lose(lost: Lost): BatonError {
		return this.session.lose(lost);
	}

	/** The record has these data and ids, or a committed marker stands for them. */
	public take(data: DeepReadonly<T>, ids: ReadonlyArray<string>): void {
		this.ids = ids;
		this.progress ??= "settled";
		this.session.writes.ledger.settled(data);
		this.live.settle(data);
		this.session.writes.changeTimes.watch(data);
	}

	/**
	 * A marker has decided, and every write from now on also removes its `Pending`. Calls `onClean` once such a write was
	 * answered, or `onGivenUp` if the session ends before that.
	 */
	public noteDecided(decided: Decided, onClean: () => void, onGivenUp: () => void): void {
		if (this.hasEnded()) onGivenUp();
		else this.session.writes.sender.decisions.note(decided, onClean, onGivenUp);
	}

	/** Edits on top of `commit` can be stored from now on, however long its cleanup takes. */
	public finish(commit: Commit): void {
		const { session, live } = this;
		if (live.commit !== commit || session.state.kind !== "reserved") return;
		live.leaveCommit(true);
		this.setPhase("shared");
	}

	/** The call that has reserved it returns. */
	public unreserve(): void {
		const { session, live } = this;
		this.context.trades.end();
		this.context.store.budget?.claim(-1);
		if (this.progress === "suspended") return;
		live.leaveCommit(closedBy(session.state) === undefined);
		if (session.state.kind === "reserved") session.dispatch({ kind: "settled" });
	}

	/** The commit's outcome is not known, and `why` says so until {@link resume}. */
	public suspend(why: BatonError): void {
		this.progress = "suspended";
		this.session.dispatch({ kind: "unsettled", why });
	}

	/**
	 * Reopens a suspended session once the outcome is known. One that has begun to give up its lock alone stores its data
	 * after all if `isDecided`, by a marker that its writes name.
	 */
	public resume(isDecided: boolean): void {
		const { session } = this;
		if (!(isHeld(session.state) ? this.progress === "suspended" : isDecided)) return;
		this.progress = undefined;
		session.dispatch({ kind: "settled" });
	}

	/** A trade's outcome for it is not settled: the next load finishes the trade. */
	public bar(): void {
		this.session.dispatch({ kind: "barred", why: unresolvedTransaction(this.context.store.name, this.key) });
		this.onBarred();
	}

	/** The server closes and waits no longer for the commit. */
	public cut(): void {
		const { session, context, live } = this;
		if (session.state.kind !== "reserved") return;
		// Even a will that is not logged yet stays: a generation without it could hold one half of a gift.
		const redoPart = session.redo.issue();
		if (redoPart !== undefined) return this.leaveToWill(redoPart.data);
		// The release has a higher number than the write that is at the store, and leaves the data: either order is good.
		this.session.writes.queue.overtake();
		// Then only its partner's record is left to the next load, and its own edits can be stored.
		if (this.progress === "settled" && live.hasEditsOnTop()) this.finish(live.commit!);
		if (isWrittenByTrade(session.state))
			logWarning(context.store.platform, "commit_left_over", cutShort(session.name), session.name);
		session.dispatch({ kind: "cut", why: unresolvedTransaction(context.store.name, this.key) });
	}

	/** The commit may last as long as an outage. So waiting saves get an answer, and the lock is kept fresh. */
	public endure(cause: BatonError): void {
		const { session, context, live } = this;
		const { queue, ledger, unsaved } = this.session.writes;
		const { platform } = context.store;
		const stuck = stuckCommit(session.name, cause);
		if (!this.hasWarned) logWarning(platform, "commit_stuck", stuck.message, session.name);
		this.hasWarned = true;
		unprotectedReminderOf(platform).noteFailure();
		const isAged = platform.clock() - ledger.lastWritten > context.ttlSeconds / 3;
		// A step of its own that is being retried renews the lock as well.
		if ((isAged || session.writes.isFlaggedWrongly()) && session.state.kind === "reserved" && !queue.isWorking())
			this.sendAside({ body: unsaved.withoutData(session.state, live.stable) });
		live.dismiss(stuck);
		queue.dismiss("saves")(err(stuck));
	}

	/** Keeps the lock, since a release would end the will, and stores under it what the release would (rule E21). */
	private leaveToWill(willed: object): void {
		const { session, live, context } = this;
		const { queue, tail, unsaved } = session.writes;
		logWarning(context.store.platform, "commit_left_over", leftToWill(session.name), session.name);
		// A step that is being retried has those data already.
		if (queue.isWorking()) return;
		const part = this.progress === "settled" && tail.isWritten() ? this.partOf(willed) : undefined;
		const body = part !== undefined ? saving(part) : unsaved.withoutData(session.state, live.stable);
		this.sendAside({ body, part });
	}

	/** One try of a write between the commit's steps, for which nobody waits. */
	private sendAside(write: SessionWrite): void {
		this.context.store.platform.task.spawn(() => {
			const answer = this.session.writes.queue.take(() => this.send(write));
			if (!answer.success || answer.value.write !== undefined || this.hasEnded()) return;
			if (answer.value.keep === "lost") this.lose(answer.value);
		});
	}

	/** Why a session that is no longer held takes no step. A save may have been the first to find its lock gone. */
	private whyLeft(): BatonError {
		const { state, name } = this.session;
		return state.kind === "lost" ? state.why : leftTrade(name);
	}

	/** A step has stored the stable data, as a save would have. */
	private answerSaves(): void {
		const { profile, writes } = this.session;
		if (writes.queue.hasSaves()) profile.onSaved.fire();
		writes.queue.dismiss("saves")(ok(undefined));
	}

	private send(write: SessionWrite): Result<WriteDecision> {
		return this.session.writes.sender.send(
			write,
			{ current: this.live.stable, userIds: this.session.profile.userIds },
			"caller",
		);
	}

	private insist<R>(retry: Retry, isLast: boolean, call: () => Result<R>): Result<R> {
		const { session } = this;
		const { platform } = this.context.store;
		const { commit } = this.live;
		const terms = { isCancelled: () => !isHeld(session.state), changes: session.changes };
		const tries = (): Result<R> => retried(platform, retry, call, terms);
		if (commit === undefined) return tries();
		return commit.insist(
			tries,
			() => isHeld(session.state) && (isLast ? commit.hasEditsOnTop() : commit.mustCommit()),
		);
	}
}
