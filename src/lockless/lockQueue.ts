import { callService, RetryOptions } from "../handoff/serviceCall";
import { HashMap, Platform } from "../platform/platform";
import { warnOnce } from "../util/diagnostics/warnings";
import { UnchangedTimer } from "../util/unchangedTimer";
import { crowdedKey, MANY_WRITERS } from "./locklessErrors";

/** The MemoryStore hash map that holds a queue for each contended key, with one ticket per waiting server. */
export const LINES_MAP = "CKLines";
/** The longest key of a hash map, in bytes. */
const MAP_KEY_BYTES = 128;
/** A queue expires this many seconds after its last change. */
const LIFE_SECONDS = 30;
/** Limits a queue to 1.1 KB. Servers further back would time out before their turn anyway. */
const MAX_TICKETS = 100;
/** A ticket that is first for this many seconds is dropped: its server may have crashed. */
const STALL_SECONDS = 5;
/** The queue's polling interval in seconds for each ticket ahead, and its maximum. */
const [POLL_SECONDS, MAX_POLL_SECONDS] = [0.4, 10];
/** How long a key counts as contended, and the longest gap between locks that count as consecutive. */
const RECENT_SECONDS = 5;
/** After this many consecutive locks, a server checks whether others are waiting. */
const LONGEST_RUN = 3;
const ONE_CALL: RetryOptions = { retries: 0, retrySeconds: 0, timeoutSeconds: 1 };

type Line = ReadonlyArray<string>;

function lineOf(value: unknown): Line {
	return typeIs(value, "table") ? (value as Line) : [];
}

/**
 * Queues the servers that wait for one lockless key, so that only the first polls the record. The queue is advisory:
 * only the record's lock ensures exclusion. If MemoryStore fails or loses the queue, every server polls.
 */
export class LockQueue {
	private readonly name: string;
	/** Set from {@link wait} until {@link leave}. */
	private ticket?: string;
	/** When others were last seen to use the key, and when this server last locked it, on the platform's clock. */
	private contendedAt = -math.huge;
	private lockedAt = -math.huge;
	private locksInRow = 0;

	public constructor(
		private readonly platform: Platform,
		private readonly place: string,
		private readonly key: string,
	) {
		const name = `${place}/${key}`;
		this.name = name.size() <= MAP_KEY_BYTES ? name : key;
	}

	/** Records that another server is using the key. Does not yield. */
	public noteContended(): void {
		this.contendedAt = this.platform.clock();
	}

	/** This server has taken the key's lock. Does not yield. */
	public noteLocked(): void {
		this.locksInRow = this.isRecent(this.lockedAt) ? this.locksInRow + 1 : 1;
		this.lockedAt = this.platform.clock();
	}

	/**
	 * Returns true if other servers are queued. The last holder learns first that the key is free, so it would starve
	 * them without this check. Yields only if the key is contended, or this server has just locked it several times.
	 */
	public hasWaiters(): boolean {
		const isHogging = this.locksInRow >= LONGEST_RUN && this.isRecent(this.lockedAt);
		if (!isHogging && !this.isRecent(this.contendedAt)) return false;
		this.locksInRow = 0;
		if (this.read().isEmpty()) return false;
		this.noteContended();
		return true;
	}

	/** Whether {@link wait} was called since the last {@link leave}. */
	public hasTicket(): boolean {
		return this.ticket !== undefined;
	}

	/** Joins the queue, and yields until this server is first. Returns false as soon as `pause` does. */
	public wait(pause: (seconds: number) => boolean): boolean {
		const ticket = this.platform.http.GenerateGUID(false).sub(1, 8);
		this.ticket = ticket;
		const head = new UnchangedTimer(this.platform);
		const join = (line: Line): Line | undefined =>
			line.includes(ticket) || line.size() >= MAX_TICKETS ? undefined : [...line, ticket];
		let line = this.update(join);
		// Transactions leave no entry in `Meta.Flushed`, so count their servers here, plus one for the lock's holder.
		if (line.size() + 1 >= MANY_WRITERS)
			warnOnce(
				this.platform,
				"key_crowded",
				crowdedKey(this.place, this.key, line.size() + 1),
				{ key: this.key },
				`line of ${this.name}`,
			);
		for (let ahead = line.indexOf(ticket); ahead > 0; ahead = line.indexOf(ticket)) {
			if (!pause(math.min(ahead * POLL_SECONDS, MAX_POLL_SECONDS))) return false;
			line = this.read();
			const [first] = line;
			if (first !== undefined && head.secondsOf(first) >= STALL_SECONDS) line = this.remove(first);
		}
		return true;
	}

	/** Lets the next server through, if this one has a ticket. Does not yield. */
	public leave(): void {
		const { ticket } = this;
		if (ticket === undefined) return;
		this.ticket = undefined;
		this.noteContended();
		this.platform.task.spawn(() => this.remove(ticket));
	}

	private isRecent(time: number): boolean {
		return this.platform.clock() - time < RECENT_SECONDS;
	}

	private remove(ticket: string): Line {
		return this.update((line) => line.filter((other) => other !== ticket));
	}

	private read(): Line {
		return this.call((map) => map.GetAsync(this.name));
	}

	private update(change: (line: Line) => Line | undefined): Line {
		return this.call((map) => map.UpdateAsync(this.name, (value) => change(lineOf(value)), LIFE_SECONDS));
	}

	/** Returns an empty queue if the request fails. */
	private call(request: (map: HashMap) => unknown): Line {
		const { platform } = this;
		const answer = callService(platform, ONE_CALL, () => request(platform.memoryStores.GetHashMap(LINES_MAP)));
		return lineOf(answer.success ? answer.value : undefined);
	}
}
