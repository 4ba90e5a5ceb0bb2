import { BatonError } from "../errors";
import { GatedData } from "../record/dataGate";
import { DeepReadonly } from "../data/deepReadonly";
import { unresolvedTransaction } from "../record/recordErrors";
import { StoredMessage, StoredMeta, StoredRecord } from "../record/types";
import { DataPart, Kept, Lost, saving, standingOf } from "../record/write";
import { err, ok, Result } from "../result";
import { Changes } from "../util/changes";
import { noYield, valueOf } from "../util/noYield";
import { inOwnThread } from "../util/ownThread";
import { TRY_SECONDS, WRITE_SECONDS } from "../util/retry";
import { sameData } from "../util/sameData";
import { SharedCall } from "../util/sharedCall";
import { Signal } from "../util/signal";
import { CommitHost, CommitSide } from "./commitSide";
import { SessionContext } from "./context";
import { Draft, EditPath, explainCapitalData, readEdit, updateFor } from "./editing";
import { HeldLock, Ledger } from "./ledger";
import { LiveData } from "./liveData";
import { Profile } from "./profile";
import {
	badHandler,
	droppedEdits,
	failingWrite,
	goesOnUnsaved,
	lostLock,
	ProfileName,
	releasedProfile,
	releasedWithout,
	restartingServer,
	supersededSave,
	untoldRelease,
} from "./profileErrors";
import { KeyTraffic } from "./keyTraffic";
import { Mailbox } from "./mailbox";
import { isRelease, Outcome, QueueHost, WriteQueue } from "./queue";
import { Sender } from "./sender";
import {
	closedBy,
	dueWrite,
	isActive,
	isWrittenByTrade,
	OPEN,
	SessionEvent,
	SessionState,
	transition,
	troubleOf,
	WriteKind,
} from "./state";
import { TailLink } from "./tailLink";
import { Unsaved } from "./unsaved";

/** What a session tells its driver, and asks of it. */
export interface SessionOwner {
	/** As `Profile.reacquire`. */
	readonly reacquire: () => Result<undefined>;
	/** A commit could not finish, and the session has to end. */
	readonly onBarred: () => void;
	/** The session is over; `lost` says why where it was not released. */
	readonly onEnded: (lost: BatonError | undefined) => void;
}

/** What a load has found under the lock that it took. */
export interface Loaded<T extends object> extends GatedData<T> {
	readonly lock: HeldLock;
	readonly meta: StoredMeta;
	/** Waiting messages whose effect the data have already. */
	readonly taken?: ReadonlyArray<StoredMessage>;
}

/**
 * A record under this server's session lock. Its state says what may be written, and its queue makes every write:
 * saves, renewals, the release, and the steps of trades and transactions.
 */
export class OpenProfile<T extends object> implements Profile<T>, QueueHost, CommitHost<T> {
	public state: SessionState = OPEN;
	/** Follows from the state; a field, since the game reads it. */
	public active = true;
	/** The latest data. Nothing can freeze their buffers, so the game only gets copies of them. */
	public data: DeepReadonly<T>;
	public player?: Player;
	/** Whether a load by hand has taken it over from a player who had left. */
	public isTakenOver = false;
	public readonly onChanged: Signal<[data: DeepReadonly<T>, previous: DeepReadonly<T>]>;
	public readonly onSaved: Signal<[]>;
	public readonly onReleased: Signal<[]>;
	public readonly onLockLost: Signal<[BatonError]>;
	public readonly onReleaseRequested: Signal<[requester: string]>;
	public readonly live: LiveData<DeepReadonly<T>>;
	public readonly commits: CommitSide<T>;
	public readonly ledger: Ledger;
	public readonly queue: WriteQueue;
	public readonly mailbox: Mailbox<T>;
	public readonly traffic: KeyTraffic;
	public readonly name: ProfileName;
	public readonly unsaved: Unsaved;
	public readonly tail: TailLink;
	private readonly sender: Sender;
	/** The data that `onChanged` has told last. */
	private told: DeepReadonly<T>;
	/** While the function given to `update` runs. */
	private isUpdating = false;
	/** A save is due once this version of the data is stable. */
	private saveFrom?: number;
	/** Set once edits were dropped with a commit. */
	private dropped?: BatonError;
	private inboxReads?: SharedCall<true>;
	private releasingHandlers: ReadonlyArray<(profile: Profile<T>) => void> = [];

