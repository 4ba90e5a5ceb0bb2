import { BatonError } from "../errors";
import { Platform } from "../platform/platform";
import { Err, err, Result } from "../result";
import { MAY_TAKE_EFFECT, reasonOf } from "../util/causes";
import { healthMonitorOf } from "../util/diagnostics/healthMonitor";
import { isBroken, reportBug } from "../util/diagnostics/invariant";
import { errorText } from "../util/errorText";
import { Pace } from "../util/pace";
import { perPlatform } from "../util/perPlatform";
import { Operation, retried } from "../util/threads/operation";
import { inOwnThread } from "../util/threads/ownThread";
import { quickFor } from "../util/threads/retry";
import { answerWithin } from "../util/threads/timeLimit";
import { Waiter } from "../util/waiter";
import { Answer, Backend, BackendTraits, ReadRecord, Transform } from "./backend";
import { CLOCK_KEY, clockKeyOf, DEFAULT_SCOPE } from "./limits";
import { ReadLimiter } from "./readLimiter";
import { RequestBudget, requestBudgetOf } from "./requestBudget";
import { denialOf, isOrderedThrottled } from "./robloxErrors";
import { StoreAccess } from "./storeProbe";
import { storeWatchOf } from "./storeWatch";
import { timeoutOf, Tries, Waiting } from "./timeouts";
import { traitsOf } from "./traits";

/** A removal that has failed is tried again in the background. */
const REMOVALS = quickFor(300);

/** A request's priority for the budget: a commit's `step` is highest, then `other`, then the game's `lookup`. */
export type Rank = "step" | "other" | "lookup";

/** All DataStores use one service, so they share one latency estimate. */
const dataStorePaceOf = perPlatform(() => new Pace());

/**
 * Wraps a backend with a timeout on every call, because Roblox's requests can hang indefinitely.
 *
 * A timeout, or an exception from a custom backend, is returned as an error. The request may still have taken effect,
 * or may do so later.
 */
export class Store {
	/** The store's name and scope, which identify it on this server and in messages between servers. */
	public readonly place: string;
	public readonly traits: BackendTraits;
	/** The backend's name, unless it is a DataStore. In a log, it tells two stores of the same `place` apart. */
	public readonly backendName?: string;
	/** Called when an update ends or times out. Unless `isAnswered`, it may still be stored. Must not yield. */
	public onWrite?: (key: string, isAnswered: boolean) => void;
	/** True once a session has tried to load from this store. Only then does its deletion count for `health`. */
	public hasSessions = false;
	/** The server's budget, if the backend draws on it. */
	public readonly budget?: RequestBudget;
	private readonly reads?: ReadLimiter;
	/** The update in flight for each key. */
	private readonly sending = new Map<string, { readonly at: number; ended?: Waiter<true> }>();

	/** The latency of recent successful updates. */
	private readonly pace: Pace;
	/** Set while `learnTime` probes the store's clock, so that concurrent callers share one write. */
	private learning?: Waiter<true>;

	public constructor(
		public readonly name: string,
		public readonly platform: Platform,
		public readonly backend: Backend,
		public readonly clock: StoreClock,
		public readonly scope?: string,
	) {
		this.place = placeOf(name, scope);
		this.traits = traitsOf(backend);
		this.backendName = this.traits.isDataStore ? undefined : backend.name;
		this.pace = this.traits.isDataStore ? dataStorePaceOf(platform) : new Pace();
		if (!this.traits.isDataStore) return;
		this.budget = requestBudgetOf(platform);
		this.reads = new ReadLimiter(platform);
	}

