import { BatonError } from "../errors";
import { Platform } from "../platform/platform";
import { Err, err, Result } from "../result";
import { MAY_TAKE_EFFECT } from "../util/causes";
import { healthMonitorOf } from "../util/healthMonitor";
import { isBroken, reportBug } from "../util/invariant";
import { Operation, retried } from "../util/operation";
import { inOwnThread } from "../util/ownThread";
import { Pace } from "../util/pace";
import { perPlatform } from "../util/perPlatform";
import { quickFor } from "../util/retry";
import { answerWithin } from "../util/timeLimit";
import { Waiter } from "../util/waiter";
import { Answer, Backend, BackendTraits, ReadRecord, Transform } from "./backend";
import { CLOCK_KEY, clockKeyOf, DEFAULT_SCOPE } from "./limits";
import { ReadShare } from "./readShare";
import { RequestBudget, requestBudgetOf } from "./requestBudget";
import { timeoutOf, Tries, Waiting } from "./timeouts";
import { traitsOf } from "./traits";

/** A removal that has failed is tried again in the background. */
const REMOVALS = quickFor(300);

/** To whom a request gives way: a `step` of a commit to nobody, a `lookup` of the game to all, any `other` to commits. */
export type Rank = "step" | "other" | "lookup";

/** All of a server's data stores are one service. */
const dataStorePaceOf = perPlatform(() => new Pace());

/**
 * One store of records, with a time limit on every call. Roblox promises no limit, and a call that hangs must not hang
 * whoever waits for it.
 *
 * A call without an answer counts as failed, and so does one in which a game's own backend throws. What it asked for
 * may have been done all the same, or may be done later.
 */
export class Store {
	/** Tells this store from every other one, on this server and in messages between servers. */
	public readonly place: string;
	public readonly traits: BackendTraits;
	/** Hears that a write of a key has ended. One that is not answered may land yet. Must not yield. */
	public onWrite?: (key: string, isAnswered: boolean) => void;
	/** The server's budget, if the backend draws on it. */
	public readonly budget?: RequestBudget;
	private readonly reads?: ReadShare;
	/** The update of each key that is at the store. */
	private readonly sending = new Map<string, { readonly at: number; ended?: Waiter<true> }>();