	public constructor(
		public readonly context: SessionContext<T>,
		private readonly owner: SessionOwner,
		/** Tells of everything that changes about the key on this server. */
		public changes: Changes,
		public readonly key: string,
		/** User ids for every write; undefined keeps the stored ones. */
		public userIds: ReadonlyArray<number> | undefined,
		{ data, stored, taken, lock, meta }: Loaded<T>,
	) {
		const { platform, name } = context.store;
		this.data = context.gate.forGame(data);
		this.told = this.data;
		this.live = new LiveData(platform, data, {
			onLive: (latest) => (this.data = context.gate.forGame(latest)),
			onStable: (hasNewData, isLate) => {
				this.ledger.forgetReplaced();
				this.tail.touch(hasNewData);
				if (isLate) context.tails?.catchUp();
			},
			onAnnounce: () => this.announce(),
			onDropped: () => this.onDropped(),
			onPassed: () => context.tails?.reportSlowCommit(`"${key}" of store "${name}" takes part in it`),
			onStuck: (cause) => this.commits.endure(cause),
		});
		this.name = { store: name, key };
		this.onChanged = new Signal(platform.task);
		this.onSaved = new Signal(platform.task);
		this.onReleased = new Signal(platform.task);
		this.onLockLost = new Signal(platform.task);
		this.onReleaseRequested = new Signal(platform.task);
		this.queue = new WriteQueue(platform, this, context.retry);
		this.ledger = new Ledger(platform, context.jobId, lock, stored);
		this.mailbox = new Mailbox(context.messages, key, meta, taken);
		this.unsaved = new Unsaved(this.ledger);
		this.traffic = new KeyTraffic(context, key);
		this.tail = new TailLink(context.store.place, key, {
			collect: () => this.unsaved.collect(this.state, this.partOf(this.live.stable)),
			confirm: () => this.unsaved.confirm(),
			player: () => this.player,
			canSave: () => this.state.kind === "open" && !this.queue.isWorking(),
			save: () => this.queue.keepUp(),
			recordBytes: () => this.traffic.saveBytes(this.live.stable),
		});
		this.sender = new Sender(this.ledger, {
			presence: () => context.handoff?.presence.flag(),
			bytesOf: (record, written) => this.traffic.recordBytes(record, written, this.live.latest),
			onStored: (part, written) => this.onStored(part, written),
			update: (seconds, transform) => {
				// The tail names the writes that were sent and answered.
				this.tail.touch();
				const answer = this.queue.send(context.store, key, seconds, transform);
				this.tail.touch();
				return answer;
			},
		});
		const { live, queue, sender, ledger, tail, unsaved, traffic, mailbox } = this;
		const onSaved = (): void => {
			if (queue.hasSaves()) this.onSaved.fire();
			queue.dismiss("saves")(ok(undefined));
		};
		const parts = {
			live,
			queue,
			sender,
			ledger,
			tail,
			unsaved,
			traffic,
			mailbox,
			onSaved,
			onBarred: owner.onBarred,
		};
		this.commits = new CommitSide(this, parts, meta.TransactionIds ?? []);
		this.tail.join(context.tails);
		this.deliver();
	}

	// The game's calls: see `Profile`.

	public edit(change: (data: Draft<T>) => void, path?: EditPath): Result<DeepReadonly<T>> {
		return this.apply(
			"profile.edit",
			updateFor(readEdit("profile.edit", change, path), this.context.store.platform),
		);
	}

	public update(change: (data: DeepReadonly<T>) => DeepReadonly<T> | T): Result<DeepReadonly<T>> {
		if (!typeIs(change, "function"))
			error("Baton: profile.update needs a function that gets the data and returns the new data", 2);
		return this.apply("profile.update", change);
	}

	public save(): Result<undefined> {
		this.refuseWhileDeciding("profile.save");
		const closed = this.closedError() ?? this.dropped;
		if (closed !== undefined) return err(closed);
		if (this.live.isStable()) return this.saveStable();
		return inOwnThread(this.context.store.platform, () => {
			const { version } = this.live;
			const problem = this.live.awaitStable() ?? this.dropped ?? troubleOf(this.state);
			if (problem === undefined) return this.hasEnded() ? ok(undefined) : this.saveStable();
			this.saveFrom = version;
			return err(problem);
		});
	}

	public release(): Result<undefined> {
		// The release would carry the data as of now, without what the handlers still to come write.
		if (this.state.kind === "parting") error("Baton: profile.release was called inside an onReleasing handler", 2);
		if (!this.hasEnded()) {
			const released = this.queue.release(() => this.leave());
			if (!released.success) return released;
		}
		const { state } = this;
		if (state.kind === "lost") return err(state.why);
		if (this.dropped !== undefined) return err(this.dropped);
		const isUnsure = state.kind === "free" && state.why !== undefined && this.hasUnsaved();
		return isUnsure ? err(state.why) : ok(undefined);
	}

