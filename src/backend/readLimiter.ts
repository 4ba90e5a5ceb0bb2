import { Platform } from "../platform/platform";
import { ConditionVariable } from "../util/threads/conditionVariable";
import { WINDOW_SECONDS } from "../util/timing";
import { jsonBytes, READ_BYTES } from "./throughput";

/** A token bucket for each key. Its burst and a minute's refill make a quarter of the key's read quota. */
const BYTES_A_SECOND = READ_BYTES / 6 / WINDOW_SECONDS;
const BURST_SECONDS = WINDOW_SECONDS / 2;
/** The limit on concurrent reads of a key whose size is not known yet. */
const MAX_UNMEASURED = 4;

interface KeyReads {
	bytes?: number;
	/** The start times of the reads that will be charged once `bytes` is known. `open` counts unfinished reads. */
	readonly uncharged: Array<number>;
	open: number;
	/** When the bucket is full again, on the platform's clock. */
	fullAt: number;
}

/** Returns the seconds that a key's token bucket needs to refill after a read of `bytes`. Pure. */
export function refillSeconds(bytes: number): number {
	return bytes / BYTES_A_SECOND;
}

/** Paces this server's reads of each key. An update reads too, so a flood of peeks could throttle a commit. */
export class ReadLimiter {
	private readonly keys = new Map<string, KeyReads>();
	private readonly ended: ConditionVariable;
	private tidiedAt = -math.huge;

	public constructor(private readonly platform: Platform) {
		this.ended = new ConditionVariable(platform);
	}

	/**
	 * Yields until the key's token bucket allows a read, and runs `call`, which must pass the value to `onValue` to be
	 * measured. Returns undefined if the wait would exceed `seconds`.
	 */
	public run<R>(key: string, seconds: number, call: (onValue: (value: unknown) => void) => R): R | undefined {
		const { clock, http, task: taskLibrary } = this.platform;
		const deadline = clock() + seconds;
		const reads = this.readsOf(key);
		if (!this.ended.until(() => reads.bytes !== undefined || reads.open < MAX_UNMEASURED, deadline))
			return undefined;
		const startAt = reads.fullAt - BURST_SECONDS;
		if (startAt > deadline) return undefined;
		// Failed reads are never measured, so drop the oldest to bound the list.
		if (reads.uncharged.push(clock()) > MAX_UNMEASURED + 1) reads.uncharged.shift();
		reads.open += 1;
		this.charge(reads);
		if (startAt > clock()) taskLibrary.wait(startAt - clock());
		const answer = call((value) => {
			// Most keys are read once, and need no measuring.
			if (reads.bytes === undefined && reads.uncharged.size() < 2) return;
			reads.bytes = jsonBytes(http, value);
			this.charge(reads);
		});
		reads.open -= 1;
		this.ended.tell();
		return answer;
	}

	private charge(reads: KeyReads): void {
		if (reads.bytes === undefined) return;
		for (const at of reads.uncharged) reads.fullAt = math.max(reads.fullAt, at) + refillSeconds(reads.bytes);
		reads.uncharged.clear();
	}

	private readsOf(key: string): KeyReads {
		const { keys } = this;
		const now = this.platform.clock();
		if (now - this.tidiedAt > WINDOW_SECONDS) {
			this.tidiedAt = now;
			for (const [other, { open, fullAt, uncharged }] of keys)
				if (open === 0 && now - math.max(fullAt, ...uncharged) > WINDOW_SECONDS) keys.delete(other);
		}
		const reads = keys.get(key) ?? { uncharged: [], open: 0, fullAt: now };
		keys.set(key, reads);
		return reads;
	}
}
