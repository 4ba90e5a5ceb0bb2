import { FENCED_SEQ } from "../../../src/record/shape";
import { StoredLock, StoredRecord } from "../../../src/record/types";
import { StoredVersion } from "../../../kit/cloud/datastore/key-history";
import { sameData } from "../../../src/util/sameData";
import { beatsBetween, cannotTell, landingNow } from "../common/heartbeats";
import type { Oracle } from "./oracle";
import { Holdings } from "../main/holdings";
import { LOG_SECONDS } from "../judge/deadlines";
import { droppedAt } from "../judge/drops";
import { BACKOFF_SECONDS, Incidents, overlaps } from "../judge/incidents";
import { KEPT } from "./keptMessages";
import { Fence, refusedPrepares } from "./latePrepares";
import { TAILS } from "../common/tailLog";

/** A lock that was on the record. */
interface SeenLock {
	readonly jobId: string;
	readonly at: number;
	/**
	 * The turn that the lock first opened. If its write is applied again, it opens another turn, which no session owns.
	 */
	readonly turn?: number;
	/** The profile whose deposits were written under it. */
	session?: number;
}

/** A change of the data that a reader finds. */
export interface Change {
	readonly key: string;
	readonly isNew: boolean;
	readonly deposits: ReadonlyArray<number>;
	readonly operations: ReadonlyArray<number>;
	readonly gained: ReadonlyArray<number>;
	readonly lost: ReadonlyArray<number>;
	readonly coins: number;
}

/** What readers found from a time on. */
interface Seen {
	readonly at: number;
	readonly deposits: number;
	readonly operations: number;
}

/** A server's heartbeat expires after this many seconds. */
const SILENT_SECONDS = 10;
/** The time that rule 3.2 gives the holder of an expired lock after MemoryStore has lost its data. */
const REAPPEAR_SECONDS = 5;
/** How old the proof of such a silence may be when the call is sent that takes the lock, and a little for its read. */
const PROOF_SECONDS = 3.5;
/** How long a transaction's lock lasts where it does not say. */
const TX_LOCK_SECONDS = 10;
/** How many ids of trades a record keeps. */
const MAX_IDS = 200;
const NOTHING: ReadonlyArray<number> = [];

/** Tracks what is stored under one key, and checks every change of it. */
export class RecordChecker {
	public record?: StoredRecord;
	/** The data that a reader finds. Undefined if nothing is stored. */
	public view?: Holdings;
	/** When its lock came onto the record. */
	public takenAt = 0;
	private readonly inStore = new Set<number>();
	private readonly locks = new Map<string, SeenLock>();
	/** The last deposit of each session. */
	private readonly lastOf = new Map<number, number>();
	private readonly seen = new Array<Seen>();
	/** Who took the lock from whom, and when. */
	private readonly takes = new Array<{ readonly at: number; readonly by?: string }>();
	/** When the lock's holder last wrote; others may have written since. */
	public heldAt = 0;
	/** Like `heldAt`, but in milliseconds on the store's clock. */
	private heldTime = 0;
	private fence?: Fence;
	/** The id of the last `Pending` that the replay of a redo record has written. */
	private replayId?: string;
	/** The other server's lock that the last write has taken away: what that server had not saved comes with it. */
	public taken?: StoredLock;

	public constructor(
		private readonly oracle: Oracle,
		public readonly key: string,
	) {}

	/** Whether a deposit is stored. */
	public has(deposit: number): boolean {
		return this.inStore.has(deposit);
	}

	/** Since when a token is known to the record. */
	public seenAt(token: string): number | undefined {
		return this.locks.get(token)?.at;
	}

	/** Whether the lock of the session with this token is on the record. */
	public isHeldBy(token: string): boolean {
		const lock = this.record?.Lock;
		return lock?.Token === token && lock.Turn === this.locks.get(token)?.turn;
	}