	public reacquire(): Result<undefined> {
		return this.owner.reacquire();
	}

	public onChangeOf<V>(pick: (data: DeepReadonly<T>) => V, handler: (now: V, before: V) => void): () => void {
		if (!typeIs(pick, "function") || !typeIs(handler, "function"))
			error("Baton: profile.onChangeOf takes two functions: which part of the data, and what to do", 2);
		const connection = this.onChanged.connect((data, previous) => {
			const [now, before] = [pick(data), pick(previous)];
			if (!sameData(now, before)) handler(now, before);
		});
		return () => connection.disconnect();
	}

	public onReleasing(handler: (profile: Profile<T>) => void): () => void {
		this.releasingHandlers = [...this.releasingHandlers, handler];
		return () => {
			this.releasingHandlers = this.releasingHandlers.filter((other) => other !== handler);
		};
	}

	private apply(what: string, change: (data: DeepReadonly<T>) => DeepReadonly<T> | T): Result<DeepReadonly<T>> {
		if (this.isUpdating) error(`Baton: ${what} was called inside the function given to profile.update or edit`, 3);
		this.refuseWhileDeciding(what, 4);
		const { gate } = this.context;
		const closed = this.editError();
		if (closed !== undefined) return err(gate.refusals.report(closed));
		this.isUpdating = true;
		const before = this.live.latest;
		// The data are checked in this thread, too: it is used again and again, so its stack is large enough already.
		const ran = noYield((): Result<DeepReadonly<T>> => {
			const changed = change(gate.forGame(before));
			this.isUpdating = false;
			// What the function started may have released it meanwhile.
			const closedMeanwhile = this.editError();
			if (closedMeanwhile !== undefined) return err(closedMeanwhile);
			return changed === before ? ok(before) : gate.admit(this.key, changed, before);
		}, this.context.store.platform.task.cancel);
		this.isUpdating = false;
		const admitted = ran.ok ? ran.value : valueOf<never>(ran, `the function given to ${what}`, 4);
		if (!admitted.success) return err(gate.refusals.report(admitted.error));
		if (admitted.value === before) return ok(this.data);
		gate.hints.changed(admitted.value, before);
		this.live.change(admitted.value);
		const shown = gate.forGame(admitted.value);
		return shown === admitted.value ? admitted : ok(shown);
	}

	/** Edits go on top of a commit, also of an undecided one, until a release is asked for. */
	private editError(): BatonError | undefined {
		const { commit } = this.live;
		// A refusal is better than a first edit on an outcome that another server is about to abort.
		const isDoomed = this.state.kind === "unsure" && commit?.isDeserted === true && !commit.hasEditsOnTop();
		if (commit === undefined || isDoomed) return this.closedError();
		return this.active ? undefined : releasedProfile(this.name);
	}

	private saveStable(): Result<undefined> {
		return this.isRecordBehind() ? this.queue.save() : ok(undefined);
	}

	private refuseWhileDeciding(what: string, level = 3): void {
		if (this.state.kind !== "reserved" || this.state.phase !== "deciding") return;
		error(`Baton: ${what} was called inside the function of a trade or transaction`, level);
	}

	// What the driver and transactions ask. None of these yields.

	/** Why no trade or transaction can begin; undefined if one can. Throws if it is called inside an update's function. */
	public reserveError(): BatonError | undefined {
		if (this.isUpdating)
			error("Baton: a trade or transaction was begun inside the function given to profile.update or edit", 5);
		// No trade begins in an `onReleasing` handler or while a release waits: the last save would have to wait for
		// it.
		if (this.state.kind === "parting") return releasedProfile(this.name);
		return (
			this.closedError() ??
			this.goneError() ??
			(this.context.isRestarting ? restartingServer(this.name) : undefined)
		);
	}

	/** Why the profile cannot be saved; undefined while it can. */
	public closedError(): BatonError | undefined {
		const why = closedBy(this.state);
		return why === "released" ? releasedProfile(this.name) : why;
	}

	/** Why the profile is not given out any more: it is closed, or its release waits for a trade. Else undefined. */
	public goneError(): BatonError | undefined {
		return this.editError() ?? (this.active ? undefined : releasedProfile(this.name));
	}

