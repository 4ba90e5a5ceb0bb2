import { BatonError } from "../errors";
import { internalsOf } from "../handoff/handoff";
import { isFresh, LifeWatch, takeoverBy } from "../handoff/lifeWatch";
import { Entered, Knowledge, Obstacle, ReadTrade, TakenLock } from "../record/entry";
import { formatOf, FoundElsewhere } from "../legacy/importLegacy";
import { Claim, staleAfter } from "../record/ownership";
import {
	droppedWill,
	foreignFormat,
	invalidRecord,
	lockedByLegacy,
	lockedElsewhere,
	refusedTail,
	unreadElsewhere,
	unresolvedTransaction,
} from "../record/recordErrors";
import { FENCED_SEQ, Outcome } from "../record/shape";
import { countsFor } from "../record/tail";
import { Takeover } from "../record/takeover";
import { StoredLock, StoredPending } from "../record/types";
import { err, ok, Result } from "../result";
import { FoundTails, isWillOf, leftFor } from "../tails/generation";
import { noteRefusal } from "../tails/spill";
import { Operation, retried } from "../util/operation";
import { ONE_TRY } from "../util/retry";
import { Sighting } from "../util/sighting";
import { COMMIT, PROOF, TAILS } from "../util/timing";
import { logWarning, Subject } from "../util/warnings";
import { claimOf, ClearingContext } from "./context";
import { Decisions } from "./decisions";
import { findElsewhere } from "./elsewhere";
import { Execution, executorOf } from "./executor";
import { entryOf, isJournal, isSettled } from "./journal";
import { readRecord } from "./journalStore";
import { isOutcome } from "./markerStore";
import { isPointer, Recovery } from "./recovery";
import { txTokens } from "./txLock";

/** The most tries of one request, so that it ends in any case. Two minutes with the usual pauses need fewer. */
const MOST_TRIES = 300;

/**
 * Why somebody enters a record, which decides what may be done about a trade or transaction on it:
 *
 * - `load`: it will own the key, so it finishes trades, and has undecided transactions aborted at once.
 * - `flush`: it finishes trades, and gives a transaction its time to end.
 * - `fetch`: the same for transactions; of a trade it reads the journal. Writes nothing to the record.
 * - `peek`: only reads. What is undecided counts as aborted for now.
 */
export type Purpose = "load" | "flush" | "fetch" | "peek";

/** What the requests of one profile for one key remember from one to the next. */
export class KeyMemory {
	/** The decided transactions that the record may still carry. */
	public readonly decisions = new Decisions();
	public readonly locks: Sighting;
	public readonly pendings: Sighting;

	public constructor({ store }: Pick<ClearingContext<object>, "store">) {
		this.locks = new Sighting(store.platform);
		this.pendings = new Sighting(store.platform);
	}
}

/** What is known of the next try. */
export interface NextTry {
	/** What stands in the way; undefined where the store did not answer. */
	readonly obstacle: Obstacle | undefined;
	/** Something was learned or cleared, so there is nothing to wait for. */
	readonly atOnce: boolean;
}

/** One request to enter a record. */
export interface ClearingRequest {
	readonly key: string;
	/** The users whose record it is, where they are known. */
	readonly userIds?: ReadonlyArray<number>;
	readonly purpose: Purpose;
	readonly memory: KeyMemory;
	/** Token of the lock that is to be taken; empty where none is. */
	readonly token: string;
	/** Token of a trade's pointer, or id of a transaction, that an operator gives up. */
	readonly abandons?: string;
	/** It tries to read the tail of a stale lock until this one's deadline. */
	readonly operation?: Operation;
	/** Or until this moment, at which its caller would take even a young lock without its tail. */
	readonly overdueAt?: number;
	/** Seconds until its caller takes this very lock, whatever its age. Does not yield. */
	readonly overdueIn?: (lock: StoredLock) => number | undefined;
	/** Whether its caller asks the holders of session locks for them. */
	readonly asksHolder?: boolean;
	/** Set by sweeps, which never give up a will that another server or a later try could apply. */
	readonly sparesWill?: boolean;
	/** What its caller knows that lets the next try take another server's lock. Does not yield. */
	readonly takeover?: () => Takeover | undefined;
	/** Asked before every further try. May yield, unless that is to come `atOnce`. Returns the error to end with. */
	readonly pause: (why: BatonError, next: NextTry) => BatonError | undefined;
}

