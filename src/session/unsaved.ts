import { Patch, patchOf } from "../data/patch";
import { LostChanges } from "../errors";
import { migrationsFor, requestsIn } from "../record/openRequests";
import { carriedIn, listIn } from "../record/payload";
import { PlayedWeek, StoredTail, withTail } from "../record/tail";
import { Body, DataPart, lockOnly } from "../record/write";
import { WriteSequence, OTHER_FORMAT } from "./writeSequence";
import { RedoPart } from "./redo/participant";
import { isWrittenByTrade, SessionState } from "./state";

/**
 * Builds one session's tail, and remembers which data each generation holds. Its methods take `now`, the data that a
 * save would store at that moment. No method yields.
 *
 * Invariants: the tail's patch applies to every version that the record may hold (rule T1.4), and the tail stays frozen
 * while a commit writes the record (rule T2.3).
 */
export class Unsaved {
	/** The data in the last acknowledged generation. Cleared when newer data is sent to the record. */
	public confirmed?: DataPart;
	/** The data in the newest generation, acknowledged or not. */
	private collected?: DataPart;
	/** The data of the newest tail that went to the log. The lock's next holder may get it. */
	private offered?: unknown;
	/** The newest tail. It is not rebuilt while a commit writes the record, since a new one could undo the outcome. */
	private tail?: StoredTail;
	/** The data that results from applying `tail`. */
	private tailData?: object;
	/** True if the session has a tail even while its record is up to date, so that sweeps find the record. */
	private isListed = false;
	/** The last patch. While `bases` stays the same, the next patch is computed incrementally from it. */
	private last?: { readonly data: object; readonly bases: ReadonlyArray<object>; readonly patch?: Patch };

	public constructor(
		private readonly sequence: WriteSequence,
		private readonly playedWeek?: () => PlayedWeek | undefined,
	) {}

	/** Computes the patch for `data` now, so that the next tail only has to add later changes. Never throws. */
	public prepare(data: object): void {
		const { bases } = this.sequence;
		if (bases.includes(OTHER_FORMAT)) return;
		const [isMade, patch] = pcall(() => this.patchFor(data, bases));
		if (isMade) this.last = { data, bases, patch };
	}

	/** Returns the tail for the next generation, or undefined if the record is up to date. */
	public collect(state: SessionState, now: DataPart): StoredTail | undefined {
		this.collected = undefined;
		if (isWrittenByTrade(state)) return this.tail;
		this.collected = now;
		this.tail = this.tailOf(now, state.kind === "leaving" && state.isReleaseLogged === true);
		this.tailData = now.data;
		if (this.tail !== undefined) this.offered = now.data;
		return this.tail;
	}

	/** Adds a redo part to a tail. The part's patch also applies to whatever the commit writes, and to its own result (rule E15). */
	public withRedoPart(tail: StoredTail | undefined, part: RedoPart, migrations: ReadonlyArray<string>): StoredTail {
		const { data, ranges: L, size: Of, ids: Ids } = part;
		const bases = [...this.sequence.bases];
		for (const base of [...part.bases, data]) if (!bases.includes(base)) bases.push(base);
		const isMigrated = bases.includes(OTHER_FORMAT);
		const [isMade, patch] = isMigrated ? [false] : pcall(() => patchOf(bare(data), bases.map(bare)));
		const P = isMade ? patch : ([bare(data)] as const);
		const C = bare(data) !== data ? carriedIn(data) : undefined;
		const N = { L, P, C, M: isMigrated ? migrations : undefined, Of, Ids };
		return { ...(tail ?? { L: this.sequence.ranges(), W: this.playedWeek?.() }), N };
	}

	/**
	 * Keeps the session in every later generation, so that a sweep releases its record. Returns true on the first call.
	 */
	public list(): boolean {
		const { isListed } = this;
		this.isListed = true;
		return !isListed;
	}

	/** Records that the generation with the last collected tail has been acknowledged. */
	public confirm(): void {
		this.confirmed = this.collected;
	}

	/** Call this when data is sent to the record, so that no later save takes older data from a generation. */
	public supersede(): void {
		this.collected = undefined;
		this.confirmed = undefined;
	}

	/** Builds the tail that must last while a trade or transaction writes the record. */
	public freeze(now: DataPart): void {
		this.tail = this.tailOf(now, false);
		this.tailData = now.data;
		this.supersede();
	}

	/** Returns what happens to the data if the lock is lost now. */
	public changesIn({ data, messages }: DataPart): LostChanges {
		const changes = this.sequence.changesIn(data);
		// The next holder may have applied the tail, and applied messages are still in the record's inbox.
		return changes === "lost" && (this.offered === data || messages !== undefined) ? "unsure" : changes;
	}

	/**
	 * Returns the body for a write that stores no new data. During a commit it applies the frozen tail, because the
	 * write raises the sequence number and so invalidates that tail.
	 */
	public withoutData(state: SessionState, current: object): Body {
		const { tail } = this;
		const isCommitting = state.kind === "reserved" && state.sent;
		if (isCommitting || state.kind === "unsure" || state.kind === "barred") this.sequence.mayGet(current);
		// This renewal raises the sequence number, which invalidates the last tail, so it must store that tail.
		else if (state.kind === "reserved" && tail !== undefined) this.sequence.mayGet(this.tailData!);
		// Leave out data that the store rejects, or the lock could never be released.
		else if (state.kind !== "leaving" || state.refusals > 0) return lockOnly;
		return (record) => (record.Lock !== undefined ? withTail(record, record.Lock, tail) : record);
	}

	/**
	 * Returns the tail that turns any version the record may hold into `now`. A logged release always gets a tail, even
	 * an empty one.
	 */
	public tailOf({ data, migrations, messages }: DataPart, isReleaseLogged: boolean): StoredTail | undefined {
		const { bases } = this.sequence;
		const isMigrated = bases.includes(OTHER_FORMAT);
		const [isMade, patch] = isMigrated ? [false] : pcall(() => this.patchFor(data, bases));
		// If computing the patch throws, log the whole data. That is larger, but correct for every base.
		const P = isMade ? patch : ([bare(data)] as const);
		this.last = { data, bases, patch: P };
		const C = bare(data) !== data && !this.sequence.isStored(data) ? carriedIn(data) : undefined;
		const W = this.playedWeek?.();
		// Add the migration for open escrow requests, so that older releases reject a request that is only in the tail.
		const isFenced = P !== undefined && requestsIn(data) !== undefined;
		const M = isMigrated || isFenced ? migrationsFor(data, migrations) : undefined;
		// Even unchanged data needs a tail if a message was applied, since the game may have reverted its effect.
		if (M === undefined && !isReleaseLogged && messages === undefined)
			return P !== undefined || C !== undefined || this.isListed
				? { L: this.sequence.ranges(), P, C, W }
				: undefined;
		return {
			L: this.sequence.ranges(),
			P,
			C,
			M,
			I: messages,
			R: isReleaseLogged || undefined,
			W,
		};
	}

	private patchFor(data: object, bases: ReadonlyArray<object>): Patch | undefined {
		const { last } = this;
		if (last?.bases !== bases) return patchOf(bare(data), bases.map(bare));
		if (last.data === data) return last.patch;
		return patchOf(bare(data), bases.map(bare), bare(last.data), last.patch);
	}
}

/** Returns a payload in the form that the record stores, without the wrapper that arrays get for their attachments. */
function bare(payload: object): object {
	return listIn(payload) ?? payload;
}
