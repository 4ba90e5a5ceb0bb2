import { Answer, Transform } from "../../backend/backend";
import { Store } from "../../backend/store";
import { isKeyThrottled, jsonBytes, LARGE_BYTES, READ_BYTES } from "../../backend/throughput";
import { Waiting } from "../../backend/timeouts";
import { BatonError } from "../../errors";
import { shapeOf } from "../../record/shape";
import { Result } from "../../result";
import { Operation } from "../../util/threads/operation";
import { POLL_SECONDS, WINDOW_SECONDS } from "../../util/timing";
import { Waiter } from "../../util/waiter";

/** The record's size is measured after this many failed tries. A normal handoff has finished by then. */
const MEASURES_AFTER = 3;
/** The share of a key's read quota that one waiting load may use. */
const READ_SHARE = 0.5;

/**
 * Paces one load's tries, and extends its deadline while its key is throttled or the server's request budget is empty.
 *
 * Invariant: it changes only when a load tries and gives up, never which lock it may take.
 */
export class LoadPace {
	/** The value that the last try found, and when that was written, in Unix seconds on the store's clock. */
	public found?: { readonly value: unknown; readonly writtenAt?: number };
	private failures = 0;
	private bytes?: number;
	private isThrottled = false;
	/** Seconds that the load has spent waiting while the server's DataStore request budget was empty. */
	private queuedSeconds = 0;

	public constructor(private readonly store: Store) {}

	/**
	 * Runs `step`, one of the load's tries or pauses, and yields if that does. If the server's DataStore request budget
	 * was empty when it began, its duration extends the load's deadline.
	 */
	public queueing<R>(step: () => R): R {
		const { budget, platform } = this.store;
		const wasEmpty = budget?.isEmpty() === true;
		const began = platform.clock();
		const result = step();
		if (wasEmpty) this.queuedSeconds = math.min(this.queuedSeconds + platform.clock() - began, WINDOW_SECONDS);
		return result;
	}

	/**
	 * Like `Store.update`, but the timeout pauses while the request budget is empty or the key is throttled. The
	 * request is then in Roblox's queue, where a retry would only wait behind it.
	 */
	public update<R>(key: string, waiting: Waiting, transform: Transform<R>, operation: Operation): Result<Answer<R>> {
		const { store } = this;
		const { budget, platform } = store;
		const spare = WINDOW_SECONDS - this.queuedSeconds;
		const isQueued = (): boolean => this.isThrottled || budget?.isEmpty() === true;
		if (!isQueued() || spare <= 0) return store.update(key, waiting, transform, operation);
		const ended = new Waiter<undefined>(platform);
		platform.task.spawn(() => {
			const [began, seconds] = [platform.clock(), store.timeout(waiting, operation)];
			let queued = 0;
			const limit = (): number =>
				math.min(seconds + (operation.isCancelled() ? 0 : queued), math.max(seconds, spare));
			while (!ended.resolved && platform.clock() < began + limit()) {
				const since = platform.clock();
				ended.wait(POLL_SECONDS);
				if (isQueued()) queued += platform.clock() - since;
			}
			ended.resolve(undefined);
		});
		return store.update(key, "forever", transform, operation, ended);
	}

	public failed(why: BatonError): void {
		const { traits, platform } = this.store;
		this.failures += 1;
		this.isThrottled ||= isKeyThrottled(why);
		const value = this.found?.value;
		if (this.bytes !== undefined || value === undefined || this.failures < MEASURES_AFTER) return;
		if (!traits.isDataStore) return;
		this.bytes = jsonBytes(platform.http, value);
	}

	/** Returns the seconds by which the load's deadline is extended. */
	public extraSeconds(): number {
		return this.queuedSeconds + this.limitSeconds();
	}

	/** Returns true if the record was unlocked at the last try, so that only the key's quota delays the load. */
	public waitsForLimitOnly(): boolean {
		if (this.limitSeconds() === 0) return false;
		const shape = shapeOf(this.found?.value);
		return shape.kind === "record" && shape.record.Lock === undefined;
	}

	/**
	 * Returns the shortest pause between tries, in seconds. Each try reads the whole record, which counts against the
	 * quota.
	 */
	public leastPause(): number {
		return (WINDOW_SECONDS * (this.bytes ?? 0)) / (READ_BYTES * READ_SHARE);
	}

	/**
	 * Returns the seconds added to the load's deadline in case the key's write quota is used up: one minute after a
	 * throttling error. A large record gets extra time even without an error, since Roblox may queue a throttled write
	 * silently. It gets two minutes or more, because the previous holder's release may use up the first.
	 */
	private limitSeconds(): number {
		if ((this.bytes ?? 0) >= LARGE_BYTES) return 2 * (WINDOW_SECONDS + this.leastPause());
		return this.isThrottled ? WINDOW_SECONDS : 0;
	}
}
