import { RecordInfo } from "../../backend/backend";
import { PossibleWrite } from "../../backend/possibleWrite";
import { acquire, AcquireDecision, Admitted } from "../../record/admission";
import { clearLock, giveBack, GiveBackDecision, GiveBackRequest } from "../../record/giveBack";
import { givenBack, superseded } from "../../record/recordErrors";
import { asTransform } from "../../record/shape";
import { StoredRecord } from "../../record/types";
import { AttemptFacts, AttemptResult } from "../../recovery/request";
import { ok, Result } from "../../result";
import { logWarning } from "../../util/diagnostics/warnings";
import { ConditionVariable } from "../../util/threads/conditionVariable";
import { Operation } from "../../util/threads/operation";
import { BackOff } from "../../util/threads/retry";
import { HeldLock } from "../writes/writeSequence";
import { LockContext, LockRequest, LockWait } from "./lockWait";

type Decision = AcquireDecision | { readonly write?: undefined; readonly keep: "superseded"; readonly asker: string };

/** A newly taken lock, and the record as of that write. */
export interface Acquisition {
	readonly lock: HeldLock;
	readonly record: StoredRecord;
	/** Seconds since the previous write of the record. Undefined if there was none, or the backend has no clock. */
	readonly idleSeconds?: number;
}

/** A running attempt to release a lock that no session uses. */
interface Return {
	readonly key: string;
	/**
	 * Set if the release is retried in the background, so that `clearOrphan` starts no second loop for this lock token.
	 */
	readonly token?: string;
	readonly backOff: BackOff;
	readonly operation: Operation;
}

/**
 * Takes session locks for loads, and releases locks that no session uses.
 *
 * Invariant (rule 1.4): if a load fails after a write that may have taken the lock, that lock is released in the
 * background. This server's heartbeat would otherwise protect it forever.
 */
export class Acquirer<T extends object> {
	private returning: ReadonlyArray<Return> = [];
	private isClosing = false;
	private readonly returned: ConditionVariable;
	private readonly hurried: ConditionVariable;

	public constructor(private readonly context: LockContext<T>) {
		this.returned = new ConditionVariable(context.store.platform);
		this.hurried = new ConditionVariable(context.store.platform);
	}

	/**
	 * Takes a record's lock. Yields. If a try's response is lost, the next try finds its own token in the lock. If the
	 * load fails, a lock that it may have taken is released in the background.
	 */
	public acquire(request: LockRequest): Result<Acquisition> {
		const { store } = this.context;
		store.hasSessions = true;
		const wait = new LockWait(this.context, request);
		// Remembers what the last try that wrote did to the record. If that try's response is lost, the retry finds its
		// own lock and writes nothing, so it reports this instead.
		const admitted = new PossibleWrite<Admitted>();
		const taken = wait.run((facts) => this.attempt(request, facts, wait, admitted));
		if (!taken.success) {
			const { elsewhere } = wait.resolver;
			if (wait.mayHaveLanded) this.giveBack(request.key, wait.token, { ...this.context.gate.rules, elsewhere });
			this.releaseOrphan(request.key, wait);
			return taken;
		}
		// Stop retrying the releases of earlier failed loads of this key. One could overwrite the `ReleasedToken` that
		// this session's own release stores, without which the session cannot be resumed (rule 4.3).
		for (const each of this.returning) if (each.key === request.key) this.finish(each);
		const { Token, Turn, Seq, Presence } = taken.value.Lock!;
		const [now, before] = [store.now(), wait.quota.found?.writtenAt];
		const idleSeconds = now !== undefined && before !== undefined ? now - before : undefined;
		return ok({
			record: taken.value,
			lock: { token: Token, turn: Turn, seq: Seq, presence: Presence },
			idleSeconds,
		});
	}

	/**
	 * Retries `attempt`, a write that needs an unlocked record, such as a restore. It waits for the lock's holder as a
	 * load does, but takes no lock. Yields.
	 */
	public whenFree<R>(request: LockRequest, attempt: (facts: AttemptFacts) => Result<AttemptResult<R>>): Result<R> {
		const wait = new LockWait(this.context, request);
		const result = wait.run(attempt);
		if (!result.success) this.releaseOrphan(request.key, wait);
		return result;
	}

	/**
	 * Releases a lock without changing the data, and retries in the background until that succeeds. Pass `fresh` if it
	 * is unknown whether the lock was taken: a missing record is then created as already released, so that a delayed
	 * write cannot lock it. Does not yield.
	 */
	public giveBack(key: string, token: string, fresh?: GiveBackRequest["fresh"]): void {
		this.tryUntilDone(key, token, (value, _, keyInfo) =>
			giveBack(value, { token, fresh: fresh !== undefined ? { ...fresh, keyInfo } : undefined }),
		);
	}

