import { Backend } from "../backend/backend";
import { Store, StoreClock } from "../backend/store";
import { BatonError } from "../errors";
import { Platform } from "../platform/platform";
import { RecordRules, TakenLock } from "../record/entry";
import { Claim } from "../record/ownership";
import { asTransform, shapeOf } from "../record/shape";
import { StoredTail } from "../record/tail";
import { StoredPointer } from "../record/types";
import { isPointerTo } from "../record/write";
import { err, ok, Result } from "../result";
import { retried } from "../util/operation";
import { quickFor } from "../util/retry";
import { COMMIT, DEFAULTS } from "../util/timing";
import {
	decideJournal,
	entryOf,
	isAllSettled,
	isJournal,
	isSettled,
	Journal,
	JournalDecision,
	journalIn,
	settleJournal,
} from "./journal";
import { changeJournal, readRecord, removeJournal } from "./journalStore";
import { fencePeer, recoverParticipant } from "./participant";

/** How often a peer is looked at whose holder writes it meanwhile. */
const LOOKS = 5;

/** Why a trade cannot be finished. */
export type RecoveryReason =
	| "malformed pending transaction"
	| "transaction journal is missing or invalid"
	| "transaction participant is missing or invalid"
	| "transaction participant is still owned";

/** Where a {@link Recovery} finds records and journals. */
export interface JournalContext {
	/** The name of the store. */
	readonly store: string;
	readonly platform: Platform;
	readonly backend: Backend;
	readonly storeClock?: StoreClock;
	readonly ttlSeconds?: number;
}

/**
 * Finishes trades that a crash or a failed save has interrupted. Every load does this by itself. The trade's journal
 * says whether it is committed. If that is not decided yet, the trade is aborted.
 */
export class Recovery {
	private readonly store: Store;
	private readonly ttlSeconds: number;

	/** @param ttlSeconds If `resolve` gets no `claim`, it takes no lock that is younger than this. */
	public constructor(context: Store | JournalContext, ttlSeconds = DEFAULTS.lockTtl) {
		if (context instanceof Store) {
			this.store = context;
			this.ttlSeconds = ttlSeconds;
		} else {
			const { store, platform, backend, storeClock = new StoreClock(platform.clock) } = context;
			this.store = new Store(store, platform, backend, storeClock);
			this.ttlSeconds = context.ttlSeconds ?? ttlSeconds;
		}
	}

	/** Ownership by the lock's age alone, for whoever brings no rule of their own. Yields where it asks for the time. */
	private byAge(): Claim {
		const { store, ttlSeconds } = this;
		const { platform, backend } = store;
		if (backend.hasStoreTime) store.learnTime();
		return {
			// Nobody's: it owns no lock.
			jobId: "",
			token: "",
			storeNow: store.now(),
			hasStoreTime: backend.hasStoreTime,
			wallNow: platform.time(),
			ttlSeconds,
			skewSeconds: 0,
		};
	}

	/** Whether a stored value is a well-formed journal for `token`. Does not yield. */
	public static valid(value: unknown, token: string): value is Journal {
		return isJournal(value, token);
	}

	/**
	 * Finishes the trade that `pending` names, for the record `key`. `claim` tells which locks may be taken. `tail` is
	 * what the lock's server had not saved, and `problemOf` tells whether a load works with that. `isProved` tells
	 * whether the claim's proof still counts, in place of its own `holds`. Returns the lock that was taken, if there was one. Yields.
	 * Errors: `recovery_failed`, with a {@link RecoveryReason} in its message; `roblox`.
	 */
	public resolve(
		key: string,
		pending: unknown,
		claim?: Claim,
		tail?: StoredTail,
		problemOf?: RecordRules["problemOf"],
		isProved?: () => boolean,
	): Result<TakenLock | undefined> {
		if (!isPointer(pending)) return err(this.failure(key, "malformed pending transaction"));
		const pointer = pending;
		const decided = this.journal(pointer.Key, (value) => decideJournal(value, pointer.Token, "Aborted"));
		if (!decided.success) return decided;
		const journal = journalIn(decided.value);
		if (journal === undefined)
			return this.failedUnlessMoved(key, pointer, "transaction journal is missing or invalid");
		const entry = entryOf(journal, key);
		if (entry === undefined) return err(this.failure(key, "transaction participant is missing or invalid"));
		const applies = journal.State === "Committed" && !isSettled(journal, key);
		const asked = { ...(claim ?? this.byAge()), holds: isProved ?? claim?.holds };
		const request = { claim: asked, pointer, entry: applies ? entry : undefined, tail, problemOf };
		const transform = asTransform((value, updatedTime) => recoverParticipant(value, updatedTime, request));
		const settled = this.tried(() => this.store.update(key, "caller", transform));
		if (!settled.success) return settled;
		const { report } = settled.value;
		if (report.write === undefined && report.keep === "owned") {
			return err(this.failure(key, "transaction participant is still owned"));
		}
		this.acknowledge(pointer.Key, pointer.Token, key);
		return ok(report.write !== undefined ? report.took : undefined);
	}

