import { HEARTBEAT, TAILS } from "../util/timing";
import { TailSlot } from "./slots";

// Nothing here is needed for safety: these rules decide only cost, and the age of what comes back after a crash.

/** MemoryStore takes values of 32 KB, and each player brings 1.2 KB of the experience's quota. */
const ENTRY_BYTES = 30000;
const PLAYER_BYTES = 1000;
/** While the spill works, larger servers leave half of that quota to the game. */
const THRIFTY_SERVER_BYTES = 2000;
const THRIFTY_PLAYER_BYTES = 600;
/** Saves begin when the tails take more than this share of the room. */
const FULL_SHARE = 0.8;

/** A key takes 4 MB of writes a minute. This rate and this burst leave enough of it for closing the spill. */
const SPILL_BYTES_A_SECOND = 50 * 1024;
export const MOST_SPILL_BYTES = 500000;
/** The largest generation that can go with every heartbeat, and the size that saves aim for. */
export const STEADY_SPILL_BYTES = 150 * 1024;
const TARGET_SPILL_BYTES = 120 * 1024;

/** Writes a minute: those of a server that spills with every heartbeat, and the most that are spent to avoid them. */
const SPILL_WRITES = 20;
const AVOIDING_WRITES = 24;
/** Writes a player-minute, of the 20 that each brings: to keep the spill small, and to catch up once it falls behind. */
const STEADY_WRITES = 2.2;
const CATCH_UP_WRITES = 8;
/** The most writes a minute where a save takes two of the server's 500 web requests. */
const HTTP_WRITES = 120;
/** A generation of this size takes 4 s to earn. */
const BEHIND_BYTES = 4 * SPILL_BYTES_A_SECOND;
/** Bytes a minute that these saves write to one record. */
const RECORD_BYTES = 1024 * 1024;

/** Bytes that the entry of a server may take. `isSpillDown`: there is no other place. Pure. */
export function roomFor(players: number, isSpillDown: boolean): number {
	const most = math.min(ENTRY_BYTES, players * PLAYER_BYTES);
	return isSpillDown ? most : math.min(most, THRIFTY_SERVER_BYTES + players * THRIFTY_PLAYER_BYTES);
}

/** Paces the data store writes that tails cause: spilled generations, and saves that shorten tails. Does not yield. */
export class WriteBudget {
	/** Whether a driver saves over HTTP. */
	public usesHttp = false;
	/** The writes of the last minute, oldest first. */
	private readonly writes = new Array<{ readonly at: number }>();
	/** A token bucket for the spill's bytes: when it was, or would have been, empty. */
	private emptyAt = -math.huge;
	private spilledAt = -math.huge;

	public constructor(private readonly clock: () => number) {}

	/** Seconds until the spill may take so many bytes; 0 or less if it may now. */
	public spillDelay(bytes: number): number {
		return this.emptyAt + bytes / SPILL_BYTES_A_SECOND - this.clock();
	}

	/** Seconds until a server of one player may write again; 0 or less if it may now. */
	public loneDelay(): number {
		const { writes } = this;
		return writes.isEmpty() ? 0 : writes[writes.size() - 1].at + TAILS.lone - this.clock();
	}

	/**
	 * Seconds until the next generation while MemoryStore fails; 0 or less if it may go now. All servers fail over at once,
	 * and small ones would exhaust the experience's write quota if they wrote with every heartbeat.
	 */
	public failoverDelay(players: number): number {
		const period = TAILS.failover / players;
		return period > HEARTBEAT.period ? this.spilledAt + period - this.clock() : 0;
	}

	/** A generation of so many bytes goes to the spill now. */
	public spill(bytes: number): void {
		const now = this.clock();
		const fullSince = now - MOST_SPILL_BYTES / SPILL_BYTES_A_SECOND;
		this.emptyAt = math.max(this.emptyAt, fullSince) + bytes / SPILL_BYTES_A_SECOND;
		this.spilledAt = now;
		this.recent().push({ at: now });
	}

	/** Lets the spill take so many bytes at once, with room to grow, because the writes that used up its budget have failed. */
	public refund(bytes: number): void {
		this.emptyAt = math.min(this.emptyAt, this.clock() - 2 * (bytes / SPILL_BYTES_A_SECOND));
	}

	/** Starts a save of the profile, if one can start and its record has bytes left. Returns whether it did. */
	public save(slot: TailSlot): boolean {
		const maySave = slot.source.canSave() && this.hasBytesFor(slot, false);
		if (maySave) this.start(slot);
		return maySave;
	}

	/** Saves the profiles with the largest tails, as far as that pays. `bytes` are those of their generation. */
	public relieve(slots: ReadonlyArray<TailSlot>, bytes: number, players: number, isFailingOver = false): void {
		// In a failover, no number of saves would bring the generations back to the entry.
		const fitting = isFailingOver ? TARGET_SPILL_BYTES : roomFor(players, false) * FULL_SHARE;
		const isBehind = bytes > BEHIND_BYTES;
		if (bytes <= fitting || (players === 1 && !isBehind && this.loneDelay() > 0)) return;
		const used = this.recent().size();
		const heaviest = slots.reduce((most, { collected }) => math.max(most, collected?.bytes ?? 0), 0);
		// A full server spills in any case, and need not sort its hundreds of tails to find that out.
		if (bytes <= TARGET_SPILL_BYTES && bytes - (AVOIDING_WRITES - used) * heaviest > fitting) return;
		const largest = slots.filter(({ collected, source }) => collected !== undefined && source.canSave());
		largest.sort((a, b) => a.collected!.bytes > b.collected!.bytes);
		const pick = (target: number, most: number): { readonly picked: Array<TailSlot>; readonly rest: number } => {
			const picked = new Array<TailSlot>();
			let rest = bytes;
			for (const slot of largest) {
				if (rest <= target || picked.size() + 1 > most) break;
				if (!this.hasBytesFor(slot, isBehind)) continue;
				picked.push(slot);
				rest -= slot.collected!.bytes;
			}
			return { picked, rest };
		};
		const avoiding = pick(fitting, AVOIDING_WRITES - used);
		const steady = players * STEADY_WRITES;
		// A share for each heartbeat: spent at once, the minute's writes would let all tails grow together afterwards.
		const allowed = isBehind
			? SPILL_WRITES + players * CATCH_UP_WRITES - used
			: math.min(steady - used, math.ceil(steady / SPILL_WRITES));
		const most = this.usesHttp ? math.min(allowed, HTTP_WRITES - used) : allowed;
		const { picked } = avoiding.rest <= fitting ? avoiding : pick(TARGET_SPILL_BYTES, most);
		for (const slot of picked) this.start(slot);
	}

	/** With `isUrgent`, a record of any size gets one save a minute. */
	private hasBytesFor(slot: TailSlot, isUrgent: boolean): boolean {
		const saves = this.recentSaves(slot).size();
		return (isUrgent && saves === 0) || (saves + 1) * slot.source.recordBytes() <= RECORD_BYTES;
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
