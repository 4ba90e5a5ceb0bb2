import { BatonError } from "../errors";
import { unresolvedTransaction } from "../record/recordErrors";
import { StoredMessage, StoredRecord } from "../record/types";
import { DataPart, Kept, Lost, saving, WriteDecision } from "../record/write";
import { ok, Result } from "../result";
import { Changes } from "../util/changes";
import { invariant } from "../util/invariant";
import { sameData } from "../util/sameData";
import { Signal } from "../util/signal";
import { unprotectedReminderOf } from "../util/unprotected";
import { logWarning } from "../util/warnings";
import { Autosaved } from "./autosave";
import { backlogOf } from "./backlog";
import { ChangeTimes } from "./changeTimes";
import { SessionContext } from "./context";
import { KeyTraffic } from "./keyTraffic";
import { LastLook } from "./lastLook";
import { Ledger } from "./ledger";
import { LiveData } from "./liveData";
import { Mailbox } from "./mailbox";
import { failingWrite, ProfileName, releasedWithout, supersededSave, untoldRelease } from "./profileErrors";
import { isRelease, Outcome, Patience, QueueHost, WriteQueue } from "./queue";
import { RedoParticipant } from "./redo/participant";
import { Sender } from "./sender";
import { dueWrite, hasEnded, SessionEvent, SessionState, WriteKind } from "./state";
import { TailLink } from "./tailLink";
import { Unsaved } from "./unsaved";

/** The writes of a session, as its driver may ask for them. A method yields only if it says so. */
export interface SessionWrites extends Autosaved {
	readonly queue: Pick<WriteQueue, "keepUp" | "hurry" | "retryIn" | "renewNow" | "close" | "isWorking">;
	readonly lastLook: Pick<LastLook, "plan" | "isPending">;
	readonly changeTimes: Pick<ChangeTimes, "unprotectedSince">;
	/** From now on the driver's tails have this session's unsaved changes. */
	joinTails(): void;
	/** Whether the record may lack the latest data. */
	hasChanges(): boolean;
	/** The data of the last write that was answered. The record has them, or newer ones. */
	lastStored(): object;
	/** True until a write has removed a decided `Pending`. Its marker must be kept that long. */
	hasDecidedPending(): boolean;
	/** Yields until no write is at the store. */
	awaitQuiet(patience?: Patience): void;
	/** A load on this server waits for the release: that pauses no longer, and gives way to no commit, as loads do not. */
	urge(): void;
	/** Writes the record, also if nothing has changed. Yields until that is stored or the session has ended. */
	saveUntilStored(patience: Patience): void;
}

/** What a {@link Writer} asks of its session. Nothing here yields. */
export interface WriterHost<T extends object> {
	readonly context: SessionContext<T>;
	readonly name: ProfileName;
	readonly state: SessionState;
	readonly changes: Changes;
	readonly profile: {
		readonly player?: Player;
		readonly userIds?: ReadonlyArray<number>;
		readonly onSaved: Signal<[]>;
	};
	readonly redo: Pick<RedoParticipant, "issue">;
	readonly inbox: { receive(inbox: ReadonlyArray<StoredMessage> | undefined): void };
	dispatch(event: SessionEvent): void;
	/** As `dispatch`, for an event that ends the session. */
	end(event: SessionEvent): void;
	lose(lost: Lost): BatonError;
	goOnUnsaved(): void;
}

/** Whether the lock is still on the record after a write that has landed. Pure. */
function leavesLock(landed: WriteDecision): boolean {
	return landed.write !== undefined ? landed.write.Lock !== undefined : "seq" in landed;
}

/** Takes a session's stable data to storage: by its tail, and by saves, renewals and the release, as its state allows. */
export class Writer<T extends object> implements SessionWrites, QueueHost {
	public readonly queue: WriteQueue;
	public readonly sender: Sender;
	public readonly unsaved: Unsaved;
	public readonly tail: TailLink;
	public readonly traffic: KeyTraffic;
	public readonly lastLook: LastLook;
	public readonly changeTimes: ChangeTimes;
	/** Data that the next holder is known to get: by a mark, or because its record has shown them. */
	public handedOn?: object;
	private isUrged = false;
	/** Whether the last try has failed. */
	private hasFailed = false;