	/**
	 * Notes in the journal that the record `participant` is done. Removes the journal when all records are done. If this
	 * fails, the journal stays, which does no harm. Yields.
	 */
	public acknowledge(journalKey: string, token: string, participant: string): void {
		this.acknowledgeAll(journalKey, token, [participant]);
	}

	/** The same for several records. Yields. */
	public acknowledgeAll(journalKey: string, token: string, participants: ReadonlyArray<string>): void {
		const pointer = { Key: journalKey, Token: token };
		const noted = this.journal(journalKey, (value) => settleJournal(value, token, participants));
		let journal = noted.success ? journalIn(noted.value) : undefined;
		if (journal === undefined) return;
		const done = new Array<string>();
		for (const [peer] of pairs(journal.Entries)) {
			if (!isSettled(journal, peer) && this.isDone(peer, pointer)) done.push(peer);
		}
		if (!done.isEmpty()) {
			const settled = this.journal(journalKey, (value) =>
				settleJournal(value, token, [...participants, ...done]),
			);
			journal = settled.success ? journalIn(settled.value) : undefined;
		}
		if (journal !== undefined && isAllSettled(journal)) this.cleanup(journalKey);
	}

	/** Changes a journal, and tries again if that fails. Yields. */
	public update(key: string, decide: (value: unknown) => JournalDecision): Result<JournalDecision> {
		return this.journal(key, decide);
	}

	/** Removes a journal, if the backend can remove records. Yields. */
	public cleanup(journalKey: string): void {
		removeJournal(this.store, journalKey);
	}

	/**
	 * A peer that does not point at the journal is done, once a late prepare of it can no longer land. Tried like every
	 * other step: no later load comes upon a journal that a lost answer would leave here.
	 */
	private isDone(peer: string, pointer: StoredPointer): boolean {
		for (let look = 0; look < LOOKS; look++) {
			const seen = this.tried(() => readRecord(this.store, peer));
			if (!seen.success) return false;
			const before = seen.value?.value;
			const fenced = this.tried(() =>
				this.store.update(
					peer,
					"caller",
					asTransform((value) => fencePeer(value, pointer, before)),
				),
			);
			if (!fenced.success) return false;
			const { report } = fenced.value;
			if (report.write !== undefined || report.keep === "fenced") return true;
			if (report.keep === "points") return false;
		}
		return false;
	}

	private tried<R>(step: () => Result<R>): Result<R> {
		return retried(this.store.platform, quickFor(COMMIT.recovery), step);
	}

	private journal(key: string, decide: (value: unknown) => JournalDecision): Result<JournalDecision> {
		return changeJournal(this.store, key, decide);
	}

	/** A journal that is gone may have been finished meanwhile: only the same pointer, still there, is a failure. */
	private failedUnlessMoved(key: string, pointer: StoredPointer, reason: RecoveryReason): Result<undefined> {
		const found = readRecord(this.store, key);
		if (!found.success) return found;
		const shape = shapeOf(found.value?.value);
		const isSame = shape.kind === "record" && isPointerTo(shape.record.Meta.PendingTransaction, pointer);
		return isSame ? err(this.failure(key, reason)) : ok(undefined);
	}

	private failure(key: string, reason: RecoveryReason): BatonError {
		const { name: store } = this.store;
		const message = `Baton: transaction recovery failed: ${reason} ("${key}" in store "${store}", left as it is)`;
		return new BatonError("recovery_failed", message, { store, key });
	}
}

/** Whether a stored value is a pair of strings that may name a journal. Pure. */
export function isPointer(value: unknown): value is StoredPointer {
	if (!typeIs(value, "table")) return false;
	const { Key, Token } = value as unknown as StoredPointer;
	return typeIs(Key, "string") && typeIs(Token, "string");
}