	/** Whether a reader could have found so much at some time since `since`. */
	public wasSeen(deposits: number, operations: number, since: number): boolean {
		for (let index = this.seen.size() - 1; index >= 0; index--) {
			const each = this.seen[index];
			if (each.deposits === deposits && each.operations === operations) return true;
			if (each.at < since) return false;
		}
		// Before anything was stored.
		return deposits === 0 && operations === 0;
	}

	/** Whether somebody other than `server` has taken the lock from its holder since `since`. */
	public wasTaken(since: number, server: string): boolean {
		return this.takes.some(({ at, by }) => at >= since && by !== server);
	}

	/** Judges what is stored, and who may have stored it. */
	public push(version: StoredVersion): void {
		const before = this.record;
		if (version.deleted) return this.broken("the record was removed");
		const after = version.packed.value as StoredRecord;
		this.record = after;
		const holder = before?.Lock;
		const isTaken = holder !== undefined && (holder.Token !== after.Lock?.Token || after.Lock.Seq === FENCED_SEQ);
		// The old holder may write a message or clear its fenced lock. Neither undoes the prepare of a replay.
		const staysFenced = holder?.Seq === FENCED_SEQ && sameData(holder, after.Lock);
		const staysPrepared =
			after.Pending !== undefined && after.Pending.Id === this.replayId && sameData(after.Data, before?.Data);
		if (after.Lock?.Seq === FENCED_SEQ) this.replayId = after.Pending?.Id;
		if (!(staysFenced || staysPrepared) || this.taken === undefined)
			this.taken = isTaken && this.oracle.serverOf(holder.JobId)?.name !== version.writer ? holder : undefined;
		this.note(after, version);
		const was = before?.Meta.Turn ?? 0;
		if (after.Meta.Turn < was) this.broken(`Turn went back from ${was} to ${after.Meta.Turn}`);
		this.judgeMeta(before, after);
		if (after.Pending !== undefined && after.Meta.PendingTransaction !== undefined) {
			this.broken("a trade and a transaction are on the record at once");
		}
		if (after.Lock !== undefined) this.judgeLock(before, after, after.Lock, version);
		else this.judgeFree(before, after, version);
		this.countRare(before, after, version);
		const [last, lock] = [before?.Lock, after.Lock];
		const isByOther = lock !== undefined && lock.Token === last?.Token && lock.Seq === last.Seq;
		if (isByOther) return;
		this.heldAt = this.oracle.world.now();
		this.heldTime = version.time;
	}

	/** Compares what a reader finds with what one found before. */
	public look(writer: string | undefined): Change | undefined {
		const { record, view: before, key } = this;
		if (record === undefined) return undefined;
		const after = this.oracle.evidence.resolve(key, record);
		this.view = after;
		this.oracle.letters.judge(this, writer);
		if (after === before) return undefined;
		const deposits = this.appended("deposit", before?.deposits ?? NOTHING, after.deposits);
		const operations = this.appended("operation", before?.operations ?? NOTHING, after.operations);
		this.judgeAdded(deposits, writer);
		if (after.coins < 0) this.broken(`it has ${after.coins} coins`);
		const last = this.seen[this.seen.size() - 1];
		if (last?.deposits !== after.deposits.size() || last.operations !== after.operations.size()) {
			const { world } = this.oracle;
			this.seen.push({ at: world.now(), deposits: after.deposits.size(), operations: after.operations.size() });
		}
		const [was, is] = [before?.items ?? NOTHING, after.items];
		return {
			key,
			isNew: before === undefined,
			deposits,
			operations,
			gained: is.filter((item) => !was.includes(item)),
			lost: was.filter((item) => !is.includes(item)),
			coins: after.coins - (before?.coins ?? 0),
		};
	}