/** How a request goes on after an obstacle: over, or with another try, `atOnce` where something was learned or cleared. */
type Step = { readonly failed: BatonError } | { readonly again: BatonError; readonly atOnce: boolean };

/** What the next try goes by. */
export type Known = Knowledge & { readonly claim: Claim };

/** What a try came to; `failed`: the request is over. */
export type Tried<R> = { readonly through: R } | { readonly obstacle: Obstacle } | { readonly failed: BatonError };

/** Makes the tries of one request, and clears what stands in the way between them. */
export class Clearing<T extends object> {
	/** Token of a lock of this server that nothing here owns: the next try may take it. */
	public orphan?: string;
	/** What the old library has left elsewhere, once it was looked for. */
	public elsewhere?: FoundElsewhere;
	private claim?: Claim;
	/** What the last try went by, and the last that had any: its answer may have been lost. */
	private takeover?: Takeover;
	private lastTakeover?: Takeover;
	/** A stale lock whose holder does not beat, and what ends the watch over that. */
	private byAge?: { readonly takeover: Takeover; readonly stop: () => void };
	/** The last will that this request has tried to store, and how that has ended. */
	private executed?: { readonly id: string; readonly execution: Execution };
	/** Turn of a transaction's lock that has expired: this server has seen it for as long as it lasts. */
	private expiredTxTurn?: number;
	private isTimeAsked = false;
	private sparesTail = true;
	private abandons?: string;
	/** The trade whose journal was read, and the token of one whose journal was not there. */
	private trade?: ReadTrade;
	private missing?: string;

	public constructor(
		private readonly context: ClearingContext<T>,
		private readonly request: ClearingRequest,
	) {}

	/**
	 * Makes tries until one gets through. Yields. Errors: those that `attempt` gives and `pause` does not wait for, and
	 * those of the record.
	 */
	public run<R>(attempt: (known: Known) => Result<Tried<R>>): Result<R> {
		const result = this.tries(attempt);
		this.forgetAge();
		return result;
	}

	private tries<R>(attempt: (known: Known) => Result<Tried<R>>): Result<R> {
		for (let tries = 1; ; tries++) {
			const tried: Result<Tried<R>> = this.executeWill() ?? attempt(this.knowledge());
			// A will is given up for one key that fails, and not for an outage.
			if (!tried.success && this.executed?.execution === "failing") this.executed = undefined;
			if (tried.success && "through" in tried.value) return ok(tried.value.through);
			const obstacle = tried.success && "obstacle" in tried.value ? tried.value.obstacle : undefined;
			const step = this.after(tried, obstacle);
			if ("failed" in step) return err(step.failed);
			if (tries >= MOST_TRIES) return err(step.again);
			const ended = this.request.pause(step.again, { obstacle, atOnce: step.atOnce });
			if (ended !== undefined) return err(ended);
		}
	}

	/** A will comes before any of its locks is taken (rule E18). Yields if there is one. Returns why no try may follow yet. */
	private executeWill(): Result<Tried<never>> | undefined {
		const { store, markers } = this.context;
		const { key, purpose, operation, sparesWill, memory } = this.request;
		const takeover = this.nextTakeover();
		if (takeover?.will === undefined || takeover.will.id === this.executed?.id) return undefined;
		const { will, proof, silentToken } = takeover;
		const execute = (): Execution => executorOf(store.platform).execute({ ...takeover, will }, markers);
		const unresolved = unresolvedTransaction(store.name, key);
		let execution = execute();
		const isFinal = isOutcome(execution) || execution === "unfit";
		if (execution === "lapsed" || (!isFinal && sparesWill === true)) return err(unresolved);
		// A place that lacks a driver may be the game's only entrance, so its players cannot wait for another.
		if (!isFinal && !(execution === "elsewhere" && purpose === "load")) {
			const refusal = typeIs(execution, "table") ? execution.refusal : undefined;
			const limit = refusal !== undefined ? TAILS.refused : TAILS.failingWill;
			const noted = this.leaveToOthers(will.jobId, proof?.token ?? silentToken!, limit);
			// The timer is in a DataStore, whose outage must not keep the players of another backend out.
			const left = noted.success || store.traits.isDataStore ? noted : ok(0);
			const putOff = (why: BatonError, isOver = operation !== undefined && operation.left() <= 0) =>
				isOver ? ok({ failed: why }) : err(why);
			if (!left.success) return putOff(left.error);
			if (left.value > 0 && refusal === undefined) return putOff(unresolved);
			if (left.value > 0) return putOff(refusedTail(store.name, key, refusal!, left.value), purpose === "load");
			// The failure may stem from an outage that has just ended, so the last try follows the spill's answer.
			if (execution === "failing") execution = execute();
			if (execution === "lapsed") return err(unresolved);
		}
		this.executed = { id: will.id, execution };
		if (isOutcome(execution)) memory.decisions.find(will.id, execution);
	}

