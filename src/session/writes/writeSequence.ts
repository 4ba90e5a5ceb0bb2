import { LostChanges } from "../../errors";
import { Platform } from "../../platform/platform";
import { DecidedTx } from "../../record/shape";
import { rangeOf, StoredTail, TailNumbers } from "../../record/tail";
import { StoredLock } from "../../record/types";
import { Adoption, WriteId, WriteRequest } from "../../record/write";

/** A placeholder in `WriteSequence.bases` for stored data that has not been migrated to the session's format yet. */
export const OTHER_FORMAT: object = {};

/** The lock that a load has taken. */
export interface HeldLock {
	readonly token: string;
	readonly turn: number;
	readonly seq: number;
	/** The `Presence` flag of the stored lock: whether it claims that this server sends heartbeats. */
	readonly presence?: boolean;
}

/** A numbered write that has been sent. */
export interface SentWrite extends WriteRequest {
	readonly decided: ReadonlyArray<DecidedTx>;
	/** The data that the record holds after this write. Undefined if the write leaves the data unchanged. */
	readonly data?: object;
	/** The value of `WriteSequence.bases` before this write, which `refused` restores if the write was not applied. */
	readonly basesBefore: ReadonlyArray<object>;
}

/**
 * Numbers the writes of one session, and tracks which versions of the data its record may hold. No method yields.
 *
 * Invariants: each write has a higher sequence number than all before it, so a late write never replaces a newer one
 * (rule 1.1). The record always holds one of `bases` (rule T1.4).
 */
export class WriteSequence {
	/** The time of the last acknowledged write, on the platform's clock. */
	public lastWritten: number;
	/** True if the stored lock may say that this server writes heartbeats (`Presence`). */
	public maySayPresent: boolean;
	private seq: number;
	/** The sequence number of the last acknowledged write. */
	private answeredSeq: number;
	/**
	 * After the session has switched to a new lock token, its earlier locks. One of them may still be on the record
	 * until a write under the new token is acknowledged.
	 */
	private adopted: ReadonlyArray<HeldLock & TailNumbers> = [];
	/** The data of the last acknowledged write, and of every write sent since. The record holds one of them. */
	public bases: ReadonlyArray<object>;
	/**
	 * The data that the record held before the last acknowledged write. After a trade's write, the session keeps using
	 * it until the trade ends, and {@link changesIn} must not report it as lost.
	 */
	private replaced?: object;
	/** The result of {@link ranges}. Cleared whenever a write is sent or acknowledged. */
	private cachedRanges?: StoredTail["L"];
	/** The number of release writes that may have been applied. */
	private releasesSent = 0;
	/** The data of the last release write that carried any. */
	private releasedData?: object;
	private releasesWithoutData = 0;

	public constructor(
		private readonly platform: Pick<Platform, "clock" | "time" | "http">,
		/** The JobId that this server writes into its locks. */
		private readonly jobId: string,
		private lock: HeldLock,
		/** The data that the record holds. Undefined if it has not been migrated yet. */
		stored: object | undefined,
	) {
		this.seq = lock.seq;
		this.answeredSeq = lock.seq;
		this.maySayPresent = lock.presence === true;
		this.lastWritten = platform.clock();
		this.bases = [stored ?? OTHER_FORMAT];
	}

	/**
	 * Returns the lock tokens and sequence numbers that the record may have now. The write-ahead log stores them with
	 * the session's changes, and recovery applies those changes only to a record that matches (rule T2.1).
	 */
	public ranges(): StoredTail["L"] {
		const { lock, adopted, answeredSeq, seq } = this;
		this.cachedRanges ??= [
			rangeOf({ token: lock.token, answered: answeredSeq, sent: seq }),
			...adopted.map(rangeOf),
		];
		return this.cachedRanges;
	}

	/** Like {@link ranges}, but includes future writes up to the sequence number `lastSeq`. */
	public rangesUpTo(lastSeq: number): StoredTail["L"] {
		const { lock, answeredSeq: answered } = this;
		return [rangeOf({ token: lock.token, answered, sent: lastSeq }), ...this.adopted.map(rangeOf)];
	}

	public lastSent(): number {
		return this.seq;
	}

	/** Gives the next write a sequence number above `seq`. */
	public skipTo(seq: number): void {
		this.seq = math.max(this.seq, seq);
		this.cachedRanges = undefined;
	}

	public token(): string {
		return this.lock.token;
	}

	/**
	 * Returns true for the session's lock token, and for an earlier token of the session that may still be on the
	 * record.
	 */
	public owns(token: string): boolean {
		return [this.lock, ...this.adopted].some((lock) => lock.token === token);
	}

	/** Returns true from a switch to a new lock token until a write under that token is acknowledged. */
	public isAdopting(): boolean {
		return !this.adopted.isEmpty();
	}

	/**
	 * Returns true if a stored lock is this session's: {@link owns} accepts its token, and its `Turn` counter matches.
	 */
	public holdsLock({ Token, Turn }: StoredLock): boolean {
		return [this.lock, ...this.adopted].some(({ token, turn }) => token === Token && turn === Turn);
	}

	/** Returns true if `data` was already sent, so that the record may hold it. */
	public mayHold(data: object): boolean {
		return this.bases.includes(data);
	}