	/** Whether its stable data are not known to be stored. */
	public hasUnsaved(): boolean {
		return !this.ledger.isStored(this.live.stable);
	}

	public isDirty(): boolean {
		const { kind } = this.state;
		if (kind === "unsure" || kind === "barred") return false;
		return !this.live.isStable() || this.isRecordBehind();
	}

	private isRecordBehind(): boolean {
		return (
			this.hasUnsaved() || this.hasDecidedPending() || this.mailbox.heldIds(this.live.stableVersion) !== undefined
		);
	}

	/** True until a write has removed a decided `Pending`. Its marker must be kept that long. */
	public hasDecidedPending(): boolean {
		return !this.sender.decisions.noted.isEmpty();
	}

	/** Whether the lock is given up or lost, so that no write under it can land any more. */
	public hasEnded(): boolean {
		return this.state.kind === "free" || this.state.kind === "lost";
	}

	/** Whether a trade or transaction has it, or waits for an answer of its own write. */
	public isHeld(): boolean {
		return this.state.kind === "reserved" || this.state.kind === "unsure";
	}

	/** Whether the lock on the record says that this server beats while it does not, or the other way round. */
	public isFlaggedWrongly(): boolean {
		return this.ledger.maySayPresent !== (this.context.handoff?.presence.flag() === true);
	}

	/** Whether tails keep its changes, and nobody waits for a write: then saves can be rare. */
	public isCovered(): boolean {
		return this.tail.isCovered() && this.ledger.maySayPresent && !this.hasDecidedPending();
	}

	/** What a write stores of `data`, which have the effect of the same messages as the stable data. */
	public partOf(data: object): DataPart {
		return {
			data,
			migrations: this.context.gate.migrationNames,
			messages: this.mailbox.heldIds(this.live.stableVersion),
		};
	}

	// Events. None of these yields.

	/** Gives up the lock through MemoryStore, since the release is not answered. Returns false if that cannot be. */
	public mark(): boolean {
		const { state, key, context } = this;
		if (state.kind !== "leaving" || !this.live.isStable()) return false;
		if (state.isMarked === true || isWrittenByTrade(state)) return state.isMarked === true;
		const tail = this.unsaved.tailOf(this.partOf(this.live.stable), true);
		// A mark is final, so it is made only if MemoryStore can hold its whole tail.
		if (this.tail.reserveMark(context.store.platform.http.JSONEncode([[key], tail]).size()))
			this.dispatch({ kind: "mark" });
		return this.state !== state;
	}

	/** The record's inbox was read, or written. */
	public receive(inbox: ReadonlyArray<StoredMessage> | undefined): void {
		this.mailbox.receive(inbox);
		this.deliver();
	}

	/** Ends the session as soon as no trade or transaction has it. Calling it again does nothing. */
	public leave(): void {
		if (this.state.kind === "parting") return;
		this.dispatch({ kind: "leave", hasEditsOnTop: this.live.commit?.hasEditsOnTop() });
	}

	/** The record is somebody else's: the session is over. */
	public lose({ why, holder }: Lost): BatonError {
		// A read and a write that was under way may both find out.
		if (this.state.kind === "lost") return this.state.why;
		const isTakenBack = this.state.kind === "returning" && this.state.by === "reacquire";
		const changes = isTakenBack ? "stored" : this.unsaved.changesIn(this.partOf(this.live.stable));
		const problem = lostLock(this.name, why, holder, this.live.hasUnstableEdits() ? "lost" : changes, isTakenBack);
		this.end({ kind: "lost", why: problem, reason: why });
		return problem;
	}

	/** Writes the lock anew where it says something wrong about the beats of this server. */
	public correctPresence(): void {
		if (this.isFlaggedWrongly()) this.queue.renewNow();
	}

	// Reads and writes of the record.

	/** Reads the record's inbox. Yields. If the read fails, the next write of the lock brings the messages. */
	public readInbox(): void {
		const { store } = this.context;
		this.inboxReads ??= new SharedCall<true>(store.platform, () => {
			// From before the read: a save that is answered meanwhile may have come after it.
			const id = this.ledger.nextId();
			const found = store.readSparing(this.key, TRY_SECONDS);
			if (!found.success || this.hasEnded()) return true;
			const standing = standingOf(found.value?.value, id);
			// The messages in a record that another server has are for that server.
			if (standing.kind !== "lost") this.receive(standing.record.Meta.Inbox);
			else if (standing.why === "gone" || standing.why === "restored") this.lose(standing);
			return true;
		});
		this.inboxReads.ask();
	}