	/** Checks that the record keeps the ids by which a flush or trade recognizes its own retry (I5). */
	private judgeMeta(before: StoredRecord | undefined, { Meta }: StoredRecord): void {
		const was = before?.Meta;
		if ((Meta.FlushFloor ?? 0) < (was?.FlushFloor ?? 0)) this.broken("its FlushFloor fell");
		for (const [writer, flush] of pairs(was?.Flushed ?? {})) {
			// A writer that is removed leaves its highest number in `FlushFloor`.
			if ((Meta.Flushed?.[writer] ?? Meta.FlushFloor ?? 0) < flush)
				this.broken(`the lane of ${writer} went back`);
		}
		const ids = Meta.TransactionIds ?? [];
		if (ids.size() > MAX_IDS) this.broken(`it keeps ${ids.size()} ids of trades`);
		const lost = (was?.TransactionIds ?? []).filter((id) => !ids.includes(id));
		const room = ids.size() < MAX_IDS ? 0 : ids.filter((id) => was?.TransactionIds?.includes(id) !== true).size();
		if (lost.size() > room) this.broken(`it has forgotten the trade ${lost[0]}`);
	}

	private judgeLock(
		before: StoredRecord | undefined,
		after: StoredRecord,
		lock: StoredLock,
		version: StoredVersion,
	): void {
		const last = before?.Lock;
		const isSame = last !== undefined && last.Token === lock.Token;
		const holder = this.oracle.serverOf(lock.JobId)?.name;
		// Rule E19: the prepare of a redo record takes the lock from its holder, and leaves it on the record.
		if (isSame && lock.Seq === FENCED_SEQ && last.Seq < FENCED_SEQ) return this.judgeTake(last, version);
		if (holder !== version.writer && !(isSame && lock.Seq <= last.Seq)) {
			this.broken(`${version.writer} wrote under the lock of ${holder}`);
		}
		if (lock.Turn !== after.Meta.Turn) this.broken(`a lock of turn ${lock.Turn} under turn ${after.Meta.Turn}`);
		if (isSame) {
			const moved = last.JobId !== lock.JobId || last.Turn !== lock.Turn;
			const isFence = after.Meta.RefusedTransaction !== before?.Meta.RefusedTransaction && last.Seq === lock.Seq;
			const isPost = last.Seq === lock.Seq && isPostedTo(before!, after);
			if (moved || (lock.Seq <= last.Seq && !isFence && !isPost)) {
				this.broken(`seq ${lock.Seq} was written over seq ${last.Seq}`);
			}
			return;
		}
		this.takenAt = this.oracle.world.now();
		// An acquire that lands once more after its session is over opens a turn in which nobody writes.
		const isAgain = this.locks.has(lock.Token);
		if (isAgain) this.oracle.count("an acquire landed again after its session");
		if (isAgain && lock.Seq > 0) this.broken(`the session of ${short(lock.Token)} came back`);
		if (lock.Turn <= (before?.Meta.Turn ?? 0)) this.broken(`a new lock opened no turn of its own`);
		if (!isAgain) {
			this.locks.set(lock.Token, { jobId: lock.JobId, at: this.oracle.world.now(), turn: lock.Turn });
		}
		if (last !== undefined && last.JobId !== lock.JobId) this.judgeTake(last, version);
	}

	private judgeFree(before: StoredRecord | undefined, after: StoredRecord, version: StoredVersion): void {
		const last = before?.Lock;
		const stamp = after.Meta.ReleasedToken;
		if (stamp === undefined) {
			// A recovery or a lockless flush removes what it passes.
			if (last !== undefined && this.oracle.serverOf(last.JobId)?.name !== version.writer)
				this.judgeTake(last, version);
			return;
		}
		const known = this.locks.get(stamp);
		const holder = last !== undefined ? this.oracle.serverOf(last.JobId)?.name : version.writer;
		if (holder !== version.writer) this.broken(`${version.writer} released the lock of ${holder}`);
		if (last !== undefined && known !== undefined && stamp !== last.Token) {
			this.broken(`${short(stamp)} released the lock ${short(last.Token)}`);
		}
		const jobId = last?.JobId ?? this.releaserOf(before);
		if (known === undefined && jobId !== undefined) this.locks.set(stamp, { jobId, at: this.oracle.world.now() });
	}

