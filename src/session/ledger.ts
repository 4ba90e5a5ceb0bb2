import { LostChanges } from "../errors";
import { Platform } from "../platform/platform";
import { Decided } from "../record/shape";
import { rangeOf, StoredTail, TailNumbers } from "../record/tail";
import { StoredLock } from "../record/types";
import { Adoption, WriteId, WriteRequest } from "../record/write";

/** Stands for stored data in another format than the session's data. */
export const OTHER_FORMAT: object = {};

/** The lock that an acquire took. */
export interface HeldLock {
	readonly token: string;
	readonly turn: number;
	readonly seq: number;
	/** Whether the lock on the record says that this server beats. */
	readonly presence?: boolean;
}

/** One write that is sent. */
export interface SentWrite extends WriteRequest {
	readonly decided: ReadonlyArray<Decided>;
	/** The data that the record holds once the write has landed; undefined: it leaves them. */
	readonly data?: object;
	/** What the record could hold before. */
	readonly basesBefore: ReadonlyArray<object>;
}

/**
 * What a session's lock is, which writes were sent under it, and which data the record may hold. Every write gets a
 * number of its own, one higher than the last: so nothing that was sent before can land over it. Nothing here yields.
 */
export class Ledger {
	/** On the platform's clock, the last time the store answered a write of this lock. */
	public lastWritten: number;
	/** Whether the lock on the record may say that this server beats. */
	public maySayPresent: boolean;
	private seq: number;
	/** The number of the last write that was answered as stored. */
	private answeredSeq: number;
	/** The locks that this one goes on from, until a write under it was answered. */
	private adopted: ReadonlyArray<HeldLock & TailNumbers> = [];
	/** The data of the last answered write, and of every write sent since: the record holds one of them. */
	public bases: ReadonlyArray<object>;
	/** The stored data that a trade's write has replaced. Memory still holds them until the trade ends. */
	private replaced?: object;
	/** Undefined after each write that is sent or answered. */
	private cachedRanges?: StoredTail["L"];
	/** How many releases may have landed before the last one, and what the last one with data carried. */
	private releasesSent = 0;
	private releasedData?: object;
	private releasesWithoutData = 0;

	public constructor(
		private readonly platform: Pick<Platform, "clock" | "time" | "http">,
		/** This server, as locks name it. */
		private readonly jobId: string,
		private lock: HeldLock,
		/** The data that the record holds; undefined where they are in another format. */
		stored: object | undefined,
	) {
		this.seq = lock.seq;
		this.answeredSeq = lock.seq;
		this.maySayPresent = lock.presence === true;
		this.lastWritten = platform.clock();
		this.bases = [stored ?? OTHER_FORMAT];
	}

	/** The locks and writes after which a tail of now counts. */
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

	/** The token of the lock. */
	public token(): string {
		return this.lock.token;
	}

	/** Whether a token is that of the lock, or of one that it goes on from and that may still be on the record. */
	public owns(token: string): boolean {
		return [this.lock, ...this.adopted].some((lock) => lock.token === token);
	}

	/** Whether no write under this lock was answered since it took over from another. */
	public isAdopting(): boolean {
		return !this.adopted.isEmpty();
	}

	/** Whether a stored lock is this one, or one that it goes on from, of the very turn that was taken. */
	public holdsLock({ Token, Turn }: StoredLock): boolean {
		return [this.lock, ...this.adopted].some(({ token, turn }) => token === Token && turn === Turn);
	}

	/** Whether `data` were sent already, so that the record may hold them. */
	public mayHold(data: object): boolean {
		return this.bases.includes(data);
	}

	/** Whether the record is known to hold `data`. */
	public isStored(data: object): boolean {
		const { bases } = this;
		return bases[0] === data && (bases.size() === 1 || bases.every((base) => base === data));
	}