	public due(isWanted: boolean): WriteKind | undefined {
		// The release is the last write, so it waits for the last change.
		if (this.state.kind === "leaving" && !this.live.isStable()) return undefined;
		return isWanted || this.state.kind !== "open" ? dueWrite(this.state, isWanted, this.isDirty()) : undefined;
	}

	/** The steps of a save, renewal or release: write ahead, number and send, then act on the answer. Yields. */
	public attempt(kind: WriteKind): Outcome {
		const { context, state } = this;
		const hasData = kind === "save" || kind === "release";
		const releases = isRelease(kind);
		const { budget } = context.store;
		const hadRoom = hasData && budget?.giveWay(() => this.due(true) === kind) === true;
		const repeated = kind === "save" ? this.sender.toRepeat() : undefined;
		const part =
			hasData && repeated === undefined ? this.writeAhead(releases || this.queue.isAwaited()) : undefined;
		// Writing the tails has taken time, and the session may be in another state now.
		if (this.state !== state && this.due(true) !== kind) return { kind: "interrupted" };
		// All saves that have waited for the same generation start now, and may have used up the requests.
		if (hadRoom && budget.isShort()) return { kind: "interrupted" };
		const body = part !== undefined ? saving(part) : this.unsaved.withoutData(this.state, this.live.stable);
		const started = context.store.platform.clock();
		const answer = this.sender.send(
			repeated ?? { body, part, releases, isSave: kind === "save" },
			{ current: this.live.stable, userIds: this.userIds },
			WRITE_SECONDS,
		);
		if (this.hasEnded()) return { kind: "over" };
		if (!answer.success) return { kind: "failed", error: answer.error };
		if (answer.value.write === undefined && answer.value.keep !== "mine") return this.kept(answer.value, releases);
		// The store answers again, so the data of now can follow.
		if (repeated !== undefined && this.isDirty()) return { kind: "interrupted" };
		context.metric("save.seconds", context.store.platform.clock() - started, { kind });
		if (hasData) this.onSaved.fire();
		if (!releases) {
			if (this.state.kind === "returning") this.dispatch({ kind: "landed" });
			return { kind: "written" };
		}
		const lost = this.hasUnsaved() ? releasedWithout(this.name, this.state) : undefined;
		if (lost !== undefined) context.store.platform.warn(lost);
		this.end({ kind: "landed" });
		return { kind: "over" };
	}

	public onFailed(kind: WriteKind, cause: BatonError, isLasting: boolean): void {
		const { metric, store } = this.context;
		metric("save.failed", 1, { kind, type: cause.type });
		const isRefused = kind === "release" && cause.kind === "rejected" && this.state.kind === "leaving";
		if (isRefused) this.dispatch({ kind: "refused", why: cause });
		if (this.state.kind === "returning" && this.state.by === "rejoin") this.goOnUnsaved();
		if (!isLasting) return;
		store.platform.warn(failingWrite(this.name, kind, cause));
		metric("save.failing", 1, { kind });
	}

	public onTried(): void {
		this.changes.tell();
	}

	/** The data that may go to the record. For somebody who waits, they are those of now or newer. Yields, 5 s at most. */
	private writeAhead(isAwaited: boolean): DataPart {
		const { ledger, unsaved } = this;
		const needsNew = isAwaited || unsaved.confirmed === undefined || ledger.isStored(unsaved.confirmed.data);
		// Data that the record may have already need not be written ahead.
		const allowed = ledger.mayHold(this.live.stable) ? "current" : this.tail.writeAhead(needsNew);
		const older = allowed === "confirmed" ? unsaved.confirmed : undefined;
		unsaved.supersede();
		return older ?? this.partOf(this.live.stable);
	}

	private onStored(part: DataPart | undefined, written: StoredRecord | undefined): void {
		this.mailbox.acknowledge(part?.messages);
		if (written !== undefined) {
			this.receive(written.Meta.Inbox);
			this.traffic.note(written.Meta);
			this.traffic.warnIfLarge(this.live.stable);
		}
		// What an ended session hears late is older than its end: the user may be erased.
		if (part !== undefined && !this.hasEnded()) this.context.saved(this.key, part.data, this.userIds);
	}