	private nextTakeover(): Takeover | undefined {
		if (this.byAge?.takeover.holds() === false) this.forgetAge();
		return this.byAge?.takeover ?? this.request.takeover?.();
	}

	/**
	 * The next tries may take this lock if it is stale: its holder has left `tails`, and does not beat. That counts until it
	 * is seen to beat again (rule 2.3). Does not yield.
	 */
	public takeByAge({ JobId, Token }: StoredLock, tails: FoundTails): void {
		const { store, observer } = this.context;
		const { holds, stop } = internalsOf(observer!).lives.watchOf(JobId).watchSilence();
		const left = leftFor(JobId, tails, { driver: store.place, key: this.request.key }, Token);
		const takeover = { ...left, silentToken: Token, holds };
		this.forgetAge();
		this.byAge = { takeover, stop };
	}

	/** The other locks of a will may be young, and only a proof takes those. Yields until there is one, 15 s at most. */
	private proveWill(lock: StoredLock, watch: LifeWatch): void {
		const { store } = this.context;
		const { key, operation } = this.request;
		if (this.byAge?.takeover.will === undefined || lock.Presence !== true) return;
		const stop = watch.wait(() => {});
		// No later than any other proof may end (rule T4.6).
		const death = watch.verdict(PROOF.whole + math.min(0, operation?.left() ?? 0), operation);
		if (death === "alive") this.forgetAge();
		if (death === "alive" || !isFresh(death, store.platform.clock())) return stop();
		const takeover = { ...takeoverBy(watch, death, { driver: store.place, key }, lock), silentToken: lock.Token };
		this.forgetAge();
		this.byAge = { takeover, stop };
	}

	private forgetAge(): void {
		this.byAge?.stop();
		this.byAge = undefined;
	}

	/** Says whose lock a write has taken away, where a player may have lost something by it. Does not yield. */
	public reportEntered({ took, tookLegacy }: Entered): void {
		if (took !== undefined) this.report(took);
		if (tookLegacy === undefined) return;
		const { store, gate, metric } = this.context;
		const { library } = formatOf(gate.rules.importLegacy)!;
		metric("lock.taken", 1, { verdict: "stale" });
		logWarning(
			store.platform,
			"old_library_crashed",
			`Baton: moved "${this.request.key}" in store "${store.name}" over from ${library}, whose session ${tookLegacy} has ` +
				`not written it for too long; what that session had not saved is lost`,
			this.subject(),
		);
	}

