import { Platform } from "../platform/platform";
import { Changes } from "../util/changes";
import { WINDOW_SECONDS } from "../util/timing";
import { jsonBytes, READ_BYTES } from "./throughput";

/** A token bucket for each key. Its burst and a minute's refill make a quarter of the key's read quota. */
const BYTES_A_SECOND = READ_BYTES / 6 / WINDOW_SECONDS;
const BURST_SECONDS = WINDOW_SECONDS / 2;
/** So many reads of a key may be under way before its size is known. */
const MAX_UNMEASURED = 4;

interface KeyReads {
	bytes?: number;
	/** When the reads began that wait for the size to be known, and how many reads are under way. */
	readonly uncharged: Array<number>;
	open: number;
	/** When the bucket is full again, on the platform's clock. */
	fullAt: number;
}

/** Seconds in which a key's share makes up for one read of so many bytes. Pure. */
export function shareSeconds(bytes: number): number {
	return bytes / BYTES_A_SECOND;
}

/** Paces this server's reads of each key. An update reads too, so a flood of peeks could throttle a commit. */
export class ReadShare {
	private readonly keys = new Map<string, KeyReads>();
	private readonly ended: Changes;
	private tidiedAt = -math.huge;

	public constructor(private readonly platform: Platform) {
		this.ended = new Changes(platform);
	}

	/** Runs `call` once the key's share allows; it reports the value that it finds. Undefined if that takes over `seconds`. */
	public run<R>(key: string, seconds: number, call: (onValue: (value: unknown) => void) => R): R | undefined {
		const { clock, http, task: taskLibrary } = this.platform;
		const deadline = clock() + seconds;
		const reads = this.readsOf(key);
		if (!this.ended.until(() => reads.bytes !== undefined || reads.open < MAX_UNMEASURED, deadline))
			return undefined;
		const startAt = reads.fullAt - BURST_SECONDS;
		if (startAt > deadline) return undefined;
		// More than these were calls that failed.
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
		for (const at of reads.uncharged) reads.fullAt = math.max(reads.fullAt, at) + shareSeconds(reads.bytes);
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