	public constructor(
		private readonly host: WriterHost<T>,
		public readonly ledger: Ledger,
		private readonly live: Pick<
			LiveData<object>,
			"latest" | "stable" | "stableVersion" | "isStable" | "awaitStable"
		>,
		private readonly mailbox: Pick<Mailbox<T>, "heldIds" | "acknowledge">,
	) {
		const { context } = host;
		const { key } = host.name;
		this.queue = new WriteQueue(context.store.platform, this, context.retry);
		this.unsaved = new Unsaved(ledger, () => context.playedWeek?.(key, host.profile.userIds));
		this.lastLook = new LastLook(context.store.platform, live, () => {
			this.queue.wake();
			host.changes.tell();
		});
		this.traffic = new KeyTraffic(context, key);
		this.changeTimes = new ChangeTimes(context.store.platform.clock, live);
		this.tail = new TailLink(context.store.place, key, {
			prepare: () => this.unsaved.prepare(live.stable),
			collect: () => {
				// While tails keep the changes, the next write may be minutes away.
				this.traffic.warnIfLarge(live.stable);
				const tail = this.unsaved.collect(host.state, this.partOf(live.stable));
				const redoPart = host.redo.issue();
				this.changeTimes.collected = redoPart?.data ?? live.stable;
				this.changeTimes.watch(this.changeTimes.collected);
				return redoPart !== undefined
					? this.unsaved.withRedoPart(tail, redoPart, context.gate.migrationNames)
					: tail;
			},
			confirm: () => {
				this.unsaved.confirm();
				this.changeTimes.logged = this.changeTimes.collected;
			},
			player: () => host.profile.player,
			canSave: () => host.state.kind === "open" && !this.queue.isWorking(),
			save: () => this.queue.keepUp(),
			recordBytes: () => this.traffic.saveBytes(live.stable),
		});
		this.sender = new Sender(ledger, {
			presence: () => context.handoff?.flag(),
			bytesOf: (record, written) => this.traffic.recordBytes(record, written, live.latest),
			onStored: (part, written) => this.onStored(part, written),
			update: (waiting, transform) => {
				// The tail names the writes that were sent and answered.
				this.tail.touch();
				const answer = this.queue.send(context.store, key, waiting, transform);
				this.tail.touch();
				return answer;
			},
		});
	}

	public joinTails(): void {
		this.tail.join(this.host.context.tails);
		this.tail.touch(true);
	}

	/** Stores the stable data, if the record lacks something. Yields. Errors: those of `WriteQueue.save`. */
	public saveStable(): Result<undefined> {
		return this.isRecordBehind() ? this.queue.save() : ok(undefined);
	}

	public saveUntilStored(patience: Patience): void {
		const { host, ledger, live } = this;
		do {
			// A stuck commit ends the wait again and again.
			while (live.awaitStable() !== undefined && !hasEnded(host.state));
			if (hasEnded(host.state) || this.queue.save(patience).success) return;
			const { lastWritten } = ledger;
			host.changes.until(() => hasEnded(host.state) || ledger.lastWritten !== lastWritten);
		} while (this.hasChanges());
	}

	public urge(): void {
		this.isUrged = true;
		this.queue.hurry();
	}

	public awaitQuiet(patience?: Patience): void {
		this.queue.take(() => {}, patience);
	}

	public hasChanges(): boolean {
		return !this.live.isStable() || this.hasUnsaved();
	}

	public lastStored(): object {
		return this.ledger.bases[0];
	}

	/** Whether its stable data are not known to be stored. */
	public hasUnsaved(): boolean {
		return !this.ledger.isStored(this.live.stable);
	}

	public isDirty(): boolean {
		const { kind } = this.host.state;
		if (kind === "unsure" || kind === "barred") return false;
		return !this.live.isStable() || this.isRecordBehind();
	}