	private report({ lock, verdict, refusedTail: refusal, recovered }: TakenLock): void {
		const { store, metric, observer } = this.context;
		const { request } = this;
		const { tail, gap, proof, will }: Partial<Takeover> = this.lastTakeover ?? {};
		metric("lock.taken", 1, { verdict });
		if (tail !== undefined && observer !== undefined)
			internalsOf(observer).peers.discard(lock.JobId, {
				driver: store.place,
				key: request.key,
				token: lock.Token,
			});
		if (recovered !== undefined && tail?.W !== undefined)
			this.context.recovered?.(request.key, recovered, tail.W, request.userIds);
		if (refusal !== undefined) {
			metric("tails.uncovered", 1, { cause: "refused" });
			logWarning(
				store.platform,
				"recovery_rejected",
				`Baton: "${this.request.key}" in store "${store.name}" is back without what server ${lock.JobId} had not saved, ` +
					`because no load would work with that: ${refusal}`,
				this.subject(),
			);
		}
		// A record may carry a will whose tails are gone.
		const decided = request.memory.decisions.noted.filter(({ id }) => isWillOf(id, lock.JobId));
		const hadWill =
			(will !== undefined || !decided.isEmpty()) && (lock.Seq === FENCED_SEQ || countsFor(tail?.N, lock));
		if (hadWill && decided.every(({ outcome }) => outcome !== "committed")) {
			metric("edits.dropped", 1);
			logWarning(
				store.platform,
				"edits_dropped",
				droppedWill(store.name, request.key, lock.JobId),
				this.subject(),
			);
		}
		// Nobody has lost anything by these: an own lock, one that was given up, and an expired one of a transaction.
		if (verdict === "orphan" || verdict === "givenUp" || lock.Tx === true) return;
		const staleBy =
			proof?.isOverdue === true
				? "which has not answered, and whose heartbeats cannot be read"
				: `which has not written it for over ${staleAfter(lock, this.context)} s`;
		const why = verdict === "stopped" ? "which has stopped" : staleBy;
		const loss = gap !== undefined ? `. What it had not saved may be lost: ${gap}` : "";
		if (gap !== undefined) metric("tails.uncovered", 1, { cause: "missing" });
		if (lock.Presence !== undefined && observer !== undefined) internalsOf(observer).sweep.plan(lock.JobId);
		logWarning(
			store.platform,
			gap === undefined ? "lock_taken" : "log_missing",
			`Baton: took the lock of "${this.request.key}" in store "${store.name}" from server ${lock.JobId}, ${why}${loss}`,
			this.subject(),
		);
	}

	/** What this server knows of time, of its own locks and of what was met, for a try that begins now. Does not yield. */
	private knowledge(): Known {
		const { request, expiredTxTurn, trade, orphan, abandons, elsewhere } = this;
		this.takeover = this.nextTakeover();
		this.lastTakeover = this.takeover ?? this.lastTakeover;
		const { silentToken, proof, tail, holds }: Partial<Takeover> = this.takeover ?? {};
		const { store, observer } = this.context;
		const claim: Claim = {
			...claimOf(this.context, request.token),
			otherTokens: new Set([...txTokens(store.platform)]),
			txTtlSeconds: COMMIT.lease,
			asksPresence: observer !== undefined,
			silentToken,
			expiredTxTurn,
			stoppedProof: proof,
			holds,
		};
		this.claim = claim;
		const decided = request.memory.decisions.noted;
		return { claim, decided, trade, takeOrphan: orphan, abandons, tail, sparesTail: this.sparesTail, elsewhere };
	}

	private after(tried: Result<Tried<unknown>>, obstacle: Obstacle | undefined): Step {
		if (!tried.success) return { again: tried.error, atOnce: false };
		return "failed" in tried.value ? tried.value : this.clear(obstacle!);
	}

	private clear(obstacle: Obstacle): Step {
		const { key, userIds, purpose } = this.request;
		const { name } = this.context.store;
		switch (obstacle.keep) {
			case "held":
				return this.held(obstacle.lock, obstacle.needsStoreTime, obstacle.needsPresence);
			case "legacy": {
				const locked = lockedByLegacy(name, key, this.context.gate.rules, obstacle.holder);
				return { again: locked, atOnce: obstacle.needsStoreTime && this.learnsTime() };
			}
			case "elsewhere": {
				const found = findElsewhere(this.context, key, userIds);
				if (!found.success)
					return purpose === "load" ? { again: found.error, atOnce: false } : { failed: found.error };
				this.elsewhere = found.value;
				return { again: unreadElsewhere(name, key, "it has just been found"), atOnce: true };
			}
			case "orphan": {
				const isKnown = this.orphan === obstacle.lock.Token;
				this.orphan = obstacle.lock.Token;
				return { again: lockedElsewhere(name, key, obstacle.lock), atOnce: !isKnown };
			}
			case "tail":
				return this.refused(obstacle.lock, obstacle.reason);
			case "pending":
				return this.undecided(obstacle.pending, obstacle.updatedTime);
			case "pointer":
				return this.traded(obstacle.pointer);
			case "outdated":
			case "mismatch":
				this.orphan = obstacle.orphan?.Token ?? this.orphan;
				return {
					failed: foreignFormat(name, key, obstacle.keep, obstacle.stored, this.context.gate),
				};
			case "invalid":
				return { failed: invalidRecord(name, key, obstacle.reason) };
		}
	}