	/**
	 * Applies `transform` to the record of `key` atomically. Yields; does not throw. Fails after the timeout for
	 * `waiting`, or once the caller resolves `ended`. The write may still be stored after that, so that a slow store
	 * makes progress, but the transform no longer runs once `operation` is over. `onLate` is called if the update
	 * succeeds after this call has returned.
	 *
	 * Updates of one key are serialized: each waits for the previous one, for at most the timeout of a save.
	 */
	public update<R>(
		key: string,
		waiting: Waiting,
		transform: Transform<R>,
		operation?: Operation,
		ended?: Waiter<Result<Answer<R>> | undefined>,
		onLate?: (answer: Answer<R>) => void,
	): Result<Answer<R>> {
		const { sending, platform } = this;
		const began = platform.clock();
		for (let other = sending.get(key); other !== undefined; other = sending.get(key)) {
			const left = other.at + timeoutOf("save") - platform.clock();
			if (left <= 0) break;
			other.ended ??= new Waiter<true>(platform);
			other.ended.wait(left);
		}
		if (ended?.resolved === true) return this.unanswered("the update", key, began);
		const mine: { readonly at: number; ended?: Waiter<true> } = { at: platform.clock() };
		sending.set(key, mine);
		// The backend may verify a cancel with a read (rule 0.4), so extend the timeout by that read's likely duration.
		// Estimate it from this update's time so far and the last update's latency.
		let checkSeconds: number | undefined;
		const seconds = this.timeout(waiting, operation);
		const least = math.min(this.pace.lastLimit(), seconds);
		const armed: Transform<R> = (value, info) => {
			// The caller has already returned if the operation is over, so the report is unused.
			const change = operation?.isOver === true ? { report: undefined as R } : transform(value, info);
			if (change.write === undefined) checkSeconds ??= math.clamp(platform.clock() - mine.at, least, seconds);
			return change;
		};
		let isLate = false;
		const call = (): Result<Answer<R>> => {
			const answer = this.caught("the update", key, () => this.backend.update(key, armed));
			if (answer.success) this.noteAnswer(answer.value, mine.at);
			else if (isBroken(answer.error.message)) reportBug(platform, answer.error.message);
			if (sending.get(key) === mine) sending.delete(key);
			this.onWrite?.(key, answer.success);
			if (isLate && answer.success) onLate?.(answer.value);
			mine.ended?.resolve(true);
			return answer;
		};
		const heard = answerWithin(platform, seconds, call, ended, () => checkSeconds);
		const result = heard ?? this.unanswered("the update", key, began);
		// A cancelled update does not show that writes work.
		this.monitor(key, result, { isWrite: !result.success || result.value.wrote }, true);
		if (heard !== undefined) return heard;
		isLate = true;
		if (operation !== undefined) operation.timeouts += 1;
		this.onWrite?.(key, false);
		return result;
	}

	/** Reads the record, bypassing the cache. Yields, with the same timeout as {@link update}. Does not throw. */
	public read(key: string, waiting: Waiting): Result<ReadRecord | undefined> {
		return this.within("the read", key, waiting, () => this.backend.read(key, true));
	}

	/** Like {@link read}, but rate-limited by {@link sparing}. For reads that players can trigger at will. */
	public readSparing(key: string, waiting: Waiting, rank: Rank = "other"): Result<ReadRecord | undefined> {
		return this.sparing(key, waiting, rank, (onValue) => {
			const found = this.read(key, waiting);
			if (found.success) onValue(found.value?.value);
			return found;
		});
	}

	/**
	 * Delays `call`, a read of `key`, so that commits keep their share of the key's read quota and requests of a higher
	 * {@link Rank} get the budget first. `call` must pass the value that it reads to `onValue`, which counts its size
	 * against that quota. Yields. Returns a throttling error if either wait is too long. A commit's `step` never waits
	 * for the request budget.
	 */
	public sparing<R>(
		key: string,
		waiting: Waiting,
		rank: Rank,
		call: (onValue: (value: unknown) => void) => Result<R>,
	): Result<R> {
		const { reads, budget } = this;
		if (reads === undefined) return call(() => {});
		const hasTurn = (): boolean =>
			rank === "step" || (rank === "lookup" ? budget!.giveWayToAll() : budget!.giveWay());
		return (
			inOwnThread(this.platform, () =>
				reads.run(key, rank === "step" ? 0 : timeoutOf(waiting), (onValue) =>
					hasTurn() ? call(onValue) : undefined,
				),
			) ?? this.throttled(key)
		);
	}

	/** Returns the error for a request that Baton held back to leave quota for more important ones. */
	public throttled(key: string): Err {
		const { name: store } = this;
		const message =
			`Baton: a request for "${key}" in store "${store}" was held back ` +
			"(KeyThrottled), because trades, saves and joins need the rest of the " +
			"DataStore quota. Try again later, and read or send less often.";
		return err(new BatonError("roblox", message, { store, key, kind: "retryable", retryable: true }));
	}

	/**
	 * Deletes a record that is no longer needed, if the backend can delete. Yields for the first attempt, and retries
	 * in the background. A late or repeated deletion is harmless.
	 */
	public remove(key: string, waiting: Waiting): void {
		const { platform, backend } = this;
		if (backend.remove === undefined) return;
		const attempt = (): Result<undefined> => this.within("the removal", key, waiting, () => backend.remove!(key));
		const removed = attempt();
		if (removed.success || removed.error.retryable === false) return;
		platform.task.spawn(() => retried(platform, REMOVALS, attempt));
	}

	/**
	 * Runs a backend call with a timeout. `what` names it in errors, as in `the read`. Pass `access` unless the call
	 * counts as a read of this store. Yields.
	 */
	public within<R>(
		what: string,
		key: string,
		waiting: Waiting,
		call: () => Result<R>,
		access?: Partial<StoreAccess>,
	): Result<R> {
		const began = this.platform.clock();
		const name = access?.store;
		const answer = answerWithin(this.platform, this.timeout(waiting), () => this.caught(what, key, call, name));
		const result = answer ?? this.unanswered(what, key, began, name);
		this.monitor(key, result, access);
		return result;
	}