	/** What became of `data`, should the lock be lost now. */
	public changesIn(data: object): LostChanges {
		// They may be stored, so they are not called lost: whoever took the lock may have loaded them.
		if (this.bases.size() > 1) return "unsure";
		return this.bases[0] === data || this.replaced === data ? "stored" : "lost";
	}

	/** Whether a release before the last one may have landed. */
	public mayBeReleased(): boolean {
		return this.releasesSent > 1;
	}

	/** What the next write goes by. With it a read tells, too, whether the record is still this session's. */
	public nextId(): WriteId {
		const { lock, answeredSeq: answered, seq } = this;
		return { token: lock.token, turn: lock.turn, answered, seq: seq + 1, adopts: this.adoption() };
	}

	private adoption(): Adoption | undefined {
		const { jobId, adopted } = this;
		return adopted.isEmpty() ? undefined : { jobId, from: adopted };
	}

	/** Numbers the next write, which is sent now. `data` as in {@link SentWrite}; `current` are the session's own. */
	public next(
		{ presence, releases, decided = [] }: Pick<WriteRequest, "presence" | "releases" | "decided">,
		data?: object,
		current = data,
	): SentWrite {
		const { bases, lock, answeredSeq: answered, platform } = this;
		const { token, turn } = lock;
		this.seq += 1;
		this.cachedRanges = undefined;
		// New data of a trade or transaction. The session's current data are stored, and must not count as unsaved now.
		const isOutcome = data !== current && current !== undefined && this.isStored(current);
		if (data !== undefined && !isOutcome) this.mayGet(data);
		if (presence === true) this.maySayPresent = true;
		if (releases === true) {
			this.releasesSent += 1;
			if (data === undefined) this.releasesWithoutData += 1;
			else this.releasedData = data;
		}
		const [seq, adopts, time] = [this.seq, this.adoption(), platform.time()];
		return { token, turn, answered, seq, adopts, decided, time, presence, releases, data, basesBefore: bases };
	}

	/** The last write once more. If this try is refused, the earlier ones may still land. */
	public again(sent: SentWrite): SentWrite {
		return { ...sent, time: this.platform.time(), basesBefore: this.bases };
	}

	/**
	 * The write was answered as stored: this very write or an earlier one. No earlier one can land now. `seq` is the number
	 * that the lock has on the record, where it is known.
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

	/** A release found the record released under this lock's token: by itself, or by a release that was sent before it. */
	public foundReleased(write: SentWrite): void {
		const isByData = this.releasesWithoutData === (write.data === undefined ? 1 : 0);
		this.landed({ ...write, data: isByData ? this.releasedData : undefined });
	}

	/** The store ran the write again after it may have landed: whether it has is not known. */
	public mayHaveLanded({ releases }: SentWrite): void {
		if (releases === true) this.releasesSent += 1;
	}

	/** The next write may give the record these data. */
	public mayGet(data: object): void {
		if (!this.mayHold(data)) this.bases = [...this.bases, data];
	}

	/** The write has not landed, and will not. */
	public refused({ basesBefore }: SentWrite): void {
		this.bases = basesBefore;
	}

	/** Memory holds these data now, and so does the record, or a marker that stands for it. */
	public settled(data: object): void {
		this.bases = [data];
		this.replaced = undefined;
	}

	/** Memory was changed: data that a write has replaced are of no more interest. */
	public forgetReplaced(): void {
		this.replaced = undefined;
	}

	/** A fresh token that takes over from the lock so far. */
	public adopt(): void {
		const { lock } = this;
		this.adopted = [...this.adopted, { ...lock, answered: this.answeredSeq, sent: this.seq }];
		// Never the turn of an earlier adoption, even of one that did not land.
		this.lock = { token: this.platform.http.GenerateGUID(false), turn: lock.turn + 1, seq: 0 };
		this.seq = 0;
		this.answeredSeq = 0;
		this.cachedRanges = undefined;
		this.releasesSent = 0;
		this.releasesWithoutData = 0;
		this.releasedData = undefined;
	}
}
