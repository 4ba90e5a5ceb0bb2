import { RecordInfo } from "../backend/backend";
import { LandedRun } from "../backend/landedRun";
import { asTransform } from "../record/shape";
import { acquire, AcquireDecision, Entered } from "../record/entry";
import { clearLock, giveBack, GiveBackDecision, GiveBackRequest } from "../record/giveBack";
import { givenBack, superseded } from "../record/recordErrors";
import { StoredRecord } from "../record/types";
import { Known, Tried } from "../recovery/request";
import { ok, Result } from "../result";
import { Changes } from "../util/changes";
import { Operation } from "../util/operation";
import { BackOff } from "../util/retry";
import { logWarning } from "../util/warnings";
import { HeldLock } from "./ledger";
import { LockContext, LockRequest, LockWait } from "./lockWait";

type Decision = AcquireDecision | { readonly write?: undefined; readonly keep: "superseded"; readonly asker: string };

/** A lock that was taken, and what it was taken on. */
export interface Acquisition {
	readonly lock: HeldLock;
	readonly record: StoredRecord;
	/** Seconds since the write before this one; undefined if there was none, or the store tells no time. */
	readonly idleSeconds?: number;
}

/** A lock on its way back. */
interface Return {
	readonly key: string;
	/** Its token, if it is tried again in the background. Each try reads the whole record. */
	readonly token?: string;
	readonly backOff: BackOff;
	readonly operation: Operation;
}

/** Takes session locks, waits for them, and gives back what is not wanted. */
export class Acquirer<T extends object> {
	private returning: ReadonlyArray<Return> = [];
	private isClosing = false;
	private readonly returned: Changes;
	private readonly hurried: Changes;

	public constructor(private readonly context: LockContext<T>) {
		this.returned = new Changes(context.store.platform);
		this.hurried = new Changes(context.store.platform);
	}

	/**
	 * Takes the lock of a record; yields. A try that was not answered recognizes itself in the next one. Where the load
	 * fails, whatever it has taken or may have taken is given back in the background.
	 */
	public acquire(request: LockRequest): Result<Acquisition> {
		const { store } = this.context;
		const wait = new LockWait(this.context, request);
		// What the last try that wrote has found. Its answer may be lost.
		const entered = new LandedRun<Entered>();
		const taken = wait.run((known) => this.attempt(request, known, wait, entered));
		if (!taken.success) {
			const { elsewhere } = wait.clearing;
			if (wait.mayHaveLanded) this.giveBack(request.key, wait.token, { ...this.context.gate.rules, elsewhere });
			this.clearMet(request.key, wait);
			return taken;
		}
		// No earlier lock can land any more, and its stamp would replace this session's (rule 4.3).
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

	/** Repeats a write that takes no lock until the record is free for it, and waits as a load does. Yields. */
	public whenFree<R>(request: LockRequest, attempt: (known: Known) => Result<Tried<R>>): Result<R> {
		const wait = new LockWait(this.context, request);
		const result = wait.run(attempt);
		if (!result.success) this.clearMet(request.key, wait);
		return result;
	}

	/**
	 * Gives a lock back without touching the data: in the background, until it is answered. `fresh` where it is not known
	 * to have been taken: then it must not be taken later either. Does not yield.
	 */
	public giveBack(key: string, token: string, fresh?: GiveBackRequest["fresh"]): void {
		this.tryUntilDone(key, token, (value, _, keyInfo) =>
			giveBack(value, { token, fresh: fresh !== undefined ? { ...fresh, keyInfo } : undefined }),
		);
	}

	/**
	 * Clears a lock of this server that nothing here owns. Yields until the first try is answered or has failed. Returns
	 * whether it was there, or may have been.
	 */
	public clearOrphan(key: string, token: string): boolean {
		const decide = (value: unknown): GiveBackDecision => clearLock(value, token, this.context.jobId);
		const clearing = this.begin(key);
		const answer = this.context.store.update(key, "player", asTransform(decide));
		this.finish(clearing);
		if (answer.success) return answer.value.report.write !== undefined;
		const isRetried = this.returning.some((each) => each.token === token);
		if (answer.error.retryable !== false && !isRetried) this.tryUntilDone(key, token, decide);
		return true;
	}

	/** Whether a lock is still on its way back. */
	public isGivingBack(): boolean {
		return !this.returning.isEmpty();
	}

	/** The server closes: tries of giving back come faster from now on. Does not yield. */
	public close(): void {
		this.isClosing = true;
		for (const { backOff } of this.returning) backOff.close();
		this.hurried.tell();
	}

	/** Yields until every lock is given back, or `deadline` on the platform's clock has passed. */
	public waitUntilGivenBack(deadline: number): void {
		this.returned.until(() => !this.isGivingBack(), deadline);
	}

	/** A wait has failed. Gives back the orphan that it has met. */
	private clearMet(key: string, { clearing }: LockWait<T>): void {
		if (clearing.orphan !== undefined) this.giveBack(key, clearing.orphan);
	}

	private attempt(
		{ key, userIds, operation }: LockRequest,
		known: Known,
		{ clearing, quota, other }: LockWait<T>,
		entered: LandedRun<Entered>,
	): Result<Tried<StoredRecord>> {
		const { store, gate, handoff, loadsWait = "player" } = this.context;
		const inputs = { ...known, ...gate.rules, time: store.platform.time(), presence: handoff?.flag() };
		const decide = (value: unknown, updatedTime: number | undefined, keyInfo?: RecordInfo): Decision => {
			quota.found = { value, writtenAt: updatedTime };
			const decision = acquire(value, updatedTime, { ...inputs, keyInfo });
			if (decision.write === undefined) return decision;
			const asker = other?.order?.laterAsker(decision.write);
			if (asker !== undefined) return { keep: "superseded", asker };
			entered.note(decision.entered, keyInfo);
			return decision;
		};
		const answer = quota.update(key, loadsWait, asTransform(decide, userIds), operation);
		if (!answer.success) return answer;
		const { report } = answer.value;
		if (report.write !== undefined || report.keep === "mine") {
			clearing.reportEntered(report.write !== undefined ? report.entered : entered.decided!);
			return ok({ through: report.write ?? report.record });
		}
		// A give-back of this token has come first: nothing can be taken under it any more.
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
		store.platform.task.spawn(() => {
			let isReported = false;
			while (!operation.isOver) {
				const answer = store.update(key, "nobody", asTransform(decide), operation);
				if (answer.success || operation.isOver) break;
				const { kind, retryable, message } = answer.error;
				// Without access, or with the server torn down, nothing of it can be on the record, or be mended.
				if (kind === "noAccess" || kind === "closing") break;
				if (backOff.failed(retryable !== false) && !isReported) {
					isReported = true;
					logWarning(
						store.platform,
						"unlock_failing",
						`Baton: the lock of "${key}" in store "${store.name}", taken for a load that failed, cannot be given ` +
							`back yet; Baton keeps trying. ${message}`,
						{ store: store.name, key },
					);
				}
				this.hurried.wait(backOff.seconds());
			}
			this.finish(begun);
		});
	}
}