	/** Every deposit is written by the server that took it, and a session's under the locks of that session alone. */
	private judgeAdded(added: ReadonlyArray<number>, writer: string | undefined): void {
		const { Lock, Meta } = this.record!;
		const { taken } = this;
		const token = taken?.Token ?? Lock?.Token ?? Meta.ReleasedToken;
		const holder = taken && this.oracle.serverOf(taken.JobId);
		const stopped = holder?.name;
		if (holder !== undefined) this.judgeComeback(holder.jobId, writer);
		if (taken !== undefined && !added.isEmpty()) this.oracle.count("play came back after a crash");
		for (const id of added) {
			if (this.inStore.has(id)) this.broken(`deposit ${id} was stored twice`);
			this.inStore.add(id);
			const deposit = this.oracle.deposits[id - 1];
			if (deposit === undefined) {
				this.broken(`deposit ${id} was never made`);
				continue;
			}
			const { server, session, key, isQueued } = deposit;
			if (key !== this.key) this.broken(`deposit ${id} is of ${key}`);
			if (server.name !== writer && server.name !== stopped)
				this.broken(`deposit ${id} of ${server.name} was written by ${writer}`);
			if (deposit.isRefused === true) this.broken(`deposit ${id} was refused, and is stored`);
			// The deposits of one session must be stored in order.
			if ((this.lastOf.get(session) ?? 0) > id)
				this.broken(`deposit ${id} comes after a later one of its source`);
			this.lastOf.set(session, id);
			const lock = token !== undefined ? this.locks.get(token) : undefined;
			if (isQueued || lock === undefined) continue;
			lock.session ??= session;
			if (lock.session !== session) {
				this.broken(`deposit ${id} of session ${session} was written by session ${lock.session}`);
			}
		}
		if (taken === undefined || !this.oracle.speaks(writer)) return;
		// A server that takes a lock by proof knows of no release that was logged after its last read of the primary
		// log.
		const { world, givenUp } = this.oracle;
		const sentAt = landingNow(world, this.key, writer)?.at ?? world.now();
		const read = world.trace
			.select({ service: "MemoryStore", store: TAILS, key: taken.JobId, server: writer })
			.filter(({ answeredAt = math.huge }) => answeredAt <= sentAt)
			.pop();
		if (givenUp.isKept(this.key, taken, read?.appliedAt ?? sentAt))
			this.judgeGivenUp(this.locks.get(taken.Token)?.session);
	}

	/** A tail's patch gives exactly the data that its server had. */
	private judgeComeback(jobId: string, writer: string | undefined): void {
		const { oracle } = this;
		const { deposits, belongings } = this.view!;
		const last = deposits[deposits.size() - 1] as number | undefined;
		if (last !== undefined && !sameData(oracle.deposits[last - 1]?.belongings, belongings))
			this.broken(`the belongings that came back are not those after deposit ${last}`);
		if (oracle.speaks(writer) && oracle.tailLog.placeOf(jobId) === "spill")
			oracle.count("taken by way of the spill");
	}

	/** A lock that was given up goes with everything that its session has accepted, and not dropped with a commit. */
	private judgeGivenUp(session: number | undefined): void {
		this.oracle.deposits.forEach((deposit, index) => {
			const { session: of, key, isRefused } = deposit;
			if (of !== session || key !== this.key || isRefused === true || this.inStore.has(index + 1)) return;
			const edit = this.oracle.edits.trail.editsOf(key).find(({ id }) => id === index + 1);
			if (edit === undefined || droppedAt(this.oracle.edits, edit) === undefined)
				this.broken(`the lock was given up, and deposit ${index + 1} is lost`);
		});
	}

	/** Checks that a write builds on what was stored before it, and removes none of that. */
	private appended(what: string, before: ReadonlyArray<number>, after: ReadonlyArray<number>): ReadonlyArray<number> {
		if (before === after) return NOTHING;
		const count = before.size();
		before.forEach((id, index) => {
			if (after[index] !== id) this.broken(`${what} ${id} was stored, and now is not`);
		});
		return after.filter((_, index) => index >= count);
	}