	/** A write was answered, and has changed nothing. */
	private kept(kept: Kept, releases: boolean): Outcome {
		if (kept.keep === "superseded") return { kind: "failed", error: supersededSave(this.name) };
		if (kept.keep !== "lost") return { kind: "failed", error: unresolvedTransaction(this.name.store, this.key) };
		const isUntold = releases && this.ledger.mayBeReleased() && (kept.why === "taken" || kept.why === "unlocked");
		if (isUntold) this.end({ kind: "lost", why: untoldRelease(this.name, kept.holder) });
		else this.lose(kept);
		return { kind: "over" };
	}

	// Changes of the data and of the state. None of these yields.

	/** Applies the messages that wait, if the session takes changes now. */
	private deliver(): void {
		const { state, mailbox, live } = this;
		const { task: taskLibrary } = this.context.store.platform;
		// A store in memory answers at once. What the game's function returns would wipe the message.
		if (this.isUpdating) {
			taskLibrary.defer(() => this.deliver());
			return;
		}
		// An undo would wipe them too.
		const isCommitting = live.commit !== undefined || (state.kind === "reserved" && state.phase !== "shared");
		if (isCommitting || closedBy(state) !== undefined) return;
		const data = mailbox.deliver(live.latest, live.version + 1);
		if (data === undefined) return;
		if (mailbox.needsSave()) this.saveFrom ??= live.version + 1;
		live.change(data);
	}

	private announce(): void {
		const { data, told, saveFrom, live } = this;
		this.told = data;
		if (saveFrom !== undefined && saveFrom <= live.stableVersion) {
			this.saveFrom = undefined;
			// Deferred, because during a load the constructor has not returned yet.
			this.context.store.platform.task.defer(() => this.queue.keepUp());
		}
		if (data !== told && this.onChanged.isHeard()) this.onChanged.fire(data, told);
		if (this.state.kind === "leaving") this.queue.wake();
	}

	/** The game has acted on edits that are gone, so the player must not play on. */
	private onDropped(): void {
		this.dropped = droppedEdits(this.name);
		this.context.store.platform.warn(this.dropped.message);
		this.context.metric("edits.dropped", 1);
		if (this.active && this.state.kind !== "parting") this.owner.onBarred();
	}

	private runHandlers(): void {
		const { platform } = this.context.store;
		for (const handler of this.releasingHandlers) {
			const ran = noYield(() => handler(this), platform.task.cancel);
			if (ran.ok) continue;
			const what = ran.yielded ? "yielded, which it may not, and was ended there" : `threw: ${ran.message}`;
			platform.warn(badHandler(this.name, `${what}\n${ran.traceback}`));
		}
	}

	private end(event: SessionEvent): void {
		const lost = event.kind === "lost" ? event.why : undefined;
		this.turnTo(event);
		this.tail.leave(event.kind === "lost" && event.reason === "gone");
		this.unsaved.supersede();
		const tell = this.queue.dismiss("all");
		// The driver first: whoever hears of it may load the key again at once.
		this.owner.onEnded(lost);
		this.sender.decisions.giveUp();
		this.live.announce();
		if (lost === undefined) this.onReleased.fire();
		else this.onLockLost.fire(lost);
		tell(lost === undefined ? ok(undefined) : err(lost));
		this.changes.tell();
	}

	/** The player is back, and the record could not be written yet: a session that was not marked goes on. */
	public goOnUnsaved(): void {
		this.dispatch({ kind: "failed" });
		if (this.state.kind === "open") this.context.store.platform.warn(goesOnUnsaved(this.name));
	}

	/** Applies `event` to the state, then wakes the write queue and all waiters. */
	public dispatch(event: SessionEvent): void {
		const before = this.state;
		this.turnTo(event);
		if (this.state === before) return;
		if (event.kind === "back") this.dropped = undefined;
		this.deliver();
		const { state, queue } = this;
		// Some of those who wait for a write wait in vain in the new state.
		const isLockOnly = state.kind === "unsure" || state.kind === "barred" || state.kind === "leaving";
		if (isLockOnly && state.why !== undefined && this.hasUnsaved()) queue.dismiss("saves")(err(state.why));
		if (state.kind === "unsure") this.live.dismiss(state.why);
		this.live.announce();
		this.queue.wake();
		this.changes.tell();
	}

	/** The one place in which the state changes. Does not yield. */
	private turnTo(event: SessionEvent): void {
		this.state = transition(this.state, event);
		this.tail.touch();
		this.active = isActive(this.state);
		if (!this.isHeld()) this.live.leaveCommit(closedBy(this.state) === undefined);
		if (this.state.kind !== "parting") return;
		this.runHandlers();
		this.turnTo({ kind: "parted" });
	}
}

explainCapitalData(OpenProfile);