	private held(lock: StoredLock, needsStoreTime: boolean, needsPresence: boolean): Step {
		const { context, request } = this;
		const again = lockedElsewhere(context.store.name, request.key, lock);
		if (needsStoreTime && this.learnsTime()) return { again, atOnce: true };
		this.forgetAge();
		const watch =
			lock.Presence !== undefined && context.observer !== undefined
				? internalsOf(context.observer).lives.watchOf(lock.JobId)
				: undefined;
		// A watch that began now would hold an expired lock for longer than a young one.
		const isAlmostOverdue = (request.overdueIn?.(lock) ?? math.huge) < PROOF.verdict;
		if (needsPresence && !isAlmostOverdue) {
			const { operation, overdueAt = math.huge } = request;
			const deadline = operation?.deadline ?? context.store.platform.clock() + PROOF.whole;
			// Its last round of reads has to be over by then.
			const tails = watch!.tailsByAge(math.min(deadline, overdueAt - PROOF.verdict), operation);
			if (!tails.success) return { again: tails.error, atOnce: false };
			if (tails.value === "cancelled") return { again, atOnce: true };
			if (tails.value !== "alive") {
				this.takeByAge(lock, tails.value);
				this.proveWill(lock, watch!);
				return { again, atOnce: true };
			}
			// Nobody asks for this lock, and it may be an orphan. A hint has its holder clear an orphan, and kicks nobody.
			const { store, observer } = context;
			const hint = (): void => observer!.hint(store.place, request.key, lock.JobId, lock.Token, false);
			if (request.asksHolder !== true) store.platform.task.spawn(hint);
		}
		if (lock.Tx === true && request.memory.locks.secondsOf(lock.Turn) >= (lock.Expires ?? COMMIT.lease)) {
			const isNew = this.expiredTxTurn !== lock.Turn;
			this.expiredTxTurn = lock.Turn;
			if (isNew) return { again, atOnce: true };
		}
		return { again: watch?.failure ?? again, atOnce: false };
	}

	/**
	 * Leaves a lock's tail or will to other servers for `seconds` from the first call on any server, and calls their sweeps.
	 * Yields. Returns the seconds that are left. Errors: `roblox`.
	 */
	private leaveToOthers(jobId: string, token: string, seconds: number): Result<number> {
		const { store, observer } = this.context;
		const noted = noteRefusal(internalsOf(observer!).peers.spills, jobId, {
			driver: store.place,
			key: this.request.key,
			token,
		});
		if (!noted.success) return noted;
		const left = math.max(0, seconds - (noted.value ?? math.huge));
		if (left > 0) internalsOf(observer!).sweep.call(jobId);
		return ok(left);
	}

	private refused({ JobId, Token }: StoredLock, reason: string): Step {
		const left = this.leaveToOthers(JobId, Token, TAILS.refused);
		if (!left.success) return { again: left.error, atOnce: false };
		const why = refusedTail(this.context.store.name, this.request.key, reason, left.value);
		this.sparesTail = left.value > 0;
		if (!this.sparesTail) return { again: why, atOnce: true };
		// A flush keeps its edits, and comes again.
		return this.request.purpose === "load" ? { failed: why } : { again: why, atOnce: false };
	}

	/** Asks the store for its time, once. Returns whether the next try knows the time already. */
	private learnsTime(): boolean {
		if (this.isTimeAsked) return false;
		const { store } = this.context;
		if (this.request.asksHolder !== true) {
			this.isTimeAsked = store.learnTime();
			return this.isTimeAsked;
		}
		// Most locks are young, and their holders are to be asked without delay.
		this.isTimeAsked = true;
		store.platform.task.spawn(() => {
			this.isTimeAsked = store.learnTime();
		});
		return false;
	}

