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
 * Builds one session's *tail*, the patch of its unsaved changes that goes to the write-ahead log, and remembers which
 * data each log generation holds. Its methods take `now`, the data that a save would store at that moment. No method
 * yields.
 *
 * Invariants: the patch applies to every version that the record may hold, and it stays frozen while a commit writes
 * the record (rule T1.4, rule T2.3).
 */
export class Unsaved {
	/** The session's data in the last acknowledged log generation. Cleared when newer data is sent to the record. */
	public confirmed?: DataPart;
	/** The session's data in the newest log generation, acknowledged or not. */
	private collected?: DataPart;
	/** The newest data that was sent to the log. The lock's next holder may recover it. */
	private offered?: unknown;
	/**
	 * The newest patch for the log. It is not rebuilt while a commit writes the record, since a new one could undo the
	 * commit's outcome.
	 */
	private tail?: StoredTail;
	/** The data that results from applying `tail`. */
	private tailData?: object;
	/**
	 * True if the session stays in the log even without unsaved changes, so that another server finds and unlocks its
	 * record after a crash.
	 */
	private isListed = false;
	/** The last patch. While `bases` stays the same, the next patch is computed incrementally from it. */
	private last?: { readonly data: object; readonly bases: ReadonlyArray<object>; readonly patch?: Patch };

	public constructor(
		private readonly sequence: WriteSequence,
		private readonly playedWeek?: () => PlayedWeek | undefined,
	) {}

	/** Computes the patch for `data` now, so that the next log write only has to add later changes. Never throws. */
	public prepare(data: object): void {
		const { bases } = this.sequence;
		if (bases.includes(OTHER_FORMAT)) return;
		const [isMade, patch] = pcall(() => this.patchFor(data, bases));
		if (isMade) this.last = { data, bases, patch };
	}

	/** Returns the session's unsaved changes for the next log generation, or undefined if the record is up to date. */
	public collect(state: SessionState, now: DataPart): StoredTail | undefined {
		this.collected = undefined;
		if (isWrittenByTrade(state)) return this.tail;
		this.collected = now;
		this.tail = this.tailOf(now, state.kind === "leaving" && state.isReleaseLogged === true);
		this.tailData = now.data;
		if (this.tail !== undefined) this.offered = now.data;
		return this.tail;
	}

	/**
	 * Adds the session's data for a redo record to its logged changes. That patch applies to the record before the
	 * commit, after it, and after a replay (rule E15).
	 */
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
	 * Keeps the session in every later log generation, so that another server releases its record after a crash.
	 * Returns true on the first call.
	 */
	public list(): boolean {
		const { isListed } = this;
		this.isListed = true;
		return !isListed;
	}

	/** Records that the log generation with the last collected changes has been acknowledged. */
	public confirm(): void {
		this.confirmed = this.collected;
	}

	/**
	 * Call this when data is sent to the record. It forgets the data of earlier log generations, so that no later save
	 * falls back to that older data.
	 */
	public supersede(): void {
		this.collected = undefined;
		this.confirmed = undefined;
	}

	/** Builds the logged patch that stays unchanged while a trade or transaction writes the record. */
	public freeze(now: DataPart): void {
		this.tail = this.tailOf(now, false);
		this.tailData = now.data;
		this.supersede();
	}

	/** Returns what happens to the data if the lock is lost now. */
	public changesIn({ data, messages }: DataPart): LostChanges {
		const changes = this.sequence.changesIn(data);
		// The changes are not certainly lost: the lock's next holder may have recovered them from the log, and applied
		// messages are still in the record's inbox.
		return changes === "lost" && (this.offered === data || messages !== undefined) ? "unsure" : changes;
	}

	/**
	 * Returns the body of a write that stores no new data. During a commit the body still applies the logged patch,
	 * because the write raises the sequence number and so makes that patch unusable for recovery.
	 */
	public withoutData(state: SessionState, current: object): Body {
		const { tail } = this;
		const isCommitting = state.kind === "reserved" && state.sent;
		if (isCommitting || state.kind === "unsure" || state.kind === "barred") this.sequence.mayGet(current);
		// This write raises the record's sequence number, after which recovery would ignore the changes in the log. So
		// it must store those changes itself.
		else if (state.kind === "reserved" && tail !== undefined) this.sequence.mayGet(this.tailData!);
		// Leave out data that the store rejects, or the lock could never be released.
		else if (state.kind !== "leaving" || state.refusals > 0) return lockOnly;
		return (record) => (record.Lock !== undefined ? withTail(record, record.Lock, tail) : record);
	}

	/**
	 * Returns the patch that turns any version the record may hold into `now`. If the session's release goes to the
	 * log, this returns a patch even if it is empty.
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
		// If the data has open escrow requests, log the migration name that marks them. Releases without escrows then
		// reject the data instead of ignoring those requests.
		const isFenced = P !== undefined && requestsIn(data) !== undefined;
		const M = isMigrated || isFenced ? migrationsFor(data, migrations) : undefined;
		// If a message was applied, the log must list its id even if the data is unchanged: the game may have reverted
		// its effect, and it must not be applied again.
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
