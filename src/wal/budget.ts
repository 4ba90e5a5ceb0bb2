import { HEARTBEAT, TAILS, WINDOW_SECONDS } from "../util/timing";
import { TailSlot } from "./slots";

// The limits in this file affect cost, how old the data is that a crash recovers, and how much the log can protect.

/**
 * The size limits of the primary log, in total and for each player. A MemoryStore value holds 32 KB, and each player
 * adds 1.2 KB to the game's MemoryStore quota.
 */
const PRIMARY_BYTES = 30000;
const PLAYER_BYTES = 1000;
/**
 * A lower size limit for the primary log, as a base plus an amount for each player. It applies while a larger log can
 * go to the DataStore instead, and leaves about half of a large server's MemoryStore quota to the game.
 */
const THRIFTY_SERVER_BYTES = 2000;
const THRIFTY_PLAYER_BYTES = 600;
/** Once unsaved changes fill this share of the primary log's size limit, profiles are saved early to shrink it. */
const FULL_SHARE = 0.8;

/**
 * The rate and burst size, in bytes, for writing the log to its DataStore key. A key accepts 4 MB of writes a minute.
 * After a crash, another server must rewrite the key to close the log, so some of that quota stays unused.
 */
const SPILL_BYTES_A_SECOND = 50 * 1024;
export const MAX_SPILL_BYTES = 500000;
/**
 * The largest log that can be written to the DataStore with every heartbeat, in bytes. Early saves shrink a larger one
 * to `TARGET_SPILL_BYTES`.
 */
export const STEADY_SPILL_BYTES = 150 * 1024;
const TARGET_SPILL_BYTES = 120 * 1024;

/**
 * Writing the log to the DataStore with every heartbeat costs `SPILL_WRITES` requests a minute. Up to `AVOIDING_WRITES`
 * a minute are spent on saving profiles early instead, if that makes the log fit into MemoryStore.
 */
const SPILL_WRITES = 20;
const AVOIDING_WRITES = 24;
/**
 * The early saves per player and minute that may be made to shrink a log that does not fit into MemoryStore.
 * `CATCH_UP_WRITES` applies above `BEHIND_BYTES`. Each player adds 20 writes a minute to the DataStore quota.
 */
const STEADY_WRITES = 2.2;
const CATCH_UP_WRITES = 8;
/**
 * The most saves a minute that may be spent on shrinking the log with an HTTP backend, where each save uses two of the
 * server's 500 web requests.
 */
const HTTP_WRITES = 120;
/** A log above this size can be written to the DataStore at most every 4 s, so more early saves are allowed. */
const BEHIND_BYTES = 4 * SPILL_BYTES_A_SECOND;
/** The most bytes a minute that the saves which shrink the log may write to one record. */
const RECORD_BYTES = 1024 * 1024;

/**
 * Returns the most bytes that a server's log may use in MemoryStore. The limit can be higher with `isSpillDown`, since
 * a larger log then cannot go to the DataStore instead. Pure.
 */
export function roomFor(players: number, isSpillDown: boolean): number {
	const max = math.min(PRIMARY_BYTES, players * PLAYER_BYTES);
	return isSpillDown ? max : math.min(max, THRIFTY_SERVER_BYTES + players * THRIFTY_PLAYER_BYTES);
}

/** Returns the seconds between writes of a log that is too large for every heartbeat, or else 0. Pure. */
export function pacedPeriod(bytes: number): number {
	return bytes > STEADY_SPILL_BYTES && bytes <= MAX_SPILL_BYTES ? bytes / SPILL_BYTES_A_SECOND : 0;
}

/**
 * Limits the DataStore writes that the write-ahead log causes: writes of the log itself, and early saves that shrink
 * it. No method yields.
 *
 * Invariant: it only delays log writes and starts saves, and no such save uses the quota that a release needs.
 */
export class WriteBudget {
	/** True if a driver saves over HTTP, which has a lower request limit. */
	public usesHttp = false;
	/** The spill log writes and early saves of the last minute, oldest first. */
	private readonly writes = new Array<{ readonly at: number }>();
	/** The time at which the token bucket that limits the spill log's bytes was last empty. */
	private emptyAt = -math.huge;
	private spilledAt = -math.huge;
	private refundedAt = -math.huge;

	public constructor(private readonly clock: () => number) {}

	/** Returns the seconds until `bytes` may be written to the spill log. Zero or less means now. */
	public spillDelay(bytes: number): number {
		return this.emptyAt + bytes / SPILL_BYTES_A_SECOND - this.clock();
	}

	/**
	 * For a server with one player: returns the seconds until it may write the log to the DataStore or save early
	 * again. The two share one rate limit. Zero or less means now.
	 */
	public loneDelay(): number {
		const { writes } = this;
		return writes.isEmpty() ? 0 : writes[writes.size() - 1].at + TAILS.lone - this.clock();
	}

	/**
	 * Returns the seconds until the log may be written to the DataStore again while MemoryStore fails. Zero or less
	 * means now. All servers fail over at once, and small ones would exhaust the experience's write quota if they wrote
	 * with every heartbeat.
	 */
	public failoverDelay(players: number): number {
		const period = TAILS.failover / players;
		return period > HEARTBEAT.period ? this.spilledAt + period - this.clock() : 0;
	}