	/**
	 * Removes a lock that names this server but belongs to no session. Yields for the first try. Returns true if the
	 * lock was there, or may have been.
	 */
	public clearOrphan(key: string, token: string): boolean {
		const decide = (value: unknown): GiveBackDecision => clearLock(value, token, this.context.jobId);
		const resolver = this.begin(key);
		const answer = this.context.store.update(key, "player", asTransform(decide));
		this.finish(resolver);
		if (answer.success) return answer.value.report.write !== undefined;
		const isRetried = this.returning.some((each) => each.token === token);
		if (answer.error.retryable !== false && !isRetried) this.tryUntilDone(key, token, decide);
		return true;
	}

	/** Returns true while the release of an unused lock is still being tried, on `key` or else on any key. */
	public isGivingBack(key?: string): boolean {
		return this.returning.some((each) => each.key === (key ?? each.key));
	}

	/** Retries the releases of unused locks sooner, because the server is closing. Does not yield. */
	public close(): void {
		this.isClosing = true;
		for (const { backOff } of this.returning) backOff.close();
		this.hurried.tell();
	}

	/** Yields until all unused locks are released, or until `deadline` on the platform's clock. */
	public waitUntilGivenBack(deadline: number): void {
		this.returned.until(() => !this.isGivingBack(), deadline);
	}

	/** Releases a lock that an earlier failed load on this server left behind, if this load found one. */
	private releaseOrphan(key: string, { resolver }: LockWait<T>): void {
		if (resolver.orphan !== undefined) this.giveBack(key, resolver.orphan);
	}

	private attempt(
		{ key, userIds, operation }: LockRequest,
		facts: AttemptFacts,
		{ resolver, quota, other }: LockWait<T>,
		admitted: PossibleWrite<Admitted>,
	): Result<AttemptResult<StoredRecord>> {
		const { store, gate, handoff, loadsWait = "player" } = this.context;
		const inputs = { ...facts, ...gate.rules, time: store.platform.time(), presence: handoff?.flag() };
		const decide = (value: unknown, updatedTime: number | undefined, keyInfo?: RecordInfo): Decision => {
			quota.found = { value, writtenAt: updatedTime };
			const decision = acquire(value, updatedTime, { ...inputs, keyInfo });
			if (decision.write === undefined) return decision;
			const asker = other?.order?.laterAsker(decision.write);
			if (asker !== undefined) return { keep: "superseded", asker };
			admitted.note(decision.admitted, keyInfo);
			return decision;
		};
		const answer = quota.update(key, loadsWait, asTransform(decide, userIds), operation);
		if (!answer.success) return answer;
		const { report } = answer.value;
		if (report.write !== undefined || report.keep === "mine") {
			resolver.reportAdmitted(report.write !== undefined ? report.admitted : admitted.decided!);
			return ok({ through: report.write ?? report.record });
		}
		// The record's `ReleasedToken` is this load's own token, so the load can never take the lock.
		if (report.keep === "released") return ok({ failed: givenBack(store.name, key) });
		if (report.keep === "superseded") return ok({ failed: superseded(store.name, key, report.asker) });
		return ok({ obstacle: report });
	}

	private begin(key: string, token?: string): Return {
		const begun = { key, token, backOff: new BackOff(), operation: new Operation(this.context.store.platform) };
		if (this.isClosing) begun.backOff.close();
		this.returning = [...this.returning, begun];
		return begun;
	}

	private finish(ended: Return): void {
		ended.operation.isOver = true;
		this.returning = this.returning.filter((other) => other !== ended);
		this.returned.tell();
	}

	private tryUntilDone(
		key: string,
		token: string,
		decide: (value: unknown, heldTime?: number, keyInfo?: RecordInfo) => GiveBackDecision,
	): void {
		const { store } = this.context;
		const begun = this.begin(key, token);
		const { backOff, operation } = begun;
		// Retrying a late success could keep Roblox's queue so full that every try is late.
		const onLate = (): void => this.finish(begun);
		store.platform.task.spawn(() => {
			let isReported = false;
			while (!operation.isOver) {
				const answer = store.update(key, "nobody", asTransform(decide), operation, undefined, onLate);
				if (answer.success || operation.isOver) break;
				const { kind, retryable, message } = answer.error;
				// Retrying cannot help without API access, or after Roblox has ended this server's requests.
				if (kind === "noAccess" || kind === "closing") break;
				if (backOff.failed(retryable !== false) && !isReported) {
					isReported = true;
					logWarning(
						store.platform,
						"unlock_failing",
						`Baton: a failed load may have left its session lock on "${key}" in store ` +
							`"${store.name}", and it cannot be released yet. Other servers wait for ` +
							`it, and Baton keeps trying. Cause: ${message}`,
						{ store: store.name, key },
					);
				}
				this.hurried.wait(backOff.seconds());
			}
			this.finish(begun);
		});
	}
}