	/** The next try names the outcome, which counts only where that very transaction is still on the record. */
	private undecided(pending: StoredPending, updatedTime: number | undefined): Step {
		const { request, context } = this;
		const { decisions } = request.memory;
		const again = unresolvedTransaction(context.store.name, request.key);
		const found = this.outcomeOf(pending, updatedTime);
		if (found.success) {
			if (found.value !== undefined) decisions.find(pending.Id, found.value);
			return { again, atOnce: found.value !== undefined };
		}
		if (found.error.type === "tx_marker_invalid" && request.abandons === pending.Id) {
			decisions.find(pending.Id, "aborted");
			this.warnAbandoned("transaction", found.error);
			return { again, atOnce: true };
		}
		const waits = request.purpose === "load" && found.error.retryable === true;
		return waits ? { again: found.error, atOnce: false } : { failed: found.error };
	}

	/** The outcome of a transaction that is not this server's own; undefined while its coordinator may still finish. */
	private outcomeOf(pending: StoredPending, updatedTime: number | undefined): Result<Outcome | undefined> {
		const { context, request } = this;
		const { markers, retry, store } = context;
		if (request.purpose === "load") return markers.decide(pending.Id, "aborted", ONE_TRY);
		const reads = () => markers.read(pending.Id);
		if (request.purpose === "peek") {
			const read = reads();
			return read.success ? ok(read.value ?? "aborted") : read;
		}
		const ttl = math.min(pending.Expires ?? COMMIT.coordinator, context.isClosing ? COMMIT.closing : math.huge);
		const now = store.now();
		const isOld = now !== undefined && updatedTime !== undefined && now - updatedTime > ttl;
		// An abort tears nothing, since the marker keeps the first decision. But it drops the edits on top of the commit.
		if (request.memory.pendings.secondsOf(pending.Id) >= ttl || isOld) {
			return markers.decide(pending.Id, "aborted", retry);
		}
		return retried(store.platform, retry, reads);
	}

	/** A trade is on the record: its journal decides, before anyone sees the data. */
	private traded(pointer: unknown): Step {
		const { context, request } = this;
		const again = unresolvedTransaction(context.store.name, request.key);
		if (request.purpose === "fetch" || request.purpose === "peek") return this.readJournal(pointer, again);
		const { problemOf } = context.gate.rules;
		const recovery = new Recovery(context.store, context.ttlSeconds);
		const resolved = recovery.resolve(request.key, pointer, this.claim, this.takeover?.tail, problemOf);
		if (resolved.success) {
			if (resolved.value !== undefined) this.report(resolved.value);
			return { again, atOnce: true };
		}
		if (this.takeover?.holds() === false) return { again, atOnce: true };
		const token = typeIs(pointer, "table") ? (pointer as { Token?: unknown }).Token : undefined;
		const isAbandoned = request.abandons !== undefined && request.abandons === token && this.abandons === undefined;
		if (resolved.error.type !== "recovery_failed" || !isAbandoned) return { failed: resolved.error };
		this.abandons = request.abandons;
		this.warnAbandoned("trade", resolved.error);
		return { again, atOnce: true };
	}

	private readJournal(pointer: unknown, unresolved: BatonError): Step {
		if (!isPointer(pointer)) return { failed: unresolved };
		const found = readRecord(this.context.store, pointer.Key);
		if (!found.success) return { failed: found.error };
		const journal = found.value?.value;
		const { key } = this.request;
		const entry = isJournal(journal, pointer.Token) ? entryOf(journal, key) : undefined;
		// The journal may have been finished and removed since the record was read: only the same pointer, met again, fails.
		if (!isJournal(journal, pointer.Token) || entry === undefined) {
			const isSame = this.missing === pointer.Token;
			this.missing = pointer.Token;
			return isSame ? { failed: unresolved } : { again: unresolved, atOnce: true };
		}
		const applies = journal.State === "Committed" && !isSettled(journal, key);
		this.trade = { token: pointer.Token, data: applies ? entry.Data : undefined };
		return { again: unresolved, atOnce: true };
	}

	private subject(): Subject {
		return { store: this.context.store.name, key: this.request.key };
	}

	private warnAbandoned(what: string, cause: BatonError): void {
		const { store } = this.context;
		logWarning(
			store.platform,
			"commit_abandoned",
			`Baton: the unfinished ${what} of "${this.request.key}" in store "${store.name}" is given up, as the load was told ` +
				`to: its data stay as they are. ${cause.message}`,
			this.subject(),
		);
	}
}
