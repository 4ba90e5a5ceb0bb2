import { Answer, Transform } from "../backend/backend";
import { Store } from "../backend/store";
import { isKeyThrottled, jsonBytes, LARGE_BYTES, READ_BYTES } from "../backend/throughput";
import { Waiting } from "../backend/timeouts";
import { BatonError } from "../errors";
import { shapeOf } from "../record/shape";
import { Result } from "../result";
import { Operation } from "../util/operation";
import { POLL_SECONDS, WINDOW_SECONDS } from "../util/timing";
import { Waiter } from "../util/waiter";

/** A record is measured after so many failed tries. An ordinary handoff is over by then. */
const MEASURES_AFTER = 3;
/** The share of a key's read throughput that one waiting load may use. */
const READ_SHARE = 0.5;

/** Lets one load wait out the throughput limit of its key, and its server's empty request budget. */
export class LoadPace {
	/** What the last try found stored, and when that was written, in Unix seconds on the store's clock. */
	public found?: { readonly value: unknown; readonly writtenAt?: number };
	private failures = 0;
	private bytes?: number;
	private isThrottled = false;
	/** How long it has waited behind an empty budget. */
	private queuedSeconds = 0;

	public constructor(private readonly store: Store) {}

	/** Makes a try, or the pause after a failed one, and yields as that does. Its time does not count if the budget is empty. */
	public queueing<R>(step: () => R): R {
		const { budget, platform } = this.store;
		const wasEmpty = budget?.isEmpty() === true;
		const began = platform.clock();
		const result = step();
		if (wasEmpty) this.queuedSeconds = math.min(this.queuedSeconds + platform.clock() - began, WINDOW_SECONDS);
		return result;
	}

	/**
	 * As `Store.update`. While the budget is empty or the key throttled, and the load is wanted, its timeout stands still: the update is in Roblox's
	 * queue, where a second one would only line up behind it.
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

	/** Seconds that the load waits beyond its deadline. */
	public extraSeconds(): number {
		return this.queuedSeconds + this.limitSeconds();
	}

	/** Whether only the limit is in the way: the record was found without a lock. */
	public waitsForLimitOnly(): boolean {
		if (this.limitSeconds() === 0) return false;
		const shape = shapeOf(this.found?.value);
		return shape.kind === "record" && shape.record.Lock === undefined;
	}

	/** The shortest pause between two tries, in seconds: each one reads the whole record. */
	public leastPause(): number {
		return (WINDOW_SECONDS * (this.bytes ?? 0)) / (READ_BYTES * READ_SHARE);
	}

	/**
	 * Seconds that it waits for the key's limit. A large record needs no error for that, since Roblox may queue a throttled
	 * write in silence. It gets two windows: the last holder's release may need the first.
	 */
	private limitSeconds(): number {
		if ((this.bytes ?? 0) >= LARGE_BYTES) return 2 * (WINDOW_SECONDS + this.leastPause());
		return this.isThrottled ? WINDOW_SECONDS : 0;
	}
}