	/** Checks that a running server with a heartbeat keeps its locks (I2). */
	private judgeTake(last: StoredLock, version: StoredVersion): void {
		const { oracle } = this;
		if (last.Seq === FENCED_SEQ) return oracle.count("taken after its redo record");
		const age = (version.time - this.heldTime) / 1000;
		if (last.Tx === true) {
			const least = last.Expires ?? TX_LOCK_SECONDS;
			const isAlive = oracle.serverOf(last.JobId)?.alive === true;
			oracle.count(isAlive ? "tx lock expired under a stalled owner" : "tx lock of a dead owner expired");
			if (age < least) this.broken(`a transaction's lock was taken at the age of ${age} s`);
			return;
		}
		this.takes.push({ at: oracle.world.now(), by: version.writer });
		const holder = oracle.serverOf(last.JobId);
		if (holder === undefined || !holder.alive) return;
		if (oracle.speaks(version.writer) && oracle.givenUp.has(this.key, last)) {
			return oracle.count("given up through MemoryStore by a living server");
		}
		const now = oracle.world.now();
		const isStale = age > oracle.staleAfter(last);
		if (last.Presence === undefined) {
			if (isStale) return oracle.count("taken by age from a living server without handoff");
			return this.broken(`the lock of ${holder.name}, which has no presence, was taken at the age of ${age} s`);
		}
		if (isStale && !oracle.speaks(version.writer)) {
			return oracle.count("taken by age from a living server, by one without handoff");
		}
		const from = math.max(
			(landingNow(oracle.world, this.key, version.writer)?.at ?? now) - PROOF_SECONDS,
			holder.startedAt,
		);
		const beats = beatsBetween(oracle.world, holder.jobId, from - SILENT_SECONDS, now);
		let silence = 0;
		let latest = math.max(from - SILENT_SECONDS, holder.startedAt);
		for (const at of [...beats, now]) {
			silence = math.max(silence, at - latest);
			latest = at;
		}
		if (silence > SILENT_SECONDS) {
			// Rule 3.1: a server that reaches the DataStore clears `Presence` in time.
			const { flushes } = oracle.edits.trail;
			const { ofStores, freezes } = new Incidents(holder, flushes);
			const since = from - SILENT_SECONDS;
			if (
				overlaps(ofStores, since - BACKOFF_SECONDS, now) ||
				overlaps(freezes, since - LOG_SECONDS.usual, now) ||
				holder.runner.paused ||
				flushes.some((at) => at >= since) ||
				isStale
			)
				return oracle.count("taken from a living server that had been silent");
			return this.broken(`${holder.name} was silent, and has not withdrawn its presence although it could`);
		}
		// A server that cannot read heartbeats may take only an expired lock.
		if (isStale && cannotTell(oracle.world, version.writer, holder.jobId)) {
			return oracle.count("taken by age from a living server while presence failed");
		}
		const lastBeat = beats[beats.size() - 1] ?? holder.startedAt;
		if (isStale && oracle.edits.trail.flushes.some((at) => at >= lastBeat && now - at >= REAPPEAR_SECONDS)) {
			return oracle.count("taken by age from a living server that has not reappeared in a lost map");
		}
		this.broken(
			`${version.writer} took the lock of ${holder.name}, which beats (longest silence ${silence} s, age ${age} s)`,
		);
	}

	/** Returns the server that released the record last. */
	private releaserOf(record: StoredRecord | undefined): string | undefined {
		const token = record?.Meta.ReleasedToken;
		return token !== undefined ? this.locks.get(token)?.jobId : undefined;
	}