	/** Of the answered updates of its service. */
	private readonly pace: Pace;
	/** Resolved when the write is answered that tells the time. */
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
		this.pace = this.traits.isDataStore ? dataStorePaceOf(platform) : new Pace();
		if (!this.traits.isDataStore) return;
		this.budget = requestBudgetOf(platform);
		this.reads = new ReadShare(platform);
	}

	/**
	 * Applies `transform` to the record of `key` atomically. Yields; does not throw. Counts as failed after the timeout for
	 * who is `waiting`, or once somebody resolves `ended`. It may still land then, since a slow store needs late writes. But
	 * its transform no longer runs once its `operation` is over.
	 *
	 * This server sends one update of a key at a time, whichever part of the code asks for it. The next one waits for the
	 * answer, but only as long as for a save.
	 */
	public update<R>(
		key: string,
		waiting: Waiting,
		transform: Transform<R>,
		operation?: Operation,
		ended?: Waiter<Result<Answer<R>> | undefined>,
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
		// A read may check a cancel (rule 0.4). It takes about as long as it took to get there, or as the last answer.
		let checkSeconds: number | undefined;
		const seconds = this.timeout(waiting, operation);
		const least = math.min(this.pace.lastLimit(), seconds);
		const armed: Transform<R> = (value, info) => {
			// Nobody hears what a late run reports.
			const change = operation?.isOver === true ? { report: undefined as R } : transform(value, info);
			if (change.write === undefined) checkSeconds ??= math.clamp(platform.clock() - mine.at, least, seconds);
			return change;
		};
		const call = (): Result<Answer<R>> => {
			const answer = this.caught("the update", key, () => this.backend.update(key, armed));
			if (answer.success) this.noteAnswer(answer.value, mine.at);
			else if (isBroken(answer.error.message)) reportBug(platform, answer.error.message);
			if (sending.get(key) === mine) sending.delete(key);
			this.onWrite?.(key, answer.success);
			mine.ended?.resolve(true);
			return answer;
		};
		const heard = answerWithin(platform, seconds, call, ended, () => checkSeconds);
		this.monitor(heard, true);
		if (heard !== undefined) return heard;
		if (operation !== undefined) operation.timeouts += 1;
		this.onWrite?.(key, false);
		return this.unanswered("the update", key, began);
	}

	/** The record as it is stored now, past every cache. Yields as long as {@link update}; does not throw. */
	public read(key: string, waiting: Waiting): Result<ReadRecord | undefined> {
		return this.within("the read", key, waiting, () => this.backend.read(key, true));
	}

	/** As {@link read}, for the reads that players can ask for at will: see {@link sparing}. */
	public readSparing(key: string, waiting: Waiting, rank: Rank = "other"): Result<ReadRecord | undefined> {
		return this.sparing(key, waiting, rank, (onValue) => {
			const found = this.read(key, waiting);
			if (found.success) onValue(found.value?.value);
			return found;
		});
	}

	/**
	 * Makes a call so that commits keep their part of the key's reads, and that it gives way as its `rank` says.
	 * `call` reports the value that it finds. Yields; counts as throttled if it would have to wait beyond its timeout.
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

	/** The error of a request that was held back for the sake of others. */
	public throttled(key: string): Err {
		const { name: store } = this;
		const message =
			`Baton: a request for "${key}" in store "${store}" was held back ` +
			"(KeyThrottled), because trades, saves and joins need the rest of the " +
			"DataStore quota. Try again later, and read or send less often.";
		return err(new BatonError("roblox", message, { store, key, kind: "retryable", retryable: true }));
	}

	/**
	 * Removes a record that nobody can need, where the backend can. Makes one try; where that fails, more follow in the
	 * background. A removal that lands late or twice finds nothing. Yields for the first.
	 */
	public remove(key: string, waiting: Waiting): void {
		const { platform, backend } = this;
		if (backend.remove === undefined) return;
		const attempt = (): Result<undefined> => this.within("the removal", key, waiting, () => backend.remove!(key));
		const removed = attempt();
		if (removed.success || removed.error.retryable === false) return;
		platform.task.spawn(() => retried(platform, REMOVALS, attempt));
	}

	/** Any other call of the backend; `what` names it in errors, as in `the read`. Yields until its timeout at most. */
	public within<R>(what: string, key: string, waiting: Waiting, call: () => Result<R>): Result<R> {
		const began = this.platform.clock();
		const answer = answerWithin(this.platform, this.timeout(waiting), () => this.caught(what, key, call));
		this.monitor(answer, false);
		return answer ?? this.unanswered(what, key, began);
	}

	/** Unix seconds on the store's clock, or a little less; undefined before the first answered write. Does not yield. */
	public now(): number | undefined {
		return this.clock.now();
	}

	/**
	 * Makes a small write where the store's time is not known yet: only an answered write tells it. Returns whether the
	 * time is known now. Yields.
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

	/** An update is answered that was sent at `sentAt` on the platform's clock. Call it before anything else can yield. */
	public noteAnswer({ updatedTime }: Answer<unknown>, sentAt: number): void {
		this.clock.observe(updatedTime);
		this.pace.note(this.platform.clock() - sentAt);
	}

	/** Seconds after which a request counts as unanswered now: more while the store is steadily slow. Does not yield. */
	public timeout(waiting: Waiting, tries?: Tries): number {
		const { pace } = this;
		// After a timeout, one slow answer is enough to tell that the store is slow.
		return timeoutOf(waiting, (tries?.timeouts ?? 0) > 0 ? pace.lastLimit() : pace.steadyLimit(), tries);
	}

	/** Reports a request to `health`. `answer` is undefined after a timeout. A rejected value is not the service's fault. */
	private monitor(answer: Result<unknown> | undefined, isWrite: boolean): void {
		const isSuccess = answer !== undefined && (answer.success || answer.error.kind === "rejected");
		if (this.traits.isDataStore) healthMonitorOf(this.platform).dataStores.record(isSuccess, isWrite);
	}

	/** Makes a call of the backend. A game's own may throw, although it must not. */
	private caught<R>(what: string, key: string, call: () => Result<R>): Result<R> {
		const [isOk, answer] = pcall(call);
		if (isOk && answer !== undefined) return answer;
		return this.unsure(what, key, isOk ? "got no result from the backend" : `threw: ${answer}`);
	}

	private unanswered(what: string, key: string, since: number): Err {
		const seconds = string.format("%.0f", this.platform.clock() - since);
		return this.unsure(what, key, `got no response within ${seconds} s`);
	}

	private unsure(what: string, key: string, why: string): Err {
		const { name } = this;
		const message = `Baton: ${what} of "${key}" in store "${name}" ${why}.${MAY_TAKE_EFFECT}`;
		return err(new BatonError("roblox", message, { store: name, key, kind: "retryable", retryable: true }));
	}
}

/** Names a store by its name and scope. Roblox calls the scope of a store that has none `global`. Pure. */
function placeOf(name: string, scope = DEFAULT_SCOPE): string {
	return scope === DEFAULT_SCOPE ? name : `${name}/${scope}`;
}

/**
 * The store's time as this server can know it: that of the last answered write, plus the server's own monotonic time
 * since. A write is stamped before its answer comes back, so the figure is never ahead of the store, and a lock's age
 * by it is never too high. One for each backend.
 */
export class StoreClock {
	private latest?: { readonly storeTime: number; readonly at: number };

	/** @param clock The server's monotonic clock in seconds, `platform.clock`. */
	public constructor(private readonly clock: () => number) {}

	/** Takes note of an answered write; call it before anything else can yield. Undefined changes nothing. */
	public observe(updatedTime: number | undefined): void {
		if (updatedTime !== undefined) this.latest = { storeTime: updatedTime, at: this.clock() };
	}

	/** Unix seconds on the store's clock, or a little less; undefined before the first answered write. Does not yield. */
	public now(): number | undefined {
		const { latest } = this;
		return latest === undefined ? undefined : latest.storeTime + (this.clock() - latest.at);
	}
}
