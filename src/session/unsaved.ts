import { Patch, patchOf } from "../data/patch";
import { LostChanges } from "../errors";
import { migrationsFor, requestsIn } from "../record/openRequests";
import { carriedIn, listIn } from "../record/payload";
import { PlayedWeek, StoredTail, withTail } from "../record/tail";
import { Body, DataPart, lockOnly } from "../record/write";
import { Ledger, OTHER_FORMAT } from "./ledger";
import { RedoPart } from "./redo/participant";
import { isWrittenByTrade, SessionState } from "./state";

/**
 * What a session has and its record may lack: its tail, and the data that generations hold. `now` is always what a save
 * would store at this moment. Nothing here yields.
 */
export class Unsaved {
	/** The data of the last answered generation. Never older than data that were sent to the record. */
	public confirmed?: DataPart;
	/** The same for the newest generation, answered or not. */
	private collected?: DataPart;
	/** The data of the newest tail, which the next holder may get. */
	private offered?: unknown;
	/** The newest tail. It stays as it is while a trade writes the record: a new one could undo the outcome. */
	private tail?: StoredTail;
	/** The data that the newest tail leads to. */
	private tailData?: object;
	/** Whether it has a tail even while the record has everything. */
	private isListed = false;
	/** The last patch, from which the next one is made while the bases stay the same. */
	private last?: { readonly data: object; readonly bases: ReadonlyArray<object>; readonly patch?: Patch };

	public constructor(
		private readonly ledger: Ledger,
		private readonly playedWeek?: () => PlayedWeek | undefined,
	) {}

	/** Makes the patch for these data now, so that the next tail needs only what changes until then. Never throws. */
	public prepare(data: object): void {
		const { bases } = this.ledger;
		if (bases.includes(OTHER_FORMAT)) return;
		const [isMade, patch] = pcall(() => this.patchFor(data, bases));
		if (isMade) this.last = { data, bases, patch };
	}

	/** The tail for the next generation; undefined if the record has everything. */
	public collect(state: SessionState, now: DataPart): StoredTail | undefined {
		this.collected = undefined;
		if (isWrittenByTrade(state)) return this.tail;
		this.collected = now;
		this.tail = this.tailOf(now, state.kind === "leaving" && state.isMarked === true);
		this.tailData = now.data;
		if (this.tail !== undefined) this.offered = now.data;
		return this.tail;
	}

	/** Adds a redo part to a tail. The part's patch also applies to whatever the commit writes, and to its own result (rule E15). */
	public withRedoPart(tail: StoredTail | undefined, part: RedoPart, migrations: ReadonlyArray<string>): StoredTail {
		const { data, ranges: L, size: Of, ids: Ids } = part;
		const bases = [...this.ledger.bases];
		for (const base of [...part.bases, data]) if (!bases.includes(base)) bases.push(base);
		const isMigrated = bases.includes(OTHER_FORMAT);
		const [isMade, patch] = isMigrated ? [false] : pcall(() => patchOf(bare(data), bases.map(bare)));
		const P = isMade ? patch : ([bare(data)] as const);
		const C = bare(data) !== data ? carriedIn(data) : undefined;
		const N = { L, P, C, M: isMigrated ? migrations : undefined, Of, Ids };
		return { ...(tail ?? { L: this.ledger.ranges(), W: this.playedWeek?.() }), N };
	}

	/** From now on generations name the session, so that a sweep frees its record. Returns whether that is new. */
	public list(): boolean {
		const { isListed } = this;
		this.isListed = true;
		return !isListed;
	}

	/** The generation that collected last has been answered. */
	public confirm(): void {
		this.confirmed = this.collected;
	}

	/** Data go to the record now, so no older ones may follow. */
	public supersede(): void {
		this.collected = undefined;
		this.confirmed = undefined;
	}

	/** A trade or transaction is about to write the record, and the tail of now has to last until it is through. */
	public freeze(now: DataPart): void {
		this.tail = this.tailOf(now, false);
		this.tailData = now.data;
		this.supersede();
	}

	/** What becomes of the data if the lock is lost now. */
	public changesIn({ data, messages }: DataPart): LostChanges {
		const changes = this.ledger.changesIn(data);
		// The next holder may have got the tail. Messages still wait in the record.
		return changes === "lost" && (this.offered === data || messages !== undefined) ? "unsure" : changes;
	}

	/**
	 * What a write of the lock alone does to the record. If no write of the trade or transaction has landed, none can after
	 * this one, and the tail counts no more. So the record gets it.
	 */
	public withoutData(state: SessionState, current: object): Body {
		const { tail } = this;
		const isCommitting = state.kind === "reserved" && state.sent;
		if (isCommitting || state.kind === "unsure" || state.kind === "barred") this.ledger.mayGet(current);
		// This renewal raises the sequence number, which invalidates the last tail, so it must store that tail.
		else if (state.kind === "reserved" && tail !== undefined) this.ledger.mayGet(this.tailData!);
		// Data that the store refuses would keep the lock there.
		else if (state.kind !== "leaving" || state.refusals > 0) return lockOnly;
		return (record) => (record.Lock !== undefined ? withTail(record, record.Lock, tail) : record);
	}

	/** The tail that turns whatever the record may hold into `now`. A marked one gives the lock up, and is never left out. */
	public tailOf({ data, migrations, messages }: DataPart, isMarked: boolean): StoredTail | undefined {
		const { bases } = this.ledger;
		const isMigrated = bases.includes(OTHER_FORMAT);
		const [isMade, patch] = isMigrated ? [false] : pcall(() => this.patchFor(data, bases));
		// All of the data are right for every base, only larger. A fault in the patch must not cost anybody anything.
		const P = isMade ? patch : ([bare(data)] as const);
		this.last = { data, bases, patch: P };
		const C = bare(data) !== data && !this.ledger.isStored(data) ? carriedIn(data) : undefined;
		const W = this.playedWeek?.();
		// An earlier release must not take a request that only the tail has.
		const isFenced = P !== undefined && requestsIn(data) !== undefined;
		const M = isMigrated || isFenced ? migrationsFor(data, migrations) : undefined;
		// The data may be those of the record, and yet have the effect of a message that the game has undone.
		if (M === undefined && !isMarked && messages === undefined)
			return P !== undefined || C !== undefined || this.isListed
				? { L: this.ledger.ranges(), P, C, W }
				: undefined;
		return {
			L: this.ledger.ranges(),
			P,
			C,
			M,
			I: messages,
			R: isMarked || undefined,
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

/** A payload as a record holds it under a lock. */
function bare(payload: object): object {
	return listIn(payload) ?? payload;
}