	/** Counts a request that writes the spill log now. */
	public countSpill(): void {
		this.spilledAt = this.clock();
		this.recent().push({ at: this.spilledAt });
	}

	/**
	 * Charges the budget for `bytes` that such a request sends to the store. They may count against the key's quota
	 * even if it fails. A request that fails or hangs before its transform has run costs none.
	 */
	public chargeSpill(bytes: number): void {
		const fullSince = this.clock() - MAX_SPILL_BYTES / SPILL_BYTES_A_SECOND;
		this.emptyAt = math.max(this.emptyAt, fullSince) + bytes / SPILL_BYTES_A_SECOND;
	}

	/**
	 * Lets the spill log be written twice with `bytes` each, without waiting for its rate limit. Call this after an
	 * outage, in which failed writes have used up that limit. Those may have been applied, so it works once a minute.
	 */
	public refund(bytes: number): void {
		const now = this.clock();
		const emptyAt = now - 2 * (bytes / SPILL_BYTES_A_SECOND);
		if (this.emptyAt <= emptyAt || now < this.refundedAt + WINDOW_SECONDS) return;
		this.emptyAt = emptyAt;
		this.refundedAt = now;
	}

	/**
	 * Starts a save of the profile, if none is running and its record's write budget allows it. Returns whether it did.
	 */
	public save(slot: TailSlot): boolean {
		const maySave = slot.source.canSave() && this.hasBytesFor(slot, false);
		if (maySave) this.start(slot);
		return maySave;
	}

	/** Saves the profiles with the most unsaved changes, as far as the budget allows, to shrink a log of `bytes`. */
	public relieve(slots: ReadonlyArray<TailSlot>, bytes: number, players: number, staysInSpill = false): void {
		// While the log avoids MemoryStore, there is no point in saving profiles just to make it fit there.
		const fitting = staysInSpill ? TARGET_SPILL_BYTES : roomFor(players, false) * FULL_SHARE;
		const isBehind = bytes > BEHIND_BYTES;
		if (bytes <= fitting || (players === 1 && !isBehind && this.loneDelay() > 0)) return;
		const used = this.recent().size();
		const heaviest = slots.reduce((max, { collected }) => math.max(max, collected?.bytes ?? 0), 0);
		// Skip sorting hundreds of profiles if the allowed number of saves cannot make the log fit into MemoryStore
		// anyway.
		if (bytes <= TARGET_SPILL_BYTES && bytes - (AVOIDING_WRITES - used) * heaviest > fitting) return;
		const largest = slots.filter(({ collected, source }) => collected !== undefined && source.canSave());
		largest.sort((a, b) => a.collected!.bytes > b.collected!.bytes);
		const pick = (target: number, max: number): { readonly picked: Array<TailSlot>; readonly rest: number } => {
			const picked = new Array<TailSlot>();
			let rest = bytes;
			for (const slot of largest) {
				if (rest <= target || picked.size() + 1 > max) break;
				if (!this.hasBytesFor(slot, isBehind)) continue;
				picked.push(slot);
				rest -= slot.collected!.bytes;
			}
			return { picked, rest };
		};
		const avoiding = pick(fitting, AVOIDING_WRITES - used);
		const steady = players * STEADY_WRITES;
		// Unless the log is above `BEHIND_BYTES`, allow only one heartbeat's share of the minute's saves. Profiles that
		// are saved at the same time would all have large unsaved changes again at the same time.
		const allowed = isBehind
			? SPILL_WRITES + players * CATCH_UP_WRITES - used
			: math.min(steady - used, math.ceil(steady / SPILL_WRITES));
		const max = this.usesHttp ? math.min(allowed, HTTP_WRITES - used) : allowed;
		const { picked } = avoiding.rest <= fitting ? avoiding : pick(TARGET_SPILL_BYTES, max);
		for (const slot of picked) this.start(slot);
	}

	/**
	 * Returns true if another early save keeps the record's writes within `RECORD_BYTES` a minute. With `isUrgent`, one
	 * save a minute may exceed that. No early save may use the quota that the release needs (rule T5.6).
	 */
	private hasBytesFor(slot: TailSlot, isUrgent: boolean): boolean {
		const saves = this.recentSaves(slot).size();
		const isAllowed = (isUrgent && saves === 0) || (saves + 1) * slot.source.recordBytes() <= RECORD_BYTES;
		return isAllowed && slot.source.hasSpareQuota();
	}

	private start(slot: TailSlot): void {
		this.recent().push({ at: this.clock() });
		slot.savedAt = [...this.recentSaves(slot), this.clock()];
		slot.source.save();
	}

	private recentSaves({ savedAt = [] }: TailSlot): Array<number> {
		return savedAt.filter((at) => this.clock() - at < 60);
	}

	private recent(): WriteBudget["writes"] {
		const { writes } = this;
		while (!writes.isEmpty() && this.clock() - writes[0].at >= 60) writes.shift();
		return writes;
	}
}