	/** Returns true if the record is known to hold `data`. */
	public isStored(data: object): boolean {
		const { bases } = this;
		return bases[0] === data && (bases.size() === 1 || bases.every((base) => base === data));
	}

	/** Returns what happens to `data` if the lock is lost now. */
	public changesIn(data: object): LostChanges {
		// If a write failed without a response, it may have stored the data and the new holder may have loaded it. So
		// do not report it as lost.
		if (this.bases.size() > 1) return "unsure";
		return this.bases[0] === data || this.replaced === data ? "stored" : "lost";
	}

	/** Returns true if a release before the latest one may have been applied. */
	public mayBeReleased(): boolean {
		return this.releasesSent > 1;
	}

	/** Returns the id of the next write. With it, a read can also check that the session still holds the lock. */
	public nextId(): WriteId {
		const { lock, answeredSeq: answered, seq } = this;
		return { token: lock.token, turn: lock.turn, answered, seq: seq + 1, adopts: this.adoption() };
	}

	private adoption(): Adoption | undefined {
		const { jobId, adopted } = this;
		return adopted.isEmpty() ? undefined : { jobId, from: adopted };
	}

	/**
	 * Numbers a write that is sent now. `data` is what it stores, if anything. If that is a commit's outcome,
	 * `beforeCommit` is the data that a save would store.
	 */
	public next(
		{ presence, releases, decided = [] }: Pick<WriteRequest, "presence" | "releases" | "decided">,
		data?: object,
		beforeCommit?: object,
	): SentWrite {
		const { bases, lock, answeredSeq: answered, platform } = this;
		const { token, turn } = lock;
		this.seq += 1;
		this.cachedRanges = undefined;
		// Leave a commit's outcome out of `bases` if the record is known to hold `beforeCommit`, which would otherwise
		// count as unsaved again.
		if (data !== undefined && (beforeCommit === undefined || !this.isStored(beforeCommit))) this.mayGet(data);
		if (presence === true) this.maySayPresent = true;
		if (releases === true) {
			this.releasesSent += 1;
			if (data === undefined) this.releasesWithoutData += 1;
			else this.releasedData = data;
		}
		const [seq, adopts, time] = [this.seq, this.adoption(), platform.time()];
		return { token, turn, answered, seq, adopts, decided, time, presence, releases, data, basesBefore: bases };
	}

	/**
	 * Returns a copy of the failed write `sent`, for another try with the same sequence number. Its `basesBefore`
	 * includes that write's data, since an earlier try may still be applied even if this one is rejected.
	 */
	public again(sent: SentWrite): SentWrite {
		return { ...sent, time: this.platform.time(), basesBefore: this.bases };
	}

	/**
	 * Records that this write, or an earlier one with the same effect, is stored. No earlier write can be applied any
	 * more. `seq` is the stored lock's sequence number, if it is known.
	 */
	public landed({ data, presence }: SentWrite, seq = this.answeredSeq): void {
		this.answeredSeq = seq;
		this.cachedRanges = undefined;
		if (data !== undefined) {
			const [before] = this.bases;
			this.replaced = this.bases.every((base) => base === before || base === data) ? before : undefined;
			this.bases = [data];
		}
		this.adopted = [];
		this.releasesSent = 0;
		this.lastWritten = this.platform.clock();
		this.maySayPresent = presence === true;
	}

	/**
	 * Records that the release `write` found the lock already released by this session. The data of the last release
	 * that carried any counts as stored, unless an earlier release without data may have been the one applied.
	 */
	public foundReleased(write: SentWrite): void {
		const isByData = this.releasesWithoutData === (write.data === undefined ? 1 : 0);
		this.landed({ ...write, data: isByData ? this.releasedData : undefined });
	}

	/** Records that a write's transform ran more than once, so that an earlier run may have been stored. */
	public mayHaveLanded({ releases }: SentWrite): void {
		if (releases === true) this.releasesSent += 1;
	}

	/** Adds `data` to the versions that the record may hold, because the next write may store it. */
	public mayGet(data: object): void {
		if (!this.mayHold(data)) this.bases = [...this.bases, data];
	}

	/** Records that a write was not applied, and never will be. */
	public refused({ basesBefore }: SentWrite): void {
		this.bases = basesBefore;
	}

	/** Records that a commit has durably stored `data` for this session. */
	public settled(data: object): void {
		this.bases = [data];
		this.replaced = undefined;
	}

	/** Clears `replaced`. Call this whenever the data that a save would store advances. */
	public forgetReplaced(): void {
		this.replaced = undefined;
	}

	/**
	 * Switches to a new lock token and a higher `Turn`, to resume the session. The first write under them replaces the
	 * previous lock.
	 */
	public adopt(): void {
		const { lock } = this;
		this.adopted = [...this.adopted, { ...lock, answered: this.answeredSeq, sent: this.seq }];
		// Always raise `Turn`, even if the previous switch of tokens was never stored. Its write may still arrive, and
		// must lose to this one.
		this.lock = { token: this.platform.http.GenerateGUID(false), turn: lock.turn + 1, seq: 0 };
		this.seq = 0;
		this.answeredSeq = 0;
		this.cachedRanges = undefined;
		this.releasesSent = 0;
		this.releasesWithoutData = 0;
		this.releasedData = undefined;
	}
}