	private countRare(before: StoredRecord | undefined, after: StoredRecord, { writer }: StoredVersion): void {
		const { oracle } = this;
		const [was, is] = [before?.Meta.PendingTransaction, after.Meta.PendingTransaction];
		if (this.fence !== undefined) oracle.count("late prepare refused", refusedPrepares(oracle.world, this.fence));
		this.fence = this.fenceOf(before, after);
		if (was !== undefined && is === undefined) {
			const maker = oracle.evidence.makerOf(was.Token)?.server;
			const state = oracle.evidence.journal(was.Key)?.State ?? "gone";
			if (maker !== writer) oracle.count(`trade recovered: ${state}`);
		}
		const pending = before?.Pending;
		if (pending !== undefined && after.Pending === undefined && oracle.serverOf(pending.JobId)?.name !== writer) {
			oracle.count("transaction resolved by another server");
		}
		if (before?.Lock !== undefined && after.Lock === undefined) {
			if (is !== undefined) oracle.count("lock given up with a trade open");
			else if (after.Pending !== undefined && before.Lock.Tx !== true)
				oracle.count("lock given up with a transaction open");
		}
		if ((after.Meta.FlushFloor ?? 0) > (before?.Meta.FlushFloor ?? 0)) oracle.count("lane closed");
	}

	/** The stamp that rules a trade's prepare out, where it has just come, under the lock of that trade's own session. */
	private fenceOf(before: StoredRecord | undefined, { Lock, Meta }: StoredRecord): Fence | undefined {
		const { oracle, key } = this;
		const token = Meta.RefusedTransaction;
		if (token === undefined || token === before?.Meta.RefusedTransaction) return undefined;
		oracle.count("peer fenced");
		const maker = oracle.evidence.makerOf(token);
		const holder = Lock !== undefined ? oracle.serverOf(Lock.JobId)?.name : undefined;
		if (maker === undefined || Lock === undefined || maker.server !== holder) return undefined;
		if ((this.seenAt(Lock.Token) ?? math.huge) > maker.at) return undefined;
		return { key, maker, since: oracle.world.now() };
	}

	private note({ Lock, Meta, Data, Pending }: StoredRecord, { writer }: StoredVersion): void {
		const { world } = this.oracle;
		const { deposits, operations, coins } = Data as Holdings;
		const lock =
			Lock === undefined
				? `free, released ${short(Meta.ReleasedToken)}`
				: `${short(Lock.Token)} of ${this.oracle.serverOf(Lock.JobId)?.name}, seq ${Lock.Seq}, ${Lock.Tx === true ? `tx for ${Lock.Expires ?? TX_LOCK_SECONDS} s` : `presence ${Lock.Presence}`}`;
		const open = Pending !== undefined ? `, pending ${short(Pending.Id)}` : "";
		const pointer = Meta.PendingTransaction !== undefined ? `, points at ${Meta.PendingTransaction.Key}` : "";
		const holds = `${deposits.size()} deposits, ${operations.size()} operations, ${coins} coins`;
		world.trace.note("store", `${this.key} by ${writer}: turn ${Meta.Turn}, ${lock}, ${holds}${open}${pointer}`);
	}

	private broken(text: string): void {
		this.oracle.broken(this.key, text);
	}
}

/** Whether only a message has come, was freed, was claimed for forwarding, or was taken back: that leaves the data. */
function isPostedTo(before: StoredRecord, after: StoredRecord): boolean {
	const inboxOf = ({ Meta }: StoredRecord) =>
		(Meta.Inbox ?? [])
			.map(
				({ Id, Tx = "", Name, Value }) =>
					`${Id} ${Tx} ${Name === KEPT ? (Value as { readonly Via?: string }).Via : ""}`,
			)
			.join();
	const dataOf = ({ Data }: StoredRecord) => {
		const { coins, deposits, operations, letters } = Data as Holdings;
		return `${coins} ${deposits.size()} ${operations.size()} ${letters.size()}`;
	};
	return inboxOf(before) !== inboxOf(after) && dataOf(before) === dataOf(after);
}

/** Shortens a token for a report. */
export function short(token: string | undefined): string {
	return token === undefined ? "nothing" : token.sub(1, 4);
}