	public isHeldBack(): boolean {
		return !this.live.isStable();
	}

	private isRecordBehind(): boolean {
		return (
			this.hasUnsaved() || this.hasDecidedPending() || this.mailbox.heldIds(this.live.stableVersion) !== undefined
		);
	}

	public hasDecidedPending(): boolean {
		return !this.sender.decisions.noted.isEmpty();
	}

	/** Whether the lock on the record says that this server beats while it does not, or the other way round. */
	public isFlaggedWrongly(): boolean {
		return this.ledger.maySayPresent !== (this.host.context.handoff?.flag() === true);
	}

	/** Whether tails keep its changes, and nobody waits for a write: then saves can be rare. */
	public isCovered(): boolean {
		return this.tail.isCovered() && this.ledger.maySayPresent && !this.hasDecidedPending();
	}

	/** What a write stores of `data`, which have the effect of the same messages as the stable data. */
	public partOf(data: object): DataPart {
		this.changeTimes.watch(data);
		return {
			data,
			migrations: this.host.context.gate.migrationNames,
			messages: this.mailbox.heldIds(this.live.stableVersion),
		};
	}

	public due(isWanted: boolean): WriteKind | undefined {
		if (this.lastLook.isTaking()) return undefined;
		// The release is the last write, so it waits for the last change.
		if (this.host.state.kind === "leaving" && !this.live.isStable()) return undefined;
		return isWanted || this.host.state.kind !== "open"
			? dueWrite(this.host.state, isWanted, this.isDirty())
			: undefined;
	}

	/** The steps of a save, renewal or release: write ahead, number and send, then act on the answer. Yields. */
	public attempt(kind: WriteKind): Outcome {
		const { context, state } = this.host;
		const hasData = kind === "save" || kind === "release";
		const releases = isRelease(kind);
		const { budget } = context.store;
		const hadRoom = hasData && budget?.giveWay(() => this.isUrged || this.due(true) !== kind) === true;
		const repeated = kind === "save" ? this.sender.toRepeat() : undefined;
		const part =
			hasData && repeated === undefined ? this.writeAhead(releases || this.queue.isAwaited()) : undefined;
		// Writing the tails has taken time, and the session may be in another state now.
		if (this.host.state !== state && this.due(true) !== kind) return { kind: "interrupted" };
		// All saves that have waited for the same generation start now, and may have used up the requests.
		if (hadRoom && budget.isShort()) return { kind: "interrupted" };
		const plain = part !== undefined ? saving(part) : this.unsaved.withoutData(this.host.state, this.live.stable);
		const data = part?.data ?? this.live.stable;
		const looks = kind === "save" || (kind === "touch" && this.host.state.kind === "open");
		const body = looks ? this.lastLook.guard(plain, data) : plain;
		const keepsLock = kind === "release" ? this.lastLook.watch(data) : undefined;
		const { state: now } = this.host;
		invariant(
			!hasData || now.kind !== "reserved" || !now.sent,
			"no save comes between the writes of a commit (rule E6)",
		);
		const started = context.store.platform.clock();
		const answer = this.sender.send(
			repeated ?? { body, part, releases, keepsLock, isSave: kind === "save" },
			{ current: this.live.stable, userIds: this.host.profile.userIds },
			"nobody",
		);
		if (hasEnded(this.host.state)) return { kind: "over" };
		if (answer.success && this.hasFailed) this.tail.retryAfterOutage();
		this.hasFailed = !answer.success;
		if (!answer.success) return { kind: "failed", error: answer.error };
		if (answer.value.write === undefined && answer.value.keep !== "mine") return this.kept(answer.value, releases);
		// The store answers again, so the data of now can follow.
		if (repeated !== undefined && this.isDirty()) return { kind: "interrupted" };
		// A write that timed out may have missed late changes. Write again only if this one lacks them too.
		const isOwed = this.lastLook.takeDebt() && (this.lastLook.isTaking() || this.isDirty());
		if (releases ? leavesLock(answer.value) : isOwed) return { kind: "interrupted" };
		context.metric("save.seconds", context.store.platform.clock() - started, { kind });
		if (hasData) this.host.profile.onSaved.fire();
		if (!releases) {
			this.isUrged = false;
			if (this.host.state.kind === "returning") this.host.dispatch({ kind: "landed" });
			return { kind: "written" };
		}
		const lost = this.hasUnsaved() ? releasedWithout(this.host.name, this.host.state) : undefined;
		if (lost !== undefined) logWarning(context.store.platform, lost.code, lost.text, this.host.name);
		this.host.end({ kind: "landed" });
		return { kind: "over" };
	}