	/** Unix seconds on the store's clock, or a little less; undefined before the first answered write. Does not yield. */
	public now(): number | undefined {
		return this.clock.now();
	}

	/**
	 * Learns the store's time, if it is unknown, from the timestamp of a small write. Returns true if the time is now
	 * known. Yields.
	 */
	public learnTime(): boolean {
		if (this.now() !== undefined) return true;
		if (this.learning !== undefined) {
			this.learning.wait();
			return this.now() !== undefined;
		}
		const learning = new Waiter<true>(this.platform);
		this.learning = learning;
		const write = { write: { Kind: CLOCK_KEY }, userIds: [], metadata: {}, report: undefined };
		inOwnThread(this.platform, () => {
			this.update(clockKeyOf(this.platform.jobId), "player", () => write);
			this.learning = undefined;
			learning.resolve(true);
		});
		return this.now() !== undefined;
	}

	/**
	 * Records a successful update's timestamp and latency. `sentAt` is on the platform's clock. Call this before
	 * yielding.
	 */
	public noteAnswer({ updatedTime }: Answer<unknown>, sentAt: number): void {
		this.clock.observe(updatedTime);
		this.pace.note(this.platform.clock() - sentAt);
	}

	/** Returns a request's timeout in seconds, which grows while the store is consistently slow. Does not yield. */
	public timeout(waiting: Waiting, tries?: Tries): number {
		const { pace } = this;
		// After a timeout, one slow answer is enough to tell that the store is slow.
		return timeoutOf(waiting, (tries?.timeouts ?? 0) > 0 ? pace.lastLimit() : pace.steadyLimit(), tries);
	}

	/** Reports a request to `health` and to the server's `StoreWatch`. */
	private monitor(key: string, result: Result<unknown>, given?: Partial<StoreAccess>, isUpdate = false): void {
		if (!this.traits.isDataStore) return;
		const [health, watch] = [healthMonitorOf(this.platform).dataStores, storeWatchOf(this.platform)];
		const access: StoreAccess = { service: "DataStore", store: this.name, isWrite: false, ...given };
		if (result.success) {
			health.record(true, isUpdate);
			if (access.isWrite) health.allow(access.store);
			return watch.succeeded(access);
		}
		const cause = reasonOf(result.error);
		const isDenied = denialOf(cause, key) !== undefined;
		if (isDenied && access.isWrite && this.hasSessions) health.deny(this.name);
		// A rejected value or store is not the service's fault. Nor is the ordered budget, which no load or save needs.
		const isRejected = isDenied || result.error.kind === "rejected";
		const isOrdered = access.service === "OrderedDataStore";
		if (!isOrdered || !(isOrderedThrottled(cause) || this.budget!.lacksOrderedWrites()))
			health.record(isRejected, isUpdate);
		if (isDenied || !isRejected) watch.failed(access, key, cause);
	}

	/** Turns an exception or a missing result into an error, since a custom backend may break its contract. */
	private caught<R>(what: string, key: string, call: () => Result<R>, name?: string): Result<R> {
		const [isOk, answer] = pcall(call);
		if (isOk && answer !== undefined) return answer;
		return this.unsure(what, key, isOk ? "got no result from the backend" : `threw: ${errorText(answer)}`, name);
	}

	private unanswered(what: string, key: string, since: number, name?: string): Err {
		const seconds = string.format("%.0f", this.platform.clock() - since);
		return this.unsure(what, key, `got no response within ${seconds} s`, name);
	}

	private unsure(what: string, key: string, why: string, name = this.name): Err {
		const message = `Baton: ${what}${key !== "" ? ` of "${key}"` : ""} in store "${name}" ${why}.${MAY_TAKE_EFFECT}`;
		return err(new BatonError("roblox", message, { store: name, key, kind: "retryable", retryable: true }));
	}
}

/** Names a store by its name and scope. Roblox calls the scope of a store that has none `global`. Pure. */
function placeOf(name: string, scope = DEFAULT_SCOPE): string {
	return scope === DEFAULT_SCOPE ? name : `${name}/${scope}`;
}

/**
 * Estimates a backend's time: the last successful write's timestamp, plus the monotonic time since its response. A
 * write is stamped before the response arrives, so the estimate is never ahead and never overstates a lock's age.
 */
export class StoreClock {
	private latest?: { readonly storeTime: number; readonly at: number };

	/** @param clock The server's monotonic clock in seconds, `platform.clock`. */
	public constructor(private readonly clock: () => number) {}

	/** Records the timestamp of a successful write. Call this before yielding. */
	public observe(updatedTime: number | undefined): void {
		if (updatedTime !== undefined) this.latest = { storeTime: updatedTime, at: this.clock() };
	}

	/** Unix seconds on the store's clock, or a little less; undefined before the first answered write. Does not yield. */
	public now(): number | undefined {
		const { latest } = this;
		return latest === undefined ? undefined : latest.storeTime + (this.clock() - latest.at);
	}
}