	public onFailed(kind: WriteKind, cause: BatonError, isLasting: boolean): void {
		const { metric, store } = this.host.context;
		metric("save.failed", 1, { kind, type: cause.type });
		unprotectedReminderOf(store.platform).noteFailure();
		const isRefused = kind === "release" && cause.kind === "rejected" && this.host.state.kind === "leaving";
		if (isRefused) this.host.dispatch({ kind: "refused", why: cause });
		if (this.host.state.kind === "returning" && this.host.state.by === "rejoin") this.host.goOnUnsaved();
		if (!isLasting) return;
		logWarning(store.platform, "save_failing", failingWrite(this.host.name, kind, cause), this.host.name);
		metric("save.failing", 1, { kind });
	}

	public onBroken(why: BatonError): void {
		if (!hasEnded(this.host.state)) this.host.end({ kind: "lost", why });
	}

	public onTried(): void {
		this.host.changes.tell();
	}

	/** The data that may go to the record. For somebody who waits, they are those of now or newer. Yields. */
	private writeAhead(isAwaited: boolean): DataPart {
		const { ledger, unsaved } = this;
		backlogOf(this.host.context.store.platform).awaitEditor();
		const needsNew = isAwaited || unsaved.confirmed === undefined || ledger.isStored(unsaved.confirmed.data);
		// Data that the record may have already need not be written ahead, unless their release would end a will (rule E16).
		const isKnown = ledger.mayHold(this.live.stable) && !this.tail.hasBequeathed();
		const allowed = isKnown ? "current" : this.tail.writeAhead(needsNew);
		const older = allowed === "confirmed" ? unsaved.confirmed : undefined;
		unsaved.supersede();
		return older ?? this.partOf(this.live.stable);
	}

	private onStored(part: DataPart | undefined, written: StoredRecord | undefined): void {
		this.mailbox.acknowledge(part?.messages);
		if (written !== undefined) {
			this.host.inbox.receive(written.Meta.Inbox);
			this.traffic.note(written.Meta);
			this.traffic.warnIfLarge(this.live.stable);
		}
		// What an ended session hears late is older than its end: the user may be erased.
		if (part !== undefined && !hasEnded(this.host.state))
			this.host.context.saved(this.host.name.key, part.data, this.host.profile.userIds);
	}

	/** A write was answered, and has changed nothing. */
	private kept(kept: Kept, releases: boolean): Outcome {
		if (kept.keep === "behind") return { kind: "interrupted" };
		if (kept.keep === "superseded") return { kind: "failed", error: supersededSave(this.host.name) };
		if (kept.keep !== "lost")
			return { kind: "failed", error: unresolvedTransaction(this.host.name.store, this.host.name.key) };
		const { state } = this.host;
		if (sameData(kept.record?.Data, this.live.stable)) this.handedOn = this.live.stable;
		const isPassedOn = releases && (kept.why === "taken" || kept.why === "unlocked");
		// The mark has invited the other server, and a release that was slow or held back comes after it.
		const isGivenUp = isPassedOn && state.kind === "leaving" && state.isMarked === true;
		if (isGivenUp && !this.hasUnsaved()) this.host.end({ kind: "landed" });
		else if (isGivenUp || (isPassedOn && this.ledger.mayBeReleased()))
			this.host.end({ kind: "lost", why: untoldRelease(this.host.name, kept.holder) });
		else this.host.lose(kept);
		return { kind: "over" };
	}
}
